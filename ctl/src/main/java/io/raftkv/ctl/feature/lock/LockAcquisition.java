package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.LockClient;
import io.raftkv.ctl.base.client.LockEntry;
import io.raftkv.ctl.base.client.NodeFailure;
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
 * Gets a lock, and gives it back. A request waits in line at a node, but only the key tells who has the lock: it is read when that
 * request has succeeded, and every few seconds. So an answer that is lost, or a node that hangs, costs no more than these.
 */
final class LockAcquisition {
    /** When the time is over: for a lock that is free at each look and taken at each try, or for sessions that end at once. */
    private static final int LATE_TRIES_MAX = 3;
    /** A value that has waited in line for longer is written again, with the time at which the lock was got. */
    private static final Duration STAMP_AGE_MAX = Duration.ofSeconds(2);
    /** For what the outcome does not depend on. */
    private static final Duration BRIEFLY = Duration.ofSeconds(2);

    private final HedgedLockClient nodes;
    private final LockTimeouts timing;
    private final HolderInfo claim;
    private final Duration timeout;
    private final Output output;
    /** At which a request waits: one at most at each. */
    private final Set<LockClient> lines = ConcurrentHashMap.newKeySet();

    private final Semaphore served = new Semaphore(0);
    private LockSession session;
    private boolean restamped;
    private volatile boolean finished;
    private String announced = "";

    /** @param timeout for each step */
    LockAcquisition(HedgedLockClient nodes, LockTimeouts timing, HolderInfo claim, Duration timeout, Output output) {
        this.nodes = nodes;
        this.timing = timing;
        this.claim = claim;
        this.timeout = timeout;
        this.output = output;
    }

