package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.Utils;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices at once that the leader's process is gone. The engine waits until it has heard nothing for the election
 * timeout, because silence can also mean a busy machine or network. A refused connection cannot: the machine answers,
 * and nobody listens on the leader's port. So when a connection from another member closes, this asks that port, and
 * only if it refuses, the member stops trusting the leader and asks for pre-votes. Each member has to find out by
 * itself: whoever still hears the leader refuses its pre-vote, so a wrong conclusion deposes nobody.
 */
final class LeaderFailureDetector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);
    /** The kernel closes what a dead process had open one after the other, and the port may still be among the rest. */
    private static final int PROBES_MAX = 4;

    private static final long STEP_MILLIS_MAX = 100;
    private static final int STEPS_PER_ELECTION_TIMEOUT = 10;
    private static final int STEPS_PER_SLOT = 3;
    /** Half a step apart, as the questions are: the others may need one or two more to find out. */
    private static final int ATTEMPTS_PER_SLOT = 3;
    /** In election timeouts; the first connection to a member takes longer than a vote. */
    private static final int ELECTION_TIMEOUTS_PER_PING = 30;

    private final NodeImpl node;
    private final RpcClient client;
    private final AtomicLong voteGrantedNanos;
    private final long electionTimeoutMillis;
    private final long stepMillis;
    private final AtomicBoolean detecting = new AtomicBoolean();
    private final Set<PeerId> warmedUp = new HashSet<>();
    private final ScheduledExecutorService scheduler =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("leader-loss"));

    /** @param voteGrantedNanos when this member last granted a vote or a pre-vote */
    LeaderFailureDetector(NodeImpl node, RpcClient client, AtomicLong voteGrantedNanos, Duration electionTimeout) {
        this.node = node;
        this.client = client;
        this.voteGrantedNanos = voteGrantedNanos;
        this.electionTimeoutMillis = electionTimeout.toMillis();
        this.stepMillis = Math.min(STEP_MILLIS_MAX, Math.max(1, electionTimeoutMillis / STEPS_PER_ELECTION_TIMEOUT));
        scheduler.scheduleWithFixedDelay(
                this::ping,
                STEPS_PER_SLOT * electionTimeoutMillis,
                ELECTION_TIMEOUTS_PER_PING * electionTimeoutMillis,
                TimeUnit.MILLISECONDS);
    }

    /** Followers hear only the leader. To vote for one another in time, they need connections of their own. */
    private void ping() {
        boolean isVoter = node.getNodeState() == State.STATE_FOLLOWER
                && node.getCurrentConf().contains(self());
        if (isVoter && !detecting.get()) {
            node.getCurrentConf().getPeers().stream()
                    .filter(peer -> !peer.equals(self()))
                    .forEach(this::ping);
        }
    }

    private void ping(PeerId peer) {
        try {
            client.invokeSync(peer.getEndpoint(), AsyncConnectRpcClient.pingRequest(), 2 * stepMillis);
            if (warmedUp.add(peer)) {
                ElectionWarmup.warmUp(node, peer);
            }
        } catch (RemotingException down) {
            // The next greeting may find it.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** A connection from another member has closed, whichever it was. */
    void connectionClosed() {
        PeerId leader = node.getLeaderId();
        boolean following = leader != null && !leader.isEmpty() && !leader.equals(self());
        if (following && node.getCurrentConf().contains(self()) && detecting.compareAndSet(false, true)) {
            runAfter(0, () -> probe(leader, 1));
        }
    }

    private PeerId self() {
        return node.getNodeId().getPeerId();
    }

    private void runAfter(long millis, Runnable step) {
        try {
            scheduler.schedule(() -> runStep(step), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            detecting.set(false);
        }
    }

    /** If a step fails, the engine's own timer notices the loss, and the next one is looked at again. */
    private void runStep(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.warn("leader failure detection falls back to the election timeout", e);
            detecting.set(false);
        }
    }

    private void probe(PeerId leader, int attempt) {
        if (refusesConnection(leader)) {
            LOG.info("the leader's process has exited leader={}", leader);
            expireLeader();
            ElectionTimer.reset(node); // it would not wait for this one's turn
            CampaignSchedule campaignSchedule = campaignSchedule(leader);
            runAfter(campaignSchedule.millisUntil(0), () -> campaign(leader, campaignSchedule, 0));
        } else if (attempt < PROBES_MAX) {
            runAfter(stepMillis / 2, () -> probe(leader, attempt + 1));
        } else {
            detecting.set(false);
        }
    }

    /** Until the leader is heard again, this member grants pre-votes, and may ask for them. */
    private void expireLeader() {
        EngineInternals.set(node, "lastLeaderTimestamp", Utils.monotonicMs() - electionTimeoutMillis);
    }

    private CampaignSchedule campaignSchedule(PeerId leader) {
        List<PeerId> voters = node.getCurrentConf().getPeers().stream()
                .filter(peer -> !peer.equals(leader))
                .sorted((one, other) -> one.toString().compareTo(other.toString()))
                .toList();
        return new CampaignSchedule(voters.indexOf(self()), Math.max(1, voters.size()), stepMillis, System.nanoTime());
    }

    /**
     * Candidates that stand at the same moment take each other's votes, and then wait for a whole election timeout. So the
     * members take turns, and each tries only at the beginning of its own.
     *
     * @param place of this member, from 0
     */
    record CampaignSchedule(int place, int members, long stepMillis, long beginNanos) {
        /** When a try of this member is due, counted from the beginning. @param attempt from 0 */
        long dueMillis(int attempt) {
            long slot = (long) (attempt / ATTEMPTS_PER_SLOT) * members + place;
            return slot * STEPS_PER_SLOT * stepMillis + attempt % ATTEMPTS_PER_SLOT * stepMillis / 2;
        }

        long millisUntil(int attempt) {
            return dueMillis(attempt) - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
        }
    }

    /** Again until there is a leader, for one election timeout. After that, the engine's own timer does it. */
    private void campaign(PeerId leader, CampaignSchedule campaignSchedule, int attempt) {
        PeerId known = node.getLeaderId();
        boolean elected = known != null && !known.isEmpty() && !known.equals(leader);
        if (elected || node.getNodeState() != State.STATE_FOLLOWER || !refusesConnection(leader)) {
            detecting.set(false);
            return;
        }
        long sinceVoteNanos = System.nanoTime() - voteGrantedNanos.get();
        if (sinceVoteNanos > TimeUnit.MILLISECONDS.toNanos(STEPS_PER_SLOT * stepMillis)) {
            expireLeader();
            ElectionTimer.fireNow(node);
        }
        if (campaignSchedule.dueMillis(attempt + 1) < electionTimeoutMillis) {
            runAfter(campaignSchedule.millisUntil(attempt + 1), () -> campaign(leader, campaignSchedule, attempt + 1));
        } else {
            detecting.set(false);
        }
    }

    private boolean refusesConnection(PeerId leader) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(leader.getIp(), leader.getPort()), (int) (2 * stepMillis));
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException | RuntimeException inconclusive) {
            return false;
        }
    }

    @Override
    public void close() {
        scheduler.shutdownNow();
    }
}
