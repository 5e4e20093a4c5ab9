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
 * Detects that the leader's process has exited, without waiting for the election timeout. Silence may only mean a busy
 * host or network, but a refused connection proves that nothing is listening on the leader's port. When a peer's
 * connection closes, this class probes that port and, only if the connection is refused, invalidates the leader and
 * requests pre-votes.
 *
 * <p>Each member detects the failure independently. A member that still hears from the leader rejects the pre-vote, so
 * a false positive cannot depose the leader.
 */
final class LeaderFailureDetector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderFailureDetector.class);
    /** The kernel closes a dead process's sockets one at a time, so the port may still be open at the first probe. */
    private static final int PROBES_MAX = 4;

    private static final long STEP_MILLIS_MAX = 100;
    private static final int STEPS_PER_ELECTION_TIMEOUT = 10;
    private static final int STEPS_PER_SLOT = 3;
    /**
     * Attempts are half a step apart, like the probes, because other members may need one or two more probes to detect
     * the failure.
     */
    private static final int ATTEMPTS_PER_SLOT = 3;
    /**
     * The ping interval in election timeouts. Pings open connections in advance, because a first connection takes
     * longer than a vote.
     */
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

    /**
     * Creates and starts the detector.
     *
     * @param voteGrantedNanos the time at which this member last granted a vote or pre-vote
     */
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

    /**
     * Pings the other voters. Followers otherwise talk only to the leader, and need open connections to each other for
     * a fast election.
     */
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
            // The next ping retries.
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts probing the leader after a connection from any member has closed. */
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

    /**
     * Runs a step. If it fails, the engine's election timer handles this leader failure, and detection resumes with the
     * next.
     */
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
            ElectionTimer.reset(node); // the timer would not wait for this member's slot
            CampaignSchedule campaignSchedule = campaignSchedule(leader);
            runAfter(campaignSchedule.millisUntil(0), () -> campaign(leader, campaignSchedule, 0));
        } else if (attempt < PROBES_MAX) {
            runAfter(stepMillis / 2, () -> probe(leader, attempt + 1));
        } else {
            detecting.set(false);
        }
    }

    /**
     * Expires the last leader contact, so that this member grants and may request pre-votes until it hears from the
     * leader again.
     */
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
     * Staggers the members' campaigns. Simultaneous candidates split the vote and then wait a full election timeout, so
     * each member campaigns only at the start of its own time slot.
     *
     * @param rank this member's zero-based position
     */
    record CampaignSchedule(int rank, int members, long stepMillis, long beginNanos) {
        /**
         * Returns the offset from the schedule's start at which an attempt is due.
         *
         * @param attempt the zero-based attempt number
         */
        long dueMillis(int attempt) {
            long slot = (long) (attempt / ATTEMPTS_PER_SLOT) * members + rank;
            return slot * STEPS_PER_SLOT * stepMillis + attempt % ATTEMPTS_PER_SLOT * stepMillis / 2;
        }

        long millisUntil(int attempt) {
            return dueMillis(attempt) - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
        }
    }

    /** Campaigns until a leader is elected, for at most one election timeout. The engine's timer then takes over. */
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
