package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A session that is renewed on a background thread. It stays valid for at least its TTL after a confirmed renewal was
 * sent.
 */
final class LockSession {
    private static final String NO_RESPONSE = "no agent responded";

    private final HedgedLockClient nodes;
    private final LockTimeouts lockTimeouts;
    private final String id;
    private final Thread renewer = DaemonThreads.create("renewal", this::keepAlive);
    private long confirmedNanos;
    private boolean abandoned;
    private volatile boolean expired;
    private volatile String renewalError = NO_RESPONSE;

    private LockSession(HedgedLockClient nodes, LockTimeouts lockTimeouts, String id, long sentNanos) {
        this.nodes = nodes;
        this.lockTimeouts = lockTimeouts;
        this.id = id;
        this.confirmedNanos = sentNanos;
    }

    /** Opens a session. If a response is lost, the orphaned session has no keys and expires. */
    static LockSession open(HedgedLockClient nodes, LockTimeouts lockTimeouts, String name, Duration limit)
            throws InterruptedException {
        LockSession session = nodes.execute(
                node -> {
                    long sent = System.nanoTime();
                    return new LockSession(nodes, lockTimeouts, node.open(lockTimeouts.ttl(), name), sent);
                },
                limit);
        session.renewer.start();
        return session;
    }

    static boolean isLost(CtlException problem) {
        return problem instanceof AgentException agentError && agentError.errorCode() == ErrorCode.SESSION_LOST;
    }

    String id() {
        return id;
    }

    /** Returns whether the cluster has reported the session as lost. */
    boolean isExpired() {
        return expired;
    }

    /** Records that the cluster reported the session as lost in response to another request. */
    void markExpired() {
        expired = true;
    }

    /** Returns the time since the last confirmed renewal was sent. */
    synchronized Duration timeSinceRenewal() {
        return Duration.ofNanos(System.nanoTime() - confirmedNanos);
    }

    /** Returns the {@link System#nanoTime} at which the last confirmed renewal was sent. */
    synchronized long confirmedNanos() {
        return confirmedNanos;
    }

    /** Returns the error to report if renewals are failing. */
    String renewalError() {
        return renewalError;
    }

    void renew(Duration limit) throws InterruptedException {
        confirm(nodes.execute(
                node -> {
                    long sent = System.nanoTime();
                    try {
                        node.renew(id);
                    } catch (CtlException e) {
                        recordRenewalError(e);
                        throw e;
                    }
                    return sent;
                },
                limit));
    }

    /** Records an error, preferring a node's error response to a less informative connection failure. */
    private synchronized void recordRenewalError(CtlException problem) {
        if (problem instanceof AgentException || renewalError.equals(NO_RESPONSE)) {
            renewalError = problem.getMessage();
        }
    }

    private synchronized void confirm(long sentNanos) {
        renewalError = NO_RESPONSE;
        if (sentNanos - confirmedNanos > 0) {
            confirmedNanos = sentNanos;
        }
    }

    private void keepAlive() {
        try {
            while (!expired) {
                TimeUnit.NANOSECONDS.sleep(
                        lockTimeouts.renewAfter().minus(timeSinceRenewal()).toNanos());
                try {
                    renew(lockTimeouts.ttl());
                } catch (CtlException e) {
                    if (isLost(e)) {
                        markExpired();
                    }
                    TimeUnit.NANOSECONDS.sleep(lockTimeouts.hedgeDelay().toNanos());
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops renewing the session without closing it, so that it expires after its TTL. */
    void abandon() {
        abandoned = true;
        renewer.interrupt();
    }

    /**
     * Closes the session, which releases its lock and prevents its in-flight requests from acquiring one.
     *
     * @return the error, if the close was not confirmed
     */
    Optional<String> close(Duration limit) throws InterruptedException {
        renewer.interrupt();
        try {
            if (!expired && !abandoned) {
                nodes.execute(node -> node.close(id), limit);
            }
            return Optional.empty();
        } catch (CtlException e) {
            return Optional.of(e.getMessage());
        }
    }
}
