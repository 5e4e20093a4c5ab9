package io.raftkv.ctl.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.check.Check;
import io.raftkv.check.Daemon;
import io.raftkv.ctl.hosts.ProcessIdentity;
import io.raftkv.ctl.output.CtlException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The right to work on a repository, beside others or alone, for as long as this is open.
 *
 * <p>Each holder has a file of its own. It is written first and the others are read after that, so that of two who come
 * at the same time at least one sees the other. A file that was not touched for {@code LockTimes#expiry} counts for
 * nothing, and nor does that of a process which is known to be gone. Whoever was stopped for so long that others may
 * have taken over finds out by {@link #requireHeld} before it publishes or deletes.
 */
public final class RepositoryLock implements AutoCloseable {
    static final String DIRECTORY = "locks";
    private static final String SUFFIX = ".json";
    private static final int ATTEMPTS_MAX = 3;
    private static final long BACK_OFF_MILLIS = 200;

    private final RepositoryStorage storage;
    private final LockTimes times;
    private final LockHolder holder;
    private final String name;
    private final Map<String, byte[]> kept = new ConcurrentHashMap<>();
    private final ScheduledExecutorService heartbeat;
    private volatile long provenNanos = System.nanoTime();
    private volatile boolean lost;
    private Runnable afterwards = () -> {};

    private RepositoryLock(RepositoryStorage storage, LockTimes times, LockHolder holder, String name) {
        this.storage = storage;
        this.times = times;
        this.holder = holder;
        this.name = name;
        this.kept.put(name, holder.encode());
        this.heartbeat = Executors.newSingleThreadScheduledExecutor(Daemon.named("repository-lock"));
    }

    /** Someone who holds a lock, and the name of its file. */
    public record Held(String name, LockHolder holder, Instant lastSeen, boolean stale) {}

    /**
     * @param takenOver hears of locks that counted for nothing and were removed
     * @throws CtlException {@link ExitCode#LOCKED} while somebody is in the way
     */
    static RepositoryLock take(
            RepositoryStorage storage, LockTimes times, LockHolder holder, Consumer<String> takenOver)
            throws IOException {
        for (int attempt = 1; ; attempt++) {
            String name = DIRECTORY + "/" + UUID.randomUUID() + SUFFIX;
            storage.create(name, holder.encode());
            Optional<Held> inTheWay;
            try {
                inTheWay = inTheWay(storage, times, holder, name, takenOver);
            } catch (IOException | RuntimeException e) {
                storage.delete(name);
                throw e;
            }
            if (inTheWay.isEmpty()) {
                RepositoryLock lock = new RepositoryLock(storage, times, holder, name);
                lock.beat();
                return lock;
            }
            storage.delete(name);
            if (attempt == ATTEMPTS_MAX) {
                throw locked(storage, inTheWay.get());
            }
            backOff();
        }
    }

    private static Optional<Held> inTheWay(
            RepositoryStorage storage, LockTimes times, LockHolder holder, String own, Consumer<String> takenOver)
            throws IOException {
        Instant now = modified(storage, own);
        Optional<Held> found = Optional.empty();
        for (Held other : holders(storage, times, now)) {
            if (other.name().equals(own)) {
                continue;
            }
            if (other.stale()) {
                storage.revoke(other.name());
                takenOver.accept("removed a stale lock: " + other.holder().words(Instant.now()));
            } else if (holder.excludes(other.holder())) {
                found = Optional.of(other);
            }
        }
        return found;
    }

    /** The time of the place: that of the file which was just written. */
    private static Instant modified(RepositoryStorage storage, String name) throws IOException {
        return storage.list(DIRECTORY).stream()
                .filter(item -> name.equals(DIRECTORY + "/" + item.name()))
                .map(RepositoryStorage.Item::modified)
                .findFirst()
                .orElseThrow(() -> new CtlException(
                        ExitCode.LOCKED, "another process removed the lock on " + storage.location(), "try again"));
    }

    /** Everybody who has a file there, whether it still counts or not. */
    static List<Held> holders(RepositoryStorage storage, LockTimes times, Instant now) throws IOException {
        List<Held> holders = new ArrayList<>();
        for (RepositoryStorage.Item item : storage.list(DIRECTORY)) {
            if (item.directory() || !item.name().endsWith(SUFFIX) || item.name().startsWith(".")) {
                continue;
            }
            Optional<byte[]> content = storage.read(DIRECTORY + "/" + item.name());
            if (content.isEmpty()) {
                continue;
            }
            Optional<LockHolder> holder = LockHolder.decode(content.get());
            LockHolder known = holder.orElseGet(() -> unknown(item.modified()));
            holders.add(new Held(
                    DIRECTORY + "/" + item.name(),
                    known,
                    item.modified(),
                    isStale(known, item.modified(), now, times)));
        }
        return holders;
    }

    static boolean isStale(LockHolder holder, Instant modified, Instant now, LockTimes times) throws IOException {
        return modified.plus(times.expiry()).isBefore(now) || holder.isKnownDead();
    }

    /** Somebody who is writing the lock right now, or was killed while doing so: treated as exclusive, to be safe. */
    private static LockHolder unknown(Instant since) {
        return new LockHolder("an unknown operation", true, "?", "?", null, "", since.toEpochMilli(), null, null, null);
    }

    private static CtlException locked(RepositoryStorage storage, Held other) {
        return new CtlException(
                ExitCode.LOCKED,
                storage.location() + " is in use: " + other.holder().words(Instant.now()),
                "wait for that operation to finish; if its process is no longer running: raftkvctl repo"
                        + " unlock --repo " + storage.location());
    }

    private static void backOff() {
        try {
            TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(BACK_OFF_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for a lock", null, e);
        }
    }

    private void beat() {
        long pause = times.heartbeat().toMillis();
        heartbeat.scheduleWithFixedDelay(this::sign, pause, pause, TimeUnit.MILLISECONDS);
    }

    /** If the storage does not answer, the next heartbeat tries again; a lock file that is gone is not made again. */
    private void sign() {
        try {
            refresh();
        } catch (IOException triedAgainNextBeat) {
            // What matters is asked again in requireHeld, with the time that went by.
        }
    }

    private synchronized void refresh() throws IOException {
        long started = System.nanoTime();
        for (Map.Entry<String, byte[]> each : kept.entrySet()) {
            if (!storage.refresh(each.getKey(), each.getValue())) {
                lost = true;
            }
        }
        provenNanos = started;
    }

    /** From now on kept alive with the lock, and lost with it: whoever removes one has given up this process. */
    void keepAlive(String file, byte[] content) {
        kept.put(file, content);
    }

    synchronized void letGo(String file) {
        kept.remove(file);
    }

    LockHolder holder() {
        return holder;
    }

    /** Done once this lock is released. */
    void afterwards(Runnable last) {
        afterwards = last;
    }

    /** The time of the place, as of now. */
    Instant now() throws IOException {
        requireHeld();
        return modified(storage, name);
    }

    /**
     * @throws CtlException {@link ExitCode#LOCKED} when somebody removed it, or could have taken it over; nothing may
     *     be published or deleted any more
     */
    void requireHeld() throws IOException {
        if (isTrusted() && !lost) {
            refresh();
        }
        // Also after a refresh, which may have taken long.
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
        return System.nanoTime() - provenNanos < times.trust().toNanos();
    }

    @Override
    public void close() throws IOException {
        heartbeat.shutdownNow();
        synchronized (this) {
            kept.clear();
        }
        storage.delete(name);
        afterwards.run();
    }

    /**
     * Who is working on a repository, as written in a lock or in the mark of a backup being made.
     *
     * @param exclusive whether nobody else may work on it meanwhile
     * @param process pid, start and boot of the process
     * @param pidNamespace where that pid counts: a container on the same machine has pids of its own
     * @param schedule that this is a run of, by the name of its context; {@code null} for anything else
     * @param subject id of the backup being made, or {@code null}
     * @param parent of that backup, or {@code null}
     */
    public record LockHolder(
            String operation,
            boolean exclusive,
            String user,
            String host,
            ProcessIdentity process,
            String pidNamespace,
            long sinceMillis,
            String schedule,
            String subject,
            String parent) {
        private static final Path PID_NAMESPACE = Path.of("/proc/self/ns/pid");
        private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

        static LockHolder ofThisProcess(String operation, boolean exclusive, Instant since) throws IOException {
            return new LockHolder(
                    operation,
                    exclusive,
                    System.getProperty("user.name"),
                    Files.readString(HOST_NAME).strip(),
                    ProcessIdentity.ofThisProcess(),
                    namespaceOfThisProcess(),
                    since.toEpochMilli(),
                    null,
                    null,
                    null);
        }

        LockHolder ofSchedule(String name) {
            return new LockHolder(
                    operation, exclusive, user, host, process, pidNamespace, sinceMillis, name, subject, parent);
        }

        LockHolder making(BackupId id, String continued) {
            return new LockHolder(
                    operation,
                    exclusive,
                    user,
                    host,
                    process,
                    pidNamespace,
                    sinceMillis,
                    schedule,
                    id.value(),
                    continued);
        }

        /**
         * Whether the two exclude each other. A machine never runs the same schedule twice at once, however long a run
         * takes.
         */
        boolean excludes(LockHolder other) {
            boolean sameRun = schedule != null && schedule.equals(other.schedule) && host.equals(other.host);
            return exclusive || other.exclusive || sameRun && !endedWithItsMachine(other);
        }

        /**
         * A process of another boot is gone, though its lock looks held until it expires; or it is on another machine.
         */
        private boolean endedWithItsMachine(LockHolder other) {
            return process != null
                    && other.process != null
                    && !Objects.equals(process.bootId(), other.process.bootId());
        }

        byte[] encode() {
            return Json.bytes(this);
        }

        /** Empty while its owner is still writing it, or if it was cut off: then only its age counts. */
        static Optional<LockHolder> decode(byte[] bytes) {
            try {
                return Optional.of(Json.mapper().readValue(bytes, LockHolder.class));
            } catch (IOException | IllegalArgumentException halfWritten) {
                return Optional.empty();
            }
        }

        /** Whether the process is known to be gone; not known of another machine, another boot or another container. */
        boolean isKnownDead() throws IOException {
            boolean judgeable = process != null
                    && process.bootId().equals(ProcessIdentity.ofThisProcess().bootId())
                    && namespaceOfThisProcess().equals(pidNamespace);
            return judgeable && process.state().isEmpty();
        }

        private static String namespaceOfThisProcess() throws IOException {
            return Files.readSymbolicLink(PID_NAMESPACE).toString();
        }

        /** For people: {@code backup create by root on ops1, process 4711, for 3m}. */
        public String words(Instant now) {
            return operation + " by " + user + " on " + host + ", process " + (process == null ? "?" : process.pid())
                    + ", for "
                    + io.raftkv.ctl.output.HumanDuration.of(Duration.between(Instant.ofEpochMilli(sinceMillis), now)
                            .abs());
        }
    }

    /**
     * How long a lock lasts without a sign of life.
     *
     * @param expiry after which others may take it over; measured by the clock of the place
     * @param heartbeat pause between two signs of life
     */
    public record LockTimes(Duration expiry, Duration heartbeat) {
        public static final LockTimes DEFAULT = new LockTimes(Duration.ofMinutes(5), Duration.ofSeconds(20));

        public LockTimes {
            Check.argument(
                    heartbeat.multipliedBy(4).compareTo(expiry) <= 0,
                    "the heartbeat interval %s is too long for a lock expiry of %s",
                    heartbeat,
                    expiry);
        }

        /** A holder gives up this long before the expiry: in between, nobody believes that they have the lock. */
        Duration trust() {
            return expiry.dividedBy(2);
        }
    }
}