    /** Fails like any other request until a session is open. After that, retries through outages until the deadline. */
    HeldLock acquire(Deadline deadline) throws LockConflictException, InterruptedException {
        try {
            session = open();
            return compete(deadline);
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.OUTCOME_UNKNOWN) {
                throw e;
            }
            // The usual advice, to look what has happened, would mislead: whatever it was ends with the session.
            throw new CtlException(
                    ExitCode.TIMEOUT,
                    "timed out acquiring " + claim.key() + "; the command was not run",
                    "raftkvctl status",
                    e);
        } finally {
            finished = true;
        }
    }

    private HeldLock compete(Deadline deadline) throws LockConflictException, InterruptedException {
        boolean seemsFree = true;
        for (int lateTries = 0; lateTries <= LATE_TRIES_MAX; lateTries += deadline.isOver() ? 1 : 0) {
            try {
                if (session.hasEnded()) {
                    session = open();
                    restamped = false;
                }
                OptionalLong fence = seemsFree ? create() : OptionalLong.empty();
                if (fence.isEmpty()) {
                    Optional<LockEntry> entry = nodes.ask(node -> node.read(claim.key()), timeout);
                    seemsFree = entry.isEmpty();
                    if (entry.isPresent()) {
                        fence = takeOrAwait(entry.get(), deadline);
                    }
                }
                if (fence.isPresent()) {
                    return held(fence.getAsLong());
                }
            } catch (CtlException problem) {
                outlast(problem, deadline);
            }
        }
        throw new LockConflictException(claim.key() + " is being handed off between other holders");
    }

    private LockSession open() throws InterruptedException {
        try {
            return LockSession.open(nodes, timing, claim.sessionName(Instant.now()), timeout);
        } catch (CtlException e) {
            if (NodeFailure.ofRepeatable(e) != NodeFailure.NO_ROUTE) {
                throw e;
            }
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the agents are too old for locks: they run version 1.1 or older",
                    "raftkvctl version; raftkvctl runbook show upgrade",
                    e);
        }
    }

    private OptionalLong create() throws InterruptedException {
        String id = session.id();
        return nodes.ask(node -> node.create(claim.key(), claim.value(Instant.now()), id, Duration.ZERO), timeout);
    }

    /** @return the fencing number; empty if the key must be read again */
    private OptionalLong takeOrAwait(LockEntry entry, Deadline deadline)
            throws LockConflictException, InterruptedException {
        if (entry.session().equals(Optional.of(session.id()))) {
            return stamped(entry);
        }
        if (deadline.isOver()) {
            throw new LockConflictException(claim.key() + " is held by " + holder(entry));
        }
        announce("waiting for " + claim.key() + ", which is held by " + HolderInfo.line(entry.value()));
        standInLine(deadline);
        Duration pause = Collections.min(List.of(timing.betweenLooks(), deadline.left()));
        if (served.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS)) {
            output.detail("a request that waited for " + claim.key() + " has succeeded");
        }
        return OptionalLong.empty();
    }

    /** After any answer the revision is another one, so a copy of this request that comes late changes nothing. */
    private OptionalLong stamped(LockEntry own) throws InterruptedException {
        Instant now = Instant.now();
        boolean old = HolderInfo.since(own.value())
                .filter(since -> since.plus(STAMP_AGE_MAX).isBefore(now))
                .isPresent();
        if (!old || restamped || claim.chosenValue().isPresent()) {
            return OptionalLong.of(own.revision());
        }
        String id = session.id();
        OptionalLong fence =
                nodes.ask(node -> node.replace(claim.key(), claim.value(now), id, own.revision()), timeout);
        restamped = true;
        return fence;
    }

    private HeldLock held(long fence) throws InterruptedException {
        if (session.unconfirmed().compareTo(timing.freshFor()) > 0) {
            session.renew(timeout);
        }
        output.detail("holding " + claim.key() + " with fencing token " + fence + ", in session " + session.id());
        return new HeldLock(claim.key(), fence, session, nodes, timing);
    }

    private void standInLine(Deadline deadline) {
        LockClient node = nodes.preferred();
        String id = session.id();
        if (lines.add(node)) {
            DaemonThreads.start("line", () -> {
                try {
                    waitAt(node, id, deadline).ifPresent(revision -> served.release());
                } catch (CtlException e) {
                    output.detail("while queued for the lock: " + e.getMessage());
                } finally {
                    lines.remove(node);
                }
            });
        }
    }

    /** Repeats a request that has timed out without a pause, so that the session keeps its place in the node's queue. */
    private OptionalLong waitAt(LockClient node, String id, Deadline deadline) {
        while (true) {
            Duration wait = Collections.min(List.of(LockClient.WAIT_MAX, deadline.left()));
            Deadline earliestRepeat = Deadline.in(LockClient.WAIT_MAX.dividedBy(2));
            OptionalLong fence = node.create(claim.key(), claim.value(Instant.now()), id, wait);
            if (fence.isPresent() || finished || deadline.isOver() || !earliestRepeat.isOver()) {
                return fence;
            }
        }
    }

    private void outlast(CtlException problem, Deadline deadline) throws InterruptedException {
        if (LockSession.isLost(problem)) {
            session.noteEnd();
            return;
        }
        if (deadline.isOver() || NodeFailure.ofRepeatable(problem) == NodeFailure.FINAL) {
            throw problem;
        }
        announce("still waiting for " + claim.key() + ": " + problem.getMessage());
        TimeUnit.NANOSECONDS.sleep(timing.headStart().toNanos());
    }

    /** To a person only: cron mails every line. */
    private void announce(String line) {
        if (line.equals(announced)) {
            return;
        }
        announced = line;
        if (output.console().errTerminal()) {
            output.say(line);
        } else {
            output.detail(line);
        }
    }

    /** Where the value is the holder's own text, its session may tell who that is. */
    private String holder(LockEntry entry) throws InterruptedException {
        String words = HolderInfo.words(entry.value(), Instant.now());
        if (HolderInfo.since(entry.value()).isPresent()) {
            return words;
        }
        if (entry.session().isEmpty()) {
            return "'" + words + "' (a key without a session)";
        }
        String id = entry.session().get();
        try {
            return "'" + words + "' (session " + id + ": "
                    + nodes.ask(node -> node.describe(id), BRIEFLY).name() + ")";
        } catch (CtlException notForUs) {
            return "'" + words + "' (session " + id + ")";
        }
    }

    /** Whatever came of {@link #acquire}: a request that still waits in line must not get the lock for nobody. */
    void release() throws InterruptedException {
        if (session != null) {
            Duration left = Collections.max(List.of(BRIEFLY, timing.ttl().minus(session.unconfirmed())));
            session.close(Collections.min(List.of(timeout, left)))
                    .ifPresent(problem -> output.remark("session " + session.id() + " of " + claim.key()
                            + " could not be closed (" + problem + "); it will expire automatically"));
        }
    }
}
