package io.raftkv.http.endpoint;

import io.raftkv.api.node.DrainResponse;
import io.raftkv.http.DelayedPoll;
import io.raftkv.http.Exchange;
import io.raftkv.http.InFlightRequests;
import io.raftkv.node.NodeService;
import io.raftkv.node.member.ClusterService;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * {@code /admin/drain} and {@code /admin/undrain}. A drain is answered when the last data request has been answered.
 */
public final class DrainEndpoints {
    /** Longer than any data request may take. */
    static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final NodeService node;
    private final ClusterService cluster;
    private final InFlightRequests inFlight;
    private final Queue<DrainWaiter> waiting = new ConcurrentLinkedQueue<>();
    private final DelayedPoll nextPoll;
    private volatile ActiveDrain asked;

    public DrainEndpoints(
            NodeService node, ClusterService cluster, InFlightRequests inFlight, ScheduledExecutorService timer) {
        this.node = node;
        this.cluster = cluster;
        this.inFlight = inFlight;
        this.nextPoll = new DelayedPoll(timer, this::poll);
    }

    /** Data requests that came after {@code closedNanos} were refused, so there is no need to wait for them. */
    private record DrainWaiter(Exchange exchange, long closedNanos) {}

    /**
     * A drain that was not ended yet.
     *
     * @param nanos data requests that started before this are waited for
     * @param closed whether the node has done its part: it refuses requests, and has transferred leadership or tried to
     */
    private record ActiveDrain(long nanos, boolean closed) {}

    void drain(Exchange exchange) {
        ask();
        exchange.answerWhen(node.drain(), begun -> {
            waiting.add(new DrainWaiter(exchange, closed()));
            poll();
        });
    }

    private synchronized void ask() {
        if (asked == null) {
            asked = new ActiveDrain(System.nanoTime(), false);
        }
    }

    /** @return the time since which data requests are certainly refused */
    private synchronized long closed() {
        if (asked != null && !asked.closed()) {
            asked = new ActiveDrain(System.nanoTime(), true);
        }
        return asked == null ? System.nanoTime() : asked.nanos(); // no longer asked: ended while it began
    }

    /** How far a drain has got, for everybody who waits for it. */
    void state(Exchange exchange) {
        ActiveDrain now = asked;
        if (now == null) {
            answer(exchange, DrainResponse.SERVING, 0);
            return;
        }
        int left = inFlight.dataRequestsBefore(now.nanos());
        answer(exchange, now.closed() && left == 0 ? DrainResponse.DRAINED : DrainResponse.DRAINING, left);
    }

    void undrain(Exchange exchange) {
        node.undrain();
        synchronized (this) {
            asked = null;
        }
        answer(exchange, DrainResponse.SERVING, 0);
    }

    /** Answers callers that have waited long enough. */
    private void poll() {
        waiting.removeIf(one -> {
            int left = inFlight.dataRequestsBefore(one.closedNanos());
            boolean timeIsOver = System.nanoTime() - one.exchange().startNanos() > WAIT_MAX.toNanos();
            if (left > 0 && !timeIsOver) {
                return false;
            }
            answer(one.exchange(), left == 0 ? DrainResponse.DRAINED : DrainResponse.DRAINING, left);
            return true;
        });
        if (!waiting.isEmpty()) {
            nextPoll.ask();
        }
    }

    private void answer(Exchange exchange, String status, int left) {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - exchange.startNanos());
        exchange.answerJson(
                200, new DrainResponse(node.nodeId(), status, cluster.leader().leader(), left, millis));
    }
}
