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
    private static final String NO_ANSWER = "no agent responded";

    private final HedgedLockClient nodes;
    private final LockTimeouts timing;
    private final String id;
    private final Thread renewer = DaemonThreads.of("renewal", this::keepAlive);
    private long confirmedNanos;
    private boolean abandoned;
    private volatile boolean ended;
    private volatile String obstacle = NO_ANSWER;

    private LockSession(HedgedLockClient nodes, LockTimeouts timing, String id, long sentNanos) {
        this.nodes = nodes;
        this.timing = timing;
        this.id = id;
        this.confirmedNanos = sentNanos;
    }

    /** One whose answer was lost has no keys, and ends by itself. */
    static LockSession open(HedgedLockClient nodes, LockTimeouts timing, String name, Duration limit)
            throws InterruptedException {
        LockSession session = nodes.ask(
                node -> {
                    long sent = System.nanoTime();
                    return new LockSession(nodes, timing, node.open(timing.ttl(), name), sent);
                },
                limit);
        session.renewer.start();
        return session;
    }

    static boolean isLost(CtlException problem) {
        return problem instanceof AgentException answer && answer.errorCode() == ErrorCode.SESSION_LOST;
    }

    String id() {
        return id;
    }

    /** Whether the cluster has said so. */
    boolean hasEnded() {
        return ended;
    }

    /** The cluster has said so to another request. */
    void noteEnd() {
        ended = true;
    }

    /** Since the last confirmed renewal was sent. */
    synchronized Duration unconfirmed() {
        return Duration.ofNanos(System.nanoTime() - confirmedNanos);
    }

    /** When that was, on {@link System#nanoTime}. */
    synchronized long confirmedNanos() {
        return confirmedNanos;
    }

    /** Why renewals fail, if they do. */
    String obstacle() {
        return obstacle;
    }

    void renew(Duration limit) throws InterruptedException {
        confirm(nodes.ask(
                node -> {
                    long sent = System.nanoTime();
                    try {
                        node.renew(id);
                    } catch (CtlException e) {
                        noteObstacle(e);
                        throw e;
                    }
                    return sent;
                },
                limit));
    }

    /** What a node has answered tells more than that another one is down. */
    private synchronized void noteObstacle(CtlException problem) {
        if (problem instanceof AgentException || obstacle.equals(NO_ANSWER)) {
            obstacle = problem.getMessage();
        }
    }

    private synchronized void confirm(long sentNanos) {
        obstacle = NO_ANSWER;
        if (sentNanos - confirmedNanos > 0) {
            confirmedNanos = sentNanos;
        }
    }

    private void keepAlive() {
        try {
            while (!ended) {
                TimeUnit.NANOSECONDS.sleep(
                        timing.renewAfter().minus(unconfirmed()).toNanos());
                try {
                    renew(timing.ttl());
                } catch (CtlException e) {
                    if (isLost(e)) {
                        noteEnd();
                    }
                    TimeUnit.NANOSECONDS.sleep(timing.headStart().toNanos());
                }
            }
        } catch (InterruptedException over) {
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
            if (!ended && !abandoned) {
                nodes.ask(node -> node.close(id), limit);
            }
            return Optional.empty();
        } catch (CtlException e) {
            return Optional.of(e.getMessage());
        }
    }
}
