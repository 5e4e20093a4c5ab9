package io.raftkv.http.endpoint;

import io.raftkv.api.node.DrainResponse;
import io.raftkv.http.Exchange;
import io.raftkv.http.InFlightRequests;
import io.raftkv.http.dispatch.OnDemandPoller;
import io.raftkv.node.NodeService;
import io.raftkv.node.member.ClusterService;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code /admin/drain} and {@code /admin/undrain}. A drain request completes after the last in-flight data
 * request.
 */
public final class DrainEndpoints {
    /** Exceeds the timeout of any data request. */
    static final Duration WAIT_MAX = Duration.ofSeconds(30);

    private final NodeService node;
    private final ClusterService cluster;
    private final InFlightRequests inFlight;
    private final Queue<DrainWaiter> waiters = new ConcurrentLinkedQueue<>();
    private final OnDemandPoller nextPoll;
    private volatile ActiveDrain activeDrain;

    public DrainEndpoints(
            NodeService node, ClusterService cluster, InFlightRequests inFlight, ScheduledExecutorService timer) {
        this.node = node;
        this.cluster = cluster;
        this.inFlight = inFlight;
        this.nextPoll = new OnDemandPoller(timer, this::poll);
    }

    /**
     * A request that waits for the drain. Data requests that arrived after {@code closedNanos} were rejected and need
     * not be awaited.
     */
    private record DrainWaiter(Exchange exchange, long closedNanos) {}

    /**
     * A drain that is in effect.
     *
     * @param nanos the drain waits for data requests that started before this time
     * @param closed whether the node rejects requests and has completed or attempted a leadership transfer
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

    /** @return the time from which data requests are guaranteed to be rejected */
    private synchronized long markClosed() {
        if (activeDrain != null && !activeDrain.closed()) {
            activeDrain = new ActiveDrain(System.nanoTime(), true);
        }
        // Null if the drain was canceled while starting.
        return activeDrain == null ? System.nanoTime() : activeDrain.nanos();
    }

    /** Responds with the drain's progress. */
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

    /** Responds to waiters whose drain has completed or timed out. */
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
