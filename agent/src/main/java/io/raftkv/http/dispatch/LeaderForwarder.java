package io.raftkv.http.dispatch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.http.Exchange;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.node.member.ClusterService;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards requests that only the leader can serve. A request travels at most one hop: a target that is not the leader
 * returns it. While there is no leader, requests wait a limited time for the election. They have not been proposed, so
 * it is safe to send them later or reject them.
 */
public final class LeaderForwarder {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderForwarder.class);
    private static final Duration ELECTION_WAIT_MAX = Duration.ofSeconds(3);
    /** A read whose client can try another node waits only long enough for a leadership transfer. */
    private static final Duration TRANSFER_WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration PRECONNECT_INTERVAL = LeaderClient.IDLE_TIMEOUT.dividedBy(2);

    private final ClusterService cluster;
    private final LeaderClient client;

    private final Executor timer;
    private final long waitNanosMax;

    /** Each waiter holds a slot of the {@code ServerLimits}, which therefore bound this queue and keep its reserve. */
    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicInteger waitingCount = new AtomicInteger();
    private final OnDemandPoller nextPoll;
    private final AtomicLong nextPreconnectNanos = new AtomicLong(System.nanoTime());

    /** @param readFailure the error of a read that this node repeats itself, or {@code null} to use the leader */
    private record Waiter(Exchange exchange, ApiException readFailure) {}

    public LeaderForwarder(
            ClusterService cluster, LeaderClient client, ScheduledExecutorService timer, Duration requestTimeout) {

        this.cluster = cluster;
        this.client = client;

        this.timer = timer;
        this.nextPoll = new OnDemandPoller(timer, this::poll);
        this.waitNanosMax = Math.min(ELECTION_WAIT_MAX.toNanos(), requestTimeout.toNanos() / 2);
    }

    /**
     * Takes over a request that only the leader can serve, or a client's read that this node repeats after the election.
     * Returns false for any other failure.
     */
    public boolean tryReroute(Exchange exchange, Throwable cause) {
        if (cause instanceof NotLeaderException notLeader) {
            forward(exchange, notLeader);
            return true;
        }
        if (cause instanceof ApiException read
                && read.code() == ErrorCode.NO_LEADER
                && (!exchange.protocol().clientsFailOver() || exchange.route().isData())) {
            await(new Waiter(exchange, read));
            return true;
        }
        return false;
    }

    /** Forwards an exchange to the leader, or queues it until a leader is known. */
    private void forward(Exchange exchange, NotLeaderException notLeader) {
        exchange.unmarkSubmitted();
        exchange.memory().release();
        if (ForwardingAuthenticator.isPresentIn(exchange.request().getHeaders())) {
            exchange.error(
                    ErrorCode.NO_LEADER,
                    "no leader: the node that this request was forwarded to is not the leader",
                    null);
            return;
        }
        if (notLeader.leaderHttp().isPresent()) {
            send(exchange, notLeader.leaderHttp().get());
        } else {
            awaitNextLeader(exchange, LeaderForwarder::isLocal);
        }
    }

    /** Resumes waiting requests immediately after a leader change. */
    public void wakeWaiters() {
        if (waitingCount.get() > 0) {
            nextPoll.pollNow();
        }
    }

    private void send(Exchange exchange, String leaderHttp) {
        client.send(
                exchange,
                leaderHttp,
                () -> awaitNextLeader(exchange, leader -> leaderHttp.equals(leader.leaderHttp())));
        long due = nextPreconnectNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextPreconnectNanos.compareAndSet(due, now + PRECONNECT_INTERVAL.toNanos())) {
            timer.execute(() -> preconnectToFollowers(exchange.context().nodeId()));
        }
    }

    /**
     * Keeps a connection open to each other follower, since any of them may become leader. A first connection would add
     * significantly to a leadership transfer; with TLS, it takes half as long as an election.
     */
    private void preconnectToFollowers(String nodeId) {
        cluster.nodes().nodes().stream()
                .filter(member ->
                        member.role().equals("follower") && !member.id().equals(nodeId))
                .map(NodeView::http)
                .filter(url -> url != null && !url.isEmpty())
                .forEach(client::preconnect);
    }

    /**
     * Queues the request and rechecks the leader. If the next leader became known while the rejection was in transit,
     * nothing else would wake the request.
     */
    private void awaitNextLeader(Exchange exchange, Predicate<LeaderResponse> hasRejected) {
        await(new Waiter(exchange, null));
        LeaderResponse leader = cluster.leader();
        if (isKnown(leader) && !hasRejected.test(leader)) {
            wakeWaiters();
        }
    }

    private static boolean isLocal(LeaderResponse leader) {
        return leader.state().equals("Leader");
    }

    private static boolean isKnown(LeaderResponse leader) {
        String http = leader.leaderHttp();
        return isLocal(leader) || !leader.leader().isEmpty() && http != null && !http.isEmpty();
    }

    private void await(Waiter waiter) {
        Exchange exchange = waiter.exchange();
        if (exchange.hasResponded()) {
            return;
        }
        if (waitedTooLong(waiter)) {
            reject(waiter);
            return;
        }
        waitingCount.incrementAndGet();
        waiting.add(waiter);
        nextPoll.schedule();
    }

    private boolean waitedTooLong(Waiter waiter) {
        boolean brief =
                waiter.readFailure() != null && waiter.exchange().protocol().clientsFailOver();
        return System.nanoTime() - waiter.exchange().attemptNanos()
                > (brief ? Math.min(waitNanosMax, TRANSFER_WAIT_MAX.toNanos()) : waitNanosMax);
    }

    /** Dispatches the waiting requests if a leader is known. */
    private void poll() {
        LeaderResponse leader = cluster.leader();
        // Make a single pass. Requeued requests wait for the next poll.
        for (int left = waitingCount.get(); left > 0; left--) {
            Waiter waiter = waiting.poll();
            if (waiter == null) {
                return;
            }
            waitingCount.decrementAndGet();
            if (!isKnown(leader)) {
                await(waiter);
            } else if (isLocal(leader) || waiter.readFailure() != null) {
                waiter.exchange().serveInPool();
            } else {
                send(waiter.exchange(), leader.leaderHttp());
            }
        }
    }

    private void reject(Waiter waiter) {
        Exchange exchange = waiter.exchange();
        LOG.debug("request rejected, no leader request_id={}", exchange.requestId());
        exchange.error(
                ErrorCode.NO_LEADER,
                waiter.readFailure() == null
                        ? "no leader: nothing was written"
                        : waiter.readFailure().getMessage(),
                null);
    }
}
