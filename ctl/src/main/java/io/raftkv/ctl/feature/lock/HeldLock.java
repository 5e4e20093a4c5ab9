package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.client.LockEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.util.DaemonThreads;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Represents an acquired lock and tracks whether it is still held. The key is polled as well as the session, because
 * the session survives if another client deletes the key.
 */
final class HeldLock implements AutoCloseable {
    private final String key;
    private final long fencingToken;
    private final LockSession session;
    private final HedgedLockClient nodes;
    private final LockTimeouts lockTimeouts;
    private final Thread poller;
    private volatile String keyLossReason;

    HeldLock(String key, long fencingToken, LockSession session, HedgedLockClient nodes, LockTimeouts lockTimeouts) {
        this.key = key;
        this.fencingToken = fencingToken;
        this.session = session;
        this.nodes = nodes;
        this.lockTimeouts = lockTimeouts;
        this.poller = DaemonThreads.start("key", this::pollKey);
    }

    String key() {
        return key;
    }

    long fencingToken() {
        return fencingToken;
    }

    /** Returns the {@link System#nanoTime} deadline by which the command must have stopped. Each renewal extends it. */
    long safeUntilNanos() {
        return session.confirmedNanos() + lockTimeouts.killAfter().toNanos();
    }

    /** Returns the reason to terminate the command gracefully while there is still time, if any. */
    Optional<String> terminationReason() {
        return session.timeSinceRenewal().compareTo(lockTimeouts.terminateAfter()) < 0
                ? Optional.empty()
                : Optional.of("no renewal was confirmed for " + HumanDuration.format(session.timeSinceRenewal()) + " ("
                        + session.renewalError() + ")");
    }

    /** Returns the reason to kill the command immediately, if any. */
    Optional<String> lossReason() {
        if (safeUntilNanos() - System.nanoTime() <= 0) {
            return terminationReason();
        }
        return session.isExpired() ? Optional.of("its session has ended") : Optional.ofNullable(keyLossReason);
    }

    /** Lets the lock expire instead of releasing it, because some of the command's processes may still be running. */
    void abandon() {
        session.abandon();
    }

    private void pollKey() {
        try {
            while (keyLossReason == null) {
                TimeUnit.NANOSECONDS.sleep(lockTimeouts.pollInterval().toNanos());
                keyLossReason = checkKey().orElse(null);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> checkKey() throws InterruptedException {
        try {
            Optional<LockEntry> entry = nodes.execute(node -> node.read(key), lockTimeouts.renewAfter());
            if (entry.isEmpty()) {
                return Optional.of("the key was deleted, or its session has ended");
            }
            return entry.filter(current -> current.revision() != fencingToken)
                    .map(current -> "it is now held by " + HolderInfo.summarize(current.value()));
        } catch (CtlException outage) { // Session renewal decides whether an outage loses the lock.
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        poller.interrupt();
    }
}
