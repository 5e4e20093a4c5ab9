package io.raftkv.ctl.base.journal;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.ProcessIdentity;
import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.disk.AtomicFile;
import io.raftkv.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Stores one user's operations in a directory, with an {@code <id>.journal} and an {@code <id>.lock} file for each. */
public final class OperationStore {
    private static final String JOURNAL = ".journal";
    private static final String LOCK = ".lock";
    private static final String OWNER = "owner";

    private final Disk disk;
    private final Path directory;
    private final Clock clock;
    private final JournalRetention retention;
    private final Random random = new SecureRandom();

    public OperationStore(Disk disk, Path directory, Clock clock, JournalRetention retention) {
        this.disk = disk;
        this.directory = directory.toAbsolutePath();
        this.clock = clock;
        this.retention = retention;
    }

    /**
     * Begins an operation, which is durable and locked by this process on return. Also prunes old finished operations.
     *
     * @param id an ID from {@link #newId}
     * @param context the name of the cluster's context
     * @throws CtlException if an unfinished operation has the same subject
     */
    public LockedOperation begin(
            Procedure procedure, String id, String context, OperatorIdentity operator, String program)
            throws IOException {
        return begin(Operation.begin(Begun.of(
                procedure, id, context, operator, program, clock.millis(), Optional.empty(), Optional.empty())));
    }

    /** Creates the journal of a new operation, or of an operation that is taken over with its progress. */
    public LockedOperation begin(Operation operation) throws IOException {
        try (OperationLock ignored = lockDirectory()) {
            List<StoredOperation> stored = list();
            stored.forEach(other -> requireNoConflict(other, operation.begun().subject()));
            prune(stored);
            String id = operation.id();
            Path path = journal(id);
            OperationLock lock = OperationLock.acquire(lock(id), "operation " + id, message -> {});
            try {
                return new LockedOperation(
                        path,
                        JournalFile.create(disk, path, FilePermissionPolicy.OWNER_ONLY, operation.toRecords()),
                        lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        }
    }

    /** Returns an unused ID, which is long enough not to collide with the IDs of other administrators. */
    public String newId() throws IOException {
        while (true) {
            String id = String.format(Locale.ROOT, "%08x", random.nextInt());
            if (!disk.exists(journal(id)) && !disk.exists(lock(id))) {
                return id;
            }
        }
    }

    /**
     * Returns the random ID that identifies this store as the owner of leases. The user and host names are not enough,
     * because two workstations can have the same names.
     */
    public String owner() {
        AtomicFile file = new AtomicFile(disk, directory.resolve(OWNER));
        String fresh = String.format(Locale.ROOT, "%08x", random.nextInt());
        try {
            if (!disk.exists(file.path())) {
                createOwner(file, fresh);
            }
            return new String(file.readWithoutSync().orElseThrow(), StandardCharsets.US_ASCII).strip();
        } catch (IOException unusableDirectory) {
            return fresh; // A user who cannot write a journal owns no lease.
        }
    }

    private void createOwner(AtomicFile file, String owner) throws IOException {
        // A file lock excludes other processes, but fails if another thread holds it.
        synchronized (OperationStore.class) {
            try (OperationLock ignored = lockDirectory()) {
                if (!disk.exists(file.path())) {
                    file.write(owner.getBytes(StandardCharsets.US_ASCII));
                }
            }
        }
    }

    /** @throws CtlException if an unfinished operation has this subject */
    public void requireFree(String subject) throws IOException {
        if (disk.exists(directory)) {
            list().forEach(other -> requireNoConflict(other, subject));
        }
    }

    private static void requireNoConflict(StoredOperation other, String subject) {
        if (!other.isUnfinished() || !other.operation().get().begun().subject().equals(subject)) {
            return;
        }
        String description = "operation " + other.id() + " ("
                + other.operation().get().begun().title() + ")";
        if (other.pid().isPresent()) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    description + " is running, in process " + other.pid().get(),
                    "raftkvctl op list");
        }
        throw CtlException.refused(
                description + " was interrupted and is not finished; nothing was changed",
                command("raftkvctl op resume %s, or raftkvctl op abort %s", other.id(), other.id())
                        + "; if both fail: raftkvctl runbook show interrupted");
    }

    /**
     * Creates the directory with owner-only access, and locks it so that no other process can begin or prune
     * operations.
     */
    private OperationLock lockDirectory() throws IOException {
        disk.createDirectories(directory);
        FilePermissionPolicy.OWNER_ONLY.restrict(directory);
        return OperationLock.await(directory.resolve(LOCK));
    }

