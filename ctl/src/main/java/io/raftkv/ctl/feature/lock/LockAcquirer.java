package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.LockClient;
import io.raftkv.ctl.base.client.LockEntry;
import io.raftkv.ctl.base.client.NodeFailureKind;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Acquires and releases a lock. A waiting request is queued at a node, but the key is the only source of truth for
 * ownership. The key is read when that request succeeds and also every few seconds, so a lost response or a hung node
 * costs at most one poll interval.
 */
final class LockAcquirer {
    /**
     * Limits retries after the deadline, in case the lock is free at every read but taken at every write, or sessions
     * expire immediately.
     */
    private static final int MAX_ATTEMPTS_AFTER_DEADLINE = 3;
    /** A value that was queued for longer than this is rewritten with the actual acquisition time. */
    private static final Duration STAMP_AGE_MAX = Duration.ofSeconds(2);
    /** The timeout for requests that do not affect the outcome. */
    private static final Duration BEST_EFFORT_TIMEOUT = Duration.ofSeconds(2);

    private final HedgedLockClient nodes;
    private final LockTimeouts lockTimeouts;
    private final HolderInfo holderInfo;
    private final Duration timeout;
    private final Output output;
    /** The nodes that have a waiting request, at most one each. */
    private final Set<LockClient> queuedAt = ConcurrentHashMap.newKeySet();

    private final Semaphore granted = new Semaphore(0);
    private LockSession session;
    private boolean restamped;
    private volatile boolean finished;
    private String announced = "";

    /** @param timeout the timeout for each step */
    LockAcquirer(
            HedgedLockClient nodes, LockTimeouts lockTimeouts, HolderInfo holderInfo, Duration timeout, Output output) {
        this.nodes = nodes;
        this.lockTimeouts = lockTimeouts;
        this.holderInfo = holderInfo;
        this.timeout = timeout;
        this.output = output;
    }

