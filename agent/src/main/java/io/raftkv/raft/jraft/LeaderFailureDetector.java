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
    private static final int QUESTIONS = 4;

    private static final long STEP_MILLIS_MAX = 100;
    private static final int STEPS_PER_ELECTION_TIMEOUT = 10;
    private static final int STEPS_PER_TURN = 3;
    /** Half a step apart, as the questions are: the others may need one or two more to find out. */
    private static final int TRIES_PER_TURN = 3;
    /** In election timeouts; the first connection to a member takes longer than a vote. */
    private static final int BETWEEN_GREETINGS = 30;

    private final NodeImpl node;
    private final RpcClient client;
    private final AtomicLong otherStoodNanos;
    private final long electionTimeoutMillis;
    private final long stepMillis;
    private final AtomicBoolean looking = new AtomicBoolean();
    private final Set<PeerId> rehearsed = new HashSet<>();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("leader-loss"));

    /** @param otherStoodNanos when this member last granted a vote or a pre-vote */
    LeaderFailureDetector(NodeImpl node, RpcClient client, AtomicLong otherStoodNanos, Duration electionTimeout) {
        this.node = node;
        this.client = client;
        this.otherStoodNanos = otherStoodNanos;
        this.electionTimeoutMillis = electionTimeout.toMillis();
        this.stepMillis = Math.min(STEP_MILLIS_MAX, Math.max(1, electionTimeoutMillis / STEPS_PER_ELECTION_TIMEOUT));
        thread.scheduleWithFixedDelay(
                this::greet,
                STEPS_PER_TURN * electionTimeoutMillis,
                BETWEEN_GREETINGS * electionTimeoutMillis,
                TimeUnit.MILLISECONDS);
    }

    /** Followers hear only the leader. To vote for one another in time, they need connections of their own. */
    private void greet() {
        boolean votes = node.getNodeState() == State.STATE_FOLLOWER
                && node.getCurrentConf().contains(self());
        if (votes && !looking.get()) {
            node.getCurrentConf().getPeers().stream()
                    .filter(peer -> !peer.equals(self()))
                    .forEach(this::greet);
        }
    }

    private void greet(PeerId peer) {
        try {
            client.invokeSync(peer.getEndpoint(), AsyncConnectRpcClient.greeting(), 2 * stepMillis);
            if (rehearsed.add(peer)) {
                ElectionWarmup.with(node, peer);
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
        if (following && node.getCurrentConf().contains(self()) && looking.compareAndSet(false, true)) {
            after(0, () -> ask(leader, 1));
        }
    }

    private PeerId self() {
        return node.getNodeId().getPeerId();
    }

    private void after(long millis, Runnable step) {
        try {
            thread.schedule(() -> take(step), millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            looking.set(false);
        }
    }

    /** If a step fails, the engine's own timer notices the loss, and the next one is looked at again. */
    private void take(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.warn("leader failure detection falls back to the election timeout", e);
            looking.set(false);
        }
    }

    private void ask(PeerId leader, int question) {
        if (refuses(leader)) {
            LOG.info("the leader's process has exited leader={}", leader);
            distrust();
            ElectionTimer.reset(node); // it would not wait for this one's turn
            CampaignSchedule turns = turns(leader);
            after(turns.millisUntil(0), () -> stand(leader, turns, 0));
        } else if (question < QUESTIONS) {
            after(stepMillis / 2, () -> ask(leader, question + 1));
        } else {
            looking.set(false);
        }
    }

    /** Until the leader is heard again, this member grants pre-votes, and may ask for them. */
    private void distrust() {
        EngineInternals.set(node, "lastLeaderTimestamp", Utils.monotonicMs() - electionTimeoutMillis);
    }

    private CampaignSchedule turns(PeerId leader) {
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
            long turn = (long) (attempt / TRIES_PER_TURN) * members + place;
            return turn * STEPS_PER_TURN * stepMillis + attempt % TRIES_PER_TURN * stepMillis / 2;
        }

        long millisUntil(int attempt) {
            return dueMillis(attempt) - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
        }
    }

    /** Again until there is a leader, for one election timeout. After that, the engine's own timer does it. */
    private void stand(PeerId leader, CampaignSchedule turns, int attempt) {
        PeerId known = node.getLeaderId();
        boolean elected = known != null && !known.isEmpty() && !known.equals(leader);
        if (elected || node.getNodeState() != State.STATE_FOLLOWER || !refuses(leader)) {
            looking.set(false);
            return;
        }
        long calmNanos = System.nanoTime() - otherStoodNanos.get();
        if (calmNanos > TimeUnit.MILLISECONDS.toNanos(STEPS_PER_TURN * stepMillis)) {
            distrust();
            ElectionTimer.fireNow(node);
        }
        if (turns.dueMillis(attempt + 1) < electionTimeoutMillis) {
            after(turns.millisUntil(attempt + 1), () -> stand(leader, turns, attempt + 1));
        } else {
            looking.set(false);
        }
    }

    private boolean refuses(PeerId leader) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(leader.getIp(), leader.getPort()), (int) (2 * stepMillis));
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException | RuntimeException silence) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
