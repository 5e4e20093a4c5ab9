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
    private final Queue<DrainWaiter> waiters = new ConcurrentLinkedQueue<>();
    private final DelayedPoll nextPoll;
    private volatile ActiveDrain activeDrain;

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
        beginDrain();
        exchange.respondWhen(node.drain(), begun -> {
            waiters.add(new DrainWaiter(exchange, markClosed()));
            poll();
        });
    }

    private synchronized void beginDrain() {
        if (activeDrain == null) {
            activeDrain = new ActiveDrain(System.nanoTime(), false);
        }
    }

    /** @return the time since which data requests are certainly refused */
    private synchronized long markClosed() {
        if (activeDrain != null && !activeDrain.closed()) {
            activeDrain = new ActiveDrain(System.nanoTime(), true);
        }
        return activeDrain == null ? System.nanoTime() : activeDrain.nanos(); // no longer asked: ended while it began
    }

    /** How far a drain has got, for everybody who waits for it. */
    void state(Exchange exchange) {
        ActiveDrain current = activeDrain;
        if (current == null) {
            respond(exchange, DrainResponse.SERVING, 0);
            return;
        }
        int remaining = inFlight.dataRequestsBefore(current.nanos());
        respond(
                exchange,
                current.closed() && remaining == 0 ? DrainResponse.DRAINED : DrainResponse.DRAINING,
                remaining);
    }

    void undrain(Exchange exchange) {
        node.undrain();
        synchronized (this) {
            activeDrain = null;
        }
        respond(exchange, DrainResponse.SERVING, 0);
    }

    /** Answers callers that have waited long enough. */
    private void poll() {
        waiters.removeIf(waiter -> {
            int remaining = inFlight.dataRequestsBefore(waiter.closedNanos());
            boolean timedOut = System.nanoTime() - waiter.exchange().startNanos() > WAIT_MAX.toNanos();
            if (remaining > 0 && !timedOut) {
                return false;
            }
            respond(waiter.exchange(), remaining == 0 ? DrainResponse.DRAINED : DrainResponse.DRAINING, remaining);
            return true;
        });
        if (!waiters.isEmpty()) {
            nextPoll.schedule();
        }
    }

    private void respond(Exchange exchange, String status, int remaining) {
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - exchange.startNanos());
        exchange.respondJson(
                200, new DrainResponse(node.nodeId(), status, cluster.leader().leader(), remaining, millis));
    }
}
