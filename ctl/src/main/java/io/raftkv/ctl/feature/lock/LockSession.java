package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ErrorCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A session that is renewed on a thread of its own. It lives at least its time to live from the sending of a confirmed renewal. */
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

    /** One whose answer was lost has no keys, and ends by itself. */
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

    /** Whether the cluster has said so. */
    boolean isExpired() {
        return expired;
    }

    /** The cluster has said so to another request. */
    void markExpired() {
        expired = true;
    }

    /** Since the last confirmed renewal was sent. */
    synchronized Duration timeSinceRenewal() {
        return Duration.ofNanos(System.nanoTime() - confirmedNanos);
    }

    /** When that was, on {@link System#nanoTime}. */
    synchronized long confirmedNanos() {
        return confirmedNanos;
    }

    /** Why renewals fail, if they do. */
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

    /** What a node has answered tells more than that another one is down. */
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

    /** Leaves it to end after its time to live: it is neither renewed nor closed. */
    void abandon() {
        abandoned = true;
        renewer.interrupt();
    }

    /**
     * Ends it now. That frees its lock, and no request of it that is still under way can take one.
     *
     * @return why that is not confirmed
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
