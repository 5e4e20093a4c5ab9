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

    /** When nothing may run any more, on {@link System#nanoTime}. Each renewal moves it. */
    long safeUntilNanos() {
        return session.confirmedNanos() + lockTimeouts.killAfter().toNanos();
    }

    /** Why the command should end; there is still time for it. */
    Optional<String> terminationReason() {
        return session.timeSinceRenewal().compareTo(lockTimeouts.terminateAfter()) < 0
                ? Optional.empty()
                : Optional.of("no renewal was confirmed for " + HumanDuration.format(session.timeSinceRenewal()) + " ("
                        + session.renewalError() + ")");
    }

    /** Why the command must end now. */
    Optional<String> lossReason() {
        if (safeUntilNanos() - System.nanoTime() <= 0) {
            return terminationReason();
        }
        return session.isExpired() ? Optional.of("its session has ended") : Optional.ofNullable(keyLossReason);
    }

    /** Something of the command may still run, so the lock is not given back before its time. */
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
        } catch (CtlException outage) { // what that means is up to the renewals
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        poller.interrupt();
    }
}
