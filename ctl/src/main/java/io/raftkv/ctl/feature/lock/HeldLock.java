package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.client.LockEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.DaemonThreads;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A lock that was got, and whether it still holds. It looks at the key, too: a session outlives a key that somebody deletes. */
final class HeldLock implements AutoCloseable {
    private final String key;
    private final long fence;
    private final LockSession session;
    private final HedgedLockClient nodes;
    private final LockTimeouts timing;
    private final Thread looker;
    private volatile String taken;

    HeldLock(String key, long fence, LockSession session, HedgedLockClient nodes, LockTimeouts timing) {
        this.key = key;
        this.fence = fence;
        this.session = session;
        this.nodes = nodes;
        this.timing = timing;
        this.looker = DaemonThreads.start("key", this::keepLooking);
    }

    String key() {
        return key;
    }

    long fence() {
        return fence;
    }

    /** When nothing may run any more, on {@link System#nanoTime}. Each renewal moves it. */
    long safeUntilNanos() {
        return session.confirmedNanos() + timing.killAfter().toNanos();
    }

    /** Why the command should end; there is still time for it. */
    Optional<String> doubt() {
        return session.unconfirmed().compareTo(timing.terminateAfter()) < 0
                ? Optional.empty()
                : Optional.of("no renewal was confirmed for " + HumanDuration.of(session.unconfirmed()) + " ("
                        + session.obstacle() + ")");
    }

    /** Why the command must end now. */
    Optional<String> loss() {
        if (safeUntilNanos() - System.nanoTime() <= 0) {
            return doubt();
        }
        return session.hasEnded() ? Optional.of("its session has ended") : Optional.ofNullable(taken);
    }

    /** Something of the command may still run, so the lock is not given back before its time. */
    void abandon() {
        session.abandon();
    }

    private void keepLooking() {
        try {
            while (taken == null) {
                TimeUnit.NANOSECONDS.sleep(timing.betweenLooks().toNanos());
                taken = look().orElse(null);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> look() throws InterruptedException {
        try {
            Optional<LockEntry> entry = nodes.ask(node -> node.read(key), timing.renewAfter());
            if (entry.isEmpty()) {
                return Optional.of("the key was deleted, or its session has ended");
            }
            return entry.filter(found -> found.revision() != fence)
                    .map(found -> "it is now held by " + HolderInfo.line(found.value()));
        } catch (CtlException outage) { // what that means is up to the renewals
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        looker.interrupt();
    }
}
