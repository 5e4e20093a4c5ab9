package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.AuthException;
import io.raftkv.http.connection.ClientSocket;
import io.raftkv.limit.MemoryShortage;
import io.raftkv.limit.Permit;
import io.raftkv.limit.SharedLimit;
import io.raftkv.limit.WorkingMemory;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds one request's share of the {@link ServerLimits}, and queues the request if its client would not retry a rejection.
 *
 * <p>A request waits for the memory of its body, then for a slot among the running requests, and then for its turn to be
 * forwarded, for working memory or for the memory of its response. It holds no working memory while it waits, and never
 * waits for its body or slot while it holds a later permit, so requests cannot deadlock.
 */
final class RequestPermits {
    /** The approximate heap of a request, including the part of its body that is not counted as request memory. */
    private static final int QUEUED_REQUEST_BYTES = 6 << 10;

    private final Exchange exchange;
    private final ServerLimits limits;
    private final Permit body;
    private final WorkingMemory working;
    private final Permit response;

    // Each step of a request starts the next, so only one thread at a time writes these fields.
    /** {@code null} for a probe, which needs no slot. */
    private volatile Permit slot;
    /** {@code null} until the request is first queued. */
    private volatile Permit queue;
    /** {@code null} until the request is first forwarded. */
    private volatile Permit forwarding;

    private volatile boolean needsSlot;
    private volatile boolean queued;
    private volatile boolean cancelable;
    private volatile long resumedNanos;
    private volatile boolean closed;

    RequestPermits(Exchange exchange) {
        this.exchange = exchange;
        this.limits = exchange.context().limits();
        this.body = limits.requestMemory().permitFor(exchange.client());
        this.working = new WorkingMemory(limits.workingMemory(), exchange.client());
        this.response = limits.responseMemory().permitFor(exchange.client());
        this.resumedNanos = exchange.startNanos();
    }

    Permit body() {
        return body;
    }

    WorkingMemory working() {
        return working;
    }

    Permit response() {
        return response;
    }

    boolean isQueued() {
        return queued;
    }

    /** Returns the time at which the request arrived or last left the queue. */
    long resumedNanos() {
        return resumedNanos;
    }

    /**
     * Takes a slot in the first limit that has one. Otherwise, {@link #whenAdmitted} waits for the first of the limits.
     *
     * @throws ApiException OVERLOADED if the request cannot wait
     */
    void requestSlot(List<SharedLimit> candidates) {
        for (SharedLimit limit : candidates) {
            slot = limit.permitFor(exchange.client());
            if (slot.tryGrowTo(1)) {
                return;
            }
        }
        slot = candidates.get(0).permitFor(exchange.client());
        needsSlot = true;
        // A watch might wait indefinitely, and unauthenticated clients must not be able to fill the queue.
        if (exchange.isParked() || exchange.route().role() == Role.PUBLIC) {
            throw slot.reject();
        }
        requireWaiting(slot);
        reserveQueueMemory(0);
    }

    /** Runs the next step once the request has a slot. Must be called after the body has been read. */
    void whenAdmitted(Runnable next) {
        if (!needsSlot) {
            next.run();
            return;
        }
        Runnable admit = () -> {
            needsSlot = false;
            queue.shrinkTo(0);
            if (exchange.isStillAuthorized()) {
                next.run();
            } else {
                exchange.error(ErrorCode.UNAUTHENTICATED, AuthException.INVALID_TOKEN, null);
            }
        };
        if (slot.tryGrowTo(1)) {
            admit.run();
        } else {
            await(granted -> slot.await(1, granted), admit);
        }
    }

    /**
     * Queues the request until its body fits.
     *
     * @param retainedBytes the memory that the request occupies meanwhile
     * @throws ApiException OVERLOADED if the request cannot wait
     */
    void awaitBodyMemory(long bytes, long retainedBytes, Runnable next) {
        requireWaiting(body);
        reserveQueueMemory(retainedBytes);
        needsSlot = true;
        slot.shrinkTo(0);
        await(granted -> body.await(bytes, granted), next);
    }

    /** Runs the next step once the permit holds the weight. A request of any API waits, because its slot bounds the memory. */
    void whenForwardable(Permit turn, int weight, Runnable next) {
        forwarding = turn;
        if (closed) {
            turn.close();
        } else if (turn.tryGrowInTurn(weight)) {
            next.run();
        } else {
            await(granted -> turn.await(weight, granted), next);
        }
    }

    /** Queues a request of any API until the missing memory is reserved; see {@link #awaitBodyMemory}. */
    void awaitWorkingMemory(MemoryShortage shortage, long retainedBytes, Runnable next) {
        if (!working.canAwait(shortage)) {
            throw neverFits();
        }
        reserveQueueMemory(retainedBytes);
        await(granted -> working.await(shortage, granted), next);
    }

    /** Queues the request until its response fits; see {@link #awaitBodyMemory}. A write's result always waits. */
    void awaitResponseMemory(long bytes, long retainedBytes, Runnable next) {
        if (!response.canAwait(bytes)) {
            throw neverFits();
        }
        if (exchange.isRepeatable()) {
            requireWaiting(response);
        }
        reserveQueueMemory(retainedBytes);
        working.release();
        await(granted -> response.await(bytes, granted), next);
    }

    void close() {
        closed = true;
        response.close();
        working.close();
        body.close();
        if (slot != null) {
            slot.close();
        }
        if (queue != null) {
            queue.close();
        }
        if (forwarding != null) {
            forwarding.close();
        }
    }

    private static ApiException neverFits() {
        return new ApiException(
                ErrorCode.TOO_LARGE,
                "this request needs more memory than this node has: send or read less at once, or raise limits.memory");
    }

    private void requireWaiting(Permit exhausted) {
        if (!exchange.protocol().waitsAtLimits()) {
            throw exhausted.reject();
        }
        exhausted.recordDelay();
    }

    private void reserveQueueMemory(long retainedBytes) {
        if (queue == null) {
            queue = limits.queueMemory().permitFor(exchange.client());
            if (closed) {
                queue.close(); // the request has just timed out
                return;
            }
        }
        if (!queue.tryGrowTo(QUEUED_REQUEST_BYTES + retainedBytes) && !closed) {
            throw queue.reject();
        }
    }

    /** @param grant starts the wait, and runs its argument at the end */
    private void await(Consumer<Runnable> grant, Runnable next) {
        queued = true;
        if (!cancelable && !closed) {
            cancelable = true;
            exchange.connection().onReset(this::cancelIfQueued);
        }

        ClientSocket socket = exchange.connection().socket();
        grant.accept(() -> socket.execute(() -> resume(next)));
    }

    private void resume(Runnable next) {
        resumedNanos = System.nanoTime();
        queued = false;
        if (queue != null) {
            queue.shrinkTo(needsSlot ? QUEUED_REQUEST_BYTES : 0);
        }
        if (!exchange.hasResponded()) {
            exchange.beginAttempt();
            try {
                next.run();
            } catch (RuntimeException e) {
                exchange.rerouteOrFail(e);
            }
        }
    }

    private void cancelIfQueued() {
        if (queued) {
            exchange.error(ErrorCode.TIMEOUT, "the client stopped waiting", null);
        }
    }
}