    /**
     * Opens an operation to resume it or roll it back.
     *
     * @param onTakeover notified if the lock is taken over from a dead process
     * @throws CtlException if the operation does not exist, another process is running it, or its journal is corrupt
     */
    public LockedOperation open(String id, Consumer<String> onTakeover) throws IOException {
        requireExisting(id);
        OperationLock lock = OperationLock.acquire(lock(id), "operation " + id, onTakeover);
        try {
            return new LockedOperation(journal(id), JournalFile.open(disk, journal(id)), lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** @throws CtlException if the operation does not exist */
    public StoredOperation read(String id) throws IOException {
        requireExisting(id);
        return stored(id).orElseThrow(() -> notFound(id));
    }

    private void requireExisting(String id) throws IOException {
        if (!Operation.ID.matcher(id).matches() || !disk.exists(journal(id))) {
            throw notFound(id);
        }
    }

    private CtlException notFound(String id) {
        return CtlException.notFound("there is no operation '" + id + "' in " + directory, "raftkvctl op list");
    }

    /** Returns all operations, newest first. */
    public List<StoredOperation> list() throws IOException {
        List<StoredOperation> operations = new ArrayList<>();
        for (String id : ids()) {
            stored(id).ifPresent(operations::add);
        }
        operations.sort(Comparator.comparing(OperationStore::begunMillis).reversed());
        return operations;
    }

    public Path directory() {
        return directory;
    }

    /** Returns the operation IDs without reading the journals. */
    public List<String> ids() throws IOException {
        List<String> ids = new ArrayList<>();
        for (Path file : disk.list(directory)) {
            String name = file.getFileName().toString();
            if (name.endsWith(JOURNAL)) {
                String id = name.substring(0, name.length() - JOURNAL.length());
                if (Operation.ID.matcher(id).matches()) {
                    ids.add(id);
                }
            }
        }
        return ids;
    }

    /** @return empty if the first line is incomplete, which means that the operation never began */
    private Optional<StoredOperation> stored(String id) throws IOException {
        Optional<Long> pid = OperationLock.holder(lock(id)).map(ProcessIdentity::pid);
        try {
            return JournalFile.read(disk, journal(id))
                    .map(operation -> new StoredOperation(id, Optional.of(operation), Optional.empty(), pid));
        } catch (JournalCorruptException e) {
            return Optional.of(new StoredOperation(id, Optional.empty(), Optional.of(e.getMessage()), pid));
        }
    }

    private static long begunMillis(StoredOperation stored) {
        return stored.operation().map(known -> known.begun().atMillis()).orElse(Long.MAX_VALUE);
    }

    /** Applies the retention policy, and removes files left by a process that was killed before its operation began. */
    private void prune(List<StoredOperation> stored) throws IOException {
        Set<String> known = stored.stream().map(StoredOperation::id).collect(Collectors.toSet());
        for (String id : ids()) {
            if (!known.contains(id) && OperationLock.holder(lock(id)).isEmpty()) {
                delete(id);
            }
        }
        int kept = 0;
        for (StoredOperation each : stored) {
            if (each.operation().isEmpty() || each.isUnfinished() || each.pid().isPresent()) {
                continue;
            }
            kept++;
            long age = clock.millis() - each.operation().get().lastMillis();
            if (kept > retention.count() || age > retention.age().toMillis()) {
                delete(each.id());
            }
        }
    }

    private void delete(String id) throws IOException {
        disk.delete(journal(id));
        if (disk.exists(lock(id))) {
            disk.delete(lock(id));
        }
        disk.syncDirectory(directory);
    }

    private Path journal(String id) {
        return directory.resolve(id + JOURNAL);
    }

    private Path lock(String id) {
        return directory.resolve(id + LOCK);
    }

    /**
     * An exclusive interprocess lock based on a kernel file lock, which is released when its process exits. The file
     * contains the holder's {@link ProcessIdentity}, which remains if the process is killed. The file is never deleted
     * while it may be locked, because two processes could then lock different files with the same name.
     */
    static final class OperationLock implements Closeable {
        private final FileChannel channel;

        private OperationLock(FileChannel channel) {
            this.channel = channel;
        }

        /**
         * @param description the locked resource's name for messages, such as {@code operation 9f2c}
         * @param onTakeover notified if the previous holder has died
         * @throws CtlException with {@link ExitCode#LOCKED} if a live process holds the lock
         */
        static OperationLock acquire(Path file, String description, Consumer<String> onTakeover) throws IOException {
            FileChannel channel = open(file);
            try {
                boolean acquired = tryLock(channel);
                Optional<ProcessIdentity> previousHolder = parse(content(channel));
                if (!acquired) {
                    throw new CtlException(
                            ExitCode.LOCKED,
                            description + " is being run by "
                                    + previousHolder
                                            .map(holder -> "process " + holder.pid())
                                            .orElse("another process"),
                            "raftkvctl op list");
                }
                if (previousHolder.isPresent()) {
                    onTakeover.accept(description + ": process "
                            + previousHolder.get().pid() + " is no longer running; taking over the operation");
                }
                write(channel, ProcessIdentity.ofThisProcess().format());
                return new OperationLock(channel);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        }

        /** Blocks until the lock is acquired. Use only for locks that are held briefly. */
        static OperationLock await(Path file) throws IOException {
            FileChannel channel = open(file);
            try {
                channel.lock();
                return new OperationLock(channel);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        }

        private static FileChannel open(Path file) throws IOException {
            return FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }

        private static boolean tryLock(FileChannel channel) throws IOException {
            try {
                return channel.tryLock() != null;
            } catch (OverlappingFileLockException heldByThisProcess) {
                return false;
            }
        }

        /**
         * Returns the current holder. Must not be called on a lock that this process holds, because opening and closing
         * the file would release the lock.
         */
        static Optional<ProcessIdentity> holder(Path file) throws IOException {
            try {
                Optional<ProcessIdentity> written = parse(Files.readString(file));
                return written.isPresent() && written.get().state().isPresent() ? written : Optional.empty();
            } catch (NoSuchFileException neverTaken) {
                return Optional.empty();
            }
        }

        private static Optional<ProcessIdentity> parse(String content) {
            try {
                return content.isBlank() ? Optional.empty() : Optional.of(ProcessIdentity.parse(content));
            } catch (IllegalArgumentException halfWritten) {
                return Optional.empty();
            }
        }

        private static String content(FileChannel channel) throws IOException {
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }

        private static void write(FileChannel channel, String content) throws IOException {
            channel.truncate(0);
            channel.write(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)), 0);
        }

        @Override
        public void close() throws IOException {
            try (channel) {
                channel.truncate(0);
            }
        }
    }
}
