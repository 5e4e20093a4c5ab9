package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import io.raftkv.util.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A shared or exclusive lock on a repository, held until it is closed.
 *
 * <p>Each holder writes its own lock file before reading the others, so at least one of two concurrent contenders sees
 * the other. A lock file is stale if it was not refreshed for {@code RepositoryLockTiming#expiry} or its process is
 * known to be dead. Holders call {@link #requireHeld} before publishing or deleting, to detect a pause long enough for
 * a takeover.
 */
public final class RepositoryLock implements Closeable {
    /** The operation that locks the repository briefly and often, so other processes wait for it instead of failing. */
    public static final String FOLLOW_OPERATION = "backup follow";

    private static final String SUFFIX = ".json";
    private static final int ATTEMPTS_MAX = 3;
    private static final Duration FOLLOW_WAIT = Duration.ofMinutes(1);
    private static final long BACK_OFF_MILLIS = 200;

    /** Limits the delay after Ctrl-C if the storage hangs. The next command removes whatever remains. */
    private static final Duration INTERRUPT_CLEANUP_TIMEOUT = Duration.ofSeconds(5);

    private final RepositoryStorage storage;
    private final RepositoryLockTiming times;
    private final RepositoryLockHolder holder;
    private final String name;
    private final Map<String, byte[]> heartbeatFiles = new ConcurrentHashMap<>();
    private final ScheduledExecutorService heartbeat;
    private volatile long lastRefreshNanos = System.nanoTime();
    private volatile boolean lost;
    private Runnable onRelease = () -> {};

    /** The unfinished backups that were begun under this lock. */
    private final Set<IncomingBackup> incoming = ConcurrentHashMap.newKeySet();

    private InterruptHook interruptHook;

    private RepositoryLock(
            RepositoryStorage storage, RepositoryLockTiming times, RepositoryLockHolder holder, String name) {
        this.storage = storage;
        this.times = times;
        this.holder = holder;
        this.name = name;
        this.heartbeatFiles.put(name, holder.encode());
        this.heartbeat = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("repository-lock"));
    }

    /**
     * Acquires a lock.
     *
     * @param onTakeover receives a message for each stale lock that is removed
     * @throws CtlException {@link ExitCode#LOCKED} if a conflicting lock is held
     */
    static RepositoryLock acquire(
            RepositoryStorage storage,
            RepositoryLockTiming times,
            RepositoryLockHolder holder,
            Consumer<String> onTakeover)
            throws IOException {
        Deadline followDeadline = Deadline.in(FOLLOW_WAIT);
        for (int attempt = 1; ; attempt++) {
            String name = RepositoryStorage.LOCKS + "/" + UUID.randomUUID() + SUFFIX;
            storage.create(name, holder.encode());
            Optional<RepositoryLockFile> conflictingLock;
            try {
                conflictingLock = conflictingLock(storage, times, holder, name, onTakeover);
            } catch (IOException | RuntimeException e) {
                storage.delete(name);
                throw e;
            }
            if (conflictingLock.isEmpty()) {
                RepositoryLock lock = new RepositoryLock(storage, times, holder, name);
                lock.startHeartbeat();
                lock.interruptHook = InterruptHook.run(lock::releaseOnInterrupt);
                return lock;
            }
            storage.delete(name);
            boolean waitsForFollow =
                    FOLLOW_OPERATION.equals(conflictingLock.get().holder().operation())
                            && !FOLLOW_OPERATION.equals(holder.operation());
            if (waitsForFollow ? followDeadline.isExpired() : attempt >= ATTEMPTS_MAX) {
                throw locked(storage, conflictingLock.get());
            }
            backOff();
        }
    }

    private static Optional<RepositoryLockFile> conflictingLock(
            RepositoryStorage storage,
            RepositoryLockTiming times,
            RepositoryLockHolder holder,
            String ownName,
            Consumer<String> onTakeover)
            throws IOException {
        List<StorageItem> items = storage.list(RepositoryStorage.LOCKS);
        Instant now = modified(storage, items, ownName);
        Optional<RepositoryLockFile> conflict = Optional.empty();
        for (RepositoryLockFile other : holders(storage, items, times, now)) {
            if (other.name().equals(ownName)) {
                continue;
            }
            if (other.stale()) {
                storage.revoke(other.name());
                onTakeover.accept("removed a stale lock: " + other.holder().describe(Instant.now()));
            } else if (holder.conflictsWith(other.holder())) {
                conflict = Optional.of(other);
            }
        }
        return conflict;
    }

    /** Returns the modification time of a file that was just written, which serves as the storage's clock. */
    private static Instant modified(RepositoryStorage storage, List<StorageItem> items, String name) {
        return items.stream()
                .filter(item -> name.equals(RepositoryStorage.LOCKS + "/" + item.name()))
                .map(StorageItem::modified)
                .findFirst()
                .orElseThrow(() -> new CtlException(
                        ExitCode.LOCKED, "another process removed the lock on " + storage.location(), "try again"));
    }

    /** Lists all lock files, including stale ones. */
    static List<RepositoryLockFile> holders(RepositoryStorage storage, RepositoryLockTiming times, Instant now)
            throws IOException {
        return holders(storage, storage.list(RepositoryStorage.LOCKS), times, now);
    }

    private static List<RepositoryLockFile> holders(
            RepositoryStorage storage, List<StorageItem> items, RepositoryLockTiming times, Instant now)
            throws IOException {
        List<RepositoryLockFile> holders = new ArrayList<>();
        for (StorageItem item : items) {
            if (item.directory() || !item.name().endsWith(SUFFIX) || item.name().startsWith(".")) {
                continue;
            }
            Optional<byte[]> content = storage.read(RepositoryStorage.LOCKS + "/" + item.name());
            if (content.isEmpty()) {
                continue;
            }
            Optional<RepositoryLockHolder> holder = RepositoryLockHolder.decode(content.get());
            RepositoryLockHolder known = holder.orElseGet(() -> unknown(item.modified()));
            holders.add(new RepositoryLockFile(
                    RepositoryStorage.LOCKS + "/" + item.name(),
                    known,
                    item.modified(),
                    isStale(known, item.modified(), now, times)));
        }
        return holders;
    }

    static boolean isStale(RepositoryLockHolder holder, Instant modified, Instant now, RepositoryLockTiming times)
            throws IOException {
        return modified.plus(times.expiry()).isBefore(now) || holder.isKnownDead();
    }

    /**
     * Returns a placeholder for a lock file that is being written, or whose writer was killed. It counts as exclusive
     * for safety.
     */
    private static RepositoryLockHolder unknown(Instant since) {
        return new RepositoryLockHolder(
                "an unknown operation", true, "?", "?", null, "", since.toEpochMilli(), null, null, null);
    }

    private static CtlException locked(RepositoryStorage storage, RepositoryLockFile other) {
        return new CtlException(
                ExitCode.LOCKED,
                storage.location() + " is in use: " + other.holder().describe(Instant.now()),
                "wait for that operation to finish; if its process is no longer running: "
                        + command("raftkvctl repo unlock --repo %s", storage.location()));
    }

    private static void backOff() {
        try {
            TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(BACK_OFF_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for a lock", null, e);
        }
    }

    private void startHeartbeat() {
        long pause = times.heartbeat().toMillis();
        heartbeat.scheduleWithFixedDelay(this::sendHeartbeat, pause, pause, TimeUnit.MILLISECONDS);
    }

    /** Refreshes the lock. After a storage error, the next heartbeat retries. A deleted lock file is not recreated. */
    private void sendHeartbeat() {
        try {
            renew(storage::refresh);
        } catch (IOException ignored) {
            // requireHeld checks again, taking the elapsed time into account.
        }
    }

    private interface Renewal {
        boolean renew(String file, byte[] content) throws IOException;
    }

    private synchronized void renew(Renewal renewal) throws IOException {
        long started = System.nanoTime();
        for (Map.Entry<String, byte[]> each : heartbeatFiles.entrySet()) {
            if (!renewal.renew(each.getKey(), each.getValue())) {
                lost = true;
            }
        }
        lastRefreshNanos = started;
    }

    /**
     * Refreshes the file together with the lock. Removal of either file loses the lock, because another process has
     * then declared this process dead.
     */
    void keepAlive(String file, byte[] content) {
        heartbeatFiles.put(file, content);
    }

    synchronized void stopKeepAlive(String file) {
        heartbeatFiles.remove(file);
    }

    /** Has the backup discarded if the process is interrupted before {@link #forget}. */
    void discardOnInterrupt(IncomingBackup backup) {
        incoming.add(backup);
    }

    void forget(IncomingBackup backup) {
        incoming.remove(backup);
    }

    /** Removes this process's files while it exits. Its other threads can no longer publish or delete anything. */
    private void releaseOnInterrupt() {
        lost = true;
        FutureTask<Void> cleanup = new FutureTask<>(() -> {
            for (IncomingBackup backup : incoming) {
                backup.close();
            }
            close();
            return null;
        });
        DaemonThreads.start("repository-cleanup", cleanup);
        try {
            cleanup.get(INTERRUPT_CLEANUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException unfinished) {
            // The files are stale once this process has exited.
        }
    }

    RepositoryLockHolder holder() {
        return holder;
    }

    /** Sets an action to run after the lock is released. */
    void onRelease(Runnable action) {
        onRelease = action;
    }

    /** Returns the current time by the storage's clock, or a time up to one heartbeat earlier. */
    Instant now() throws IOException {
        requireHeld();
        return modified(storage, storage.list(RepositoryStorage.LOCKS), name);
    }

    /**
     * Checks that the lock is still held.
     *
     * @throws CtlException {@link ExitCode#LOCKED} if the lock was removed or may have been taken over; the caller must
     *     not publish or delete anything further
     */
    void requireHeld() throws IOException {
        if (isTrusted() && !lost) {
            renew(storage::confirm);
        }
        // Check again, because the refresh may have been slow.
        if (!isTrusted() || lost) {
            lost = true;
            throw new CtlException(
                    ExitCode.LOCKED,
                    "the lock on " + storage.location()
                            + " was lost: this process was paused for too long, or another process removed the lock",
                    "run the command again");
        }
    }

    private boolean isTrusted() {
        return System.nanoTime() - lastRefreshNanos < times.validity().toNanos();
    }

    @Override
    public void close() throws IOException {
        heartbeat.shutdownNow();
        synchronized (this) {
            heartbeatFiles.clear();
        }
        try {
            storage.delete(name);
        } finally {
            interruptHook.close();
        }
        onRelease.run();
    }
}