    /**
     * Acquires the lock. Until a session is open, this fails like any other request. After that, it retries through
     * outages until the deadline.
     */
    HeldLock acquire(Deadline deadline) throws LockConflictException, InterruptedException {
        try {
            session = open();
            return compete(deadline);
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.OUTCOME_UNKNOWN) {
                throw e;
            }
            // The usual advice to check the outcome would be misleading, because any write expires with the session.
            throw new CtlException(
                    ExitCode.TIMEOUT,
                    "timed out acquiring " + holderInfo.key() + "; the command was not run",
                    "raftkvctl status",
                    e);
        } finally {
            finished = true;
        }
    }

    private HeldLock compete(Deadline deadline) throws LockConflictException, InterruptedException {
        boolean seemsFree = true;
        for (int lateTries = 0; lateTries <= MAX_ATTEMPTS_AFTER_DEADLINE; lateTries += deadline.isExpired() ? 1 : 0) {
            try {
                if (session.isExpired()) {
                    session = open();
                    restamped = false;
                }
                OptionalLong fencingToken = seemsFree ? create() : OptionalLong.empty();
                if (fencingToken.isEmpty()) {
                    Optional<LockEntry> entry = nodes.execute(node -> node.read(holderInfo.key()), timeout);
                    seemsFree = entry.isEmpty();
                    if (entry.isPresent()) {
                        fencingToken = takeOrAwait(entry.get(), deadline);
                    }
                }
                if (fencingToken.isPresent()) {
                    return held(fencingToken.getAsLong());
                }
            } catch (CtlException problem) {
                retryOrThrow(problem, deadline);
            }
        }
        throw new LockConflictException(holderInfo.key() + " is being handed off between other holders");
    }

    private LockSession open() throws InterruptedException {
        return LockSession.open(nodes, lockTimeouts, holderInfo.sessionName(Instant.now()), timeout);
    }

    private OptionalLong create() throws InterruptedException {
        String id = session.id();
        return nodes.execute(
                node -> node.create(holderInfo.key(), holderInfo.value(Instant.now()), id, Duration.ZERO), timeout);
    }

    /** @return the fencing token, or empty if the key must be read again */
    private OptionalLong takeOrAwait(LockEntry entry, Deadline deadline)
            throws LockConflictException, InterruptedException {
        if (entry.session().equals(Optional.of(session.id()))) {
            return refreshTimestamp(entry);
        }
        if (deadline.isExpired()) {
            throw new LockConflictException(holderInfo.key() + " is held by " + describeHolder(entry));
        }
        announce("waiting for " + holderInfo.key() + ", which is held by " + HolderInfo.summarize(entry.value()));
        enqueue(deadline);
        Duration pause = Collections.min(List.of(lockTimeouts.pollInterval(), deadline.remaining()));
        if (granted.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS)) {
            output.verbose("a request that waited for " + holderInfo.key() + " has succeeded");
        }
        return OptionalLong.empty();
    }

    /**
     * Rewrites the value if its timestamp is outdated. After any response the revision has changed, so a delayed
     * duplicate of this request has no effect.
     */
    private OptionalLong refreshTimestamp(LockEntry own) throws InterruptedException {
        Instant now = Instant.now();
        boolean old = HolderInfo.acquiredAt(own.value())
                .filter(since -> since.plus(STAMP_AGE_MAX).isBefore(now))
                .isPresent();
        if (!old || restamped || holderInfo.chosenValue().isPresent()) {
            return OptionalLong.of(own.revision());
        }
        String id = session.id();
        OptionalLong fencingToken = nodes.execute(
                node -> node.replace(holderInfo.key(), holderInfo.value(now), id, own.revision()), timeout);
        restamped = true;
        return fencingToken;
    }

    private HeldLock held(long fencingToken) throws InterruptedException {
        if (session.timeSinceRenewal().compareTo(lockTimeouts.maxRenewalAgeAtStart()) > 0) {
            session.renew(timeout);
        }
        output.verbose(
                "holding " + holderInfo.key() + " with fencing token " + fencingToken + ", in session " + session.id());
        return new HeldLock(holderInfo.key(), fencingToken, session, nodes, lockTimeouts);
    }

    private void enqueue(Deadline deadline) {
        LockClient node = nodes.preferred();
        String id = session.id();
        if (queuedAt.add(node)) {
            DaemonThreads.start("line", () -> {
                try {
                    waitAt(node, id, deadline).ifPresent(revision -> granted.release());
                } catch (CtlException e) {
                    output.verbose("while queued for the lock: " + e.getMessage());
                } finally {
                    queuedAt.remove(node);
                }
            });
        }
    }

    /** Repeats a request that has timed out without a pause, so that the session keeps its place in the node's queue. */
    private OptionalLong waitAt(LockClient node, String id, Deadline deadline) {
        while (true) {
            Duration wait = Collections.min(List.of(LockClient.WAIT_MAX, deadline.remaining()));
            Deadline earliestRepeat = Deadline.in(LockClient.WAIT_MAX.dividedBy(2));
            OptionalLong fencingToken = node.create(holderInfo.key(), holderInfo.value(Instant.now()), id, wait);
            if (fencingToken.isPresent() || finished || deadline.isExpired() || !earliestRepeat.isExpired()) {
                return fencingToken;
            }
        }
    }

    private void retryOrThrow(CtlException problem, Deadline deadline) throws InterruptedException {
        if (LockSession.isLost(problem)) {
            session.markExpired();
            return;
        }
        if (deadline.isExpired() || NodeFailureKind.ofIdempotent(problem) == NodeFailureKind.FINAL) {
            throw problem;
        }
        announce("still waiting for " + holderInfo.key() + ": " + problem.getMessage());
        TimeUnit.NANOSECONDS.sleep(lockTimeouts.hedgeDelay().toNanos());
    }

    /** Reports progress. Without a terminal it is only verbose output, because cron mails every line. */
    private void announce(String line) {
        if (line.equals(announced)) {
            return;
        }
        announced = line;
        if (output.console().errTerminal()) {
            output.info(line);
        } else {
            output.verbose(line);
        }
    }

    /** Describes the holder. If the value is custom text, the session name may identify the holder. */
    private String describeHolder(LockEntry entry) throws InterruptedException {
        String description = HolderInfo.summarizeWithAge(entry.value(), Instant.now());
        if (HolderInfo.acquiredAt(entry.value()).isPresent()) {
            return description;
        }
        if (entry.session().isEmpty()) {
            return "'" + description + "' (a key without a session)";
        }
        String id = entry.session().get();
        try {
            return "'" + description + "' (session " + id + ": "
                    + nodes.execute(node -> node.describe(id), BEST_EFFORT_TIMEOUT)
                            .name() + ")";
        } catch (CtlException unavailable) {
            return "'" + description + "' (session " + id + ")";
        }
    }

    /**
     * Closes the session. Must be called whatever the outcome of {@link #acquire}, so that a request that is still
     * queued cannot acquire an orphaned lock.
     */
    void release() throws InterruptedException {
        if (session != null) {
            Duration left = Collections.max(
                    List.of(BEST_EFFORT_TIMEOUT, lockTimeouts.ttl().minus(session.timeSinceRenewal())));
            session.close(Collections.min(List.of(timeout, left)))
                    .ifPresent(problem -> output.warnUnlessQuiet("session " + session.id() + " of " + holderInfo.key()
                            + " could not be closed (" + problem + "); it will expire automatically"));
        }
    }
}
