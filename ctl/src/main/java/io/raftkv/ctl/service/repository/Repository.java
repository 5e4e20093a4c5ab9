package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.Catalog;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CorruptCatalogException;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import io.raftkv.ctl.service.repository.monitoring.LastBackupRun;
import io.raftkv.ctl.service.repository.monitoring.LastDrills;
import io.raftkv.ctl.service.repository.monitoring.RecordedDrill;
import io.raftkv.ctl.service.repository.storage.ObjectRetention;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A backup repository: the archives in one storage location, and their catalog. */
public final class Repository {
    /** An alias for the newest backup's ID. */
    public static final String LATEST = "latest";

    static final String LAST_RUN = "last-run.json";
    static final String LAST_DRILLS = "last-drills.json";
    static final String SUFFIX = ".json";

    /**
     * The marker is rewritten at this age, so that lifecycle rules and cleanup scripts never delete it as an old file.
     */
    private static final Duration MARKER_AGE_MAX = Duration.ofDays(1);

    private final RepositoryStorage storage;
    private final RepositoryLockTiming times;
    private RepositoryMarker marker;

    private Repository(RepositoryStorage storage, RepositoryLockTiming times, RepositoryMarker marker) {
        this.storage = storage;
        this.times = times;
        this.marker = marker;
    }

    /**
     * Creates a repository in an empty or nonexistent directory.
     *
     * @param keyId the ID of the key that encrypts new archives
     * @param lockFor the object lock period for each backup, if any
     * @throws CtlException if the directory is not empty, or the storage does not support the requested locking
     */
    public static Repository init(
            RepositoryStorage storage, Optional<String> keyId, Optional<Duration> lockFor, Instant now)
            throws IOException {
        requireCreatable(storage, lockFor);
        RepositoryMarker marker = new RepositoryMarker(
                RepositoryMarker.FORMAT_VERSION,
                UUID.randomUUID().toString(),
                keyId.orElse(null),
                now.toEpochMilli(),
                lockFor.map(Duration::toMillis).orElse(null));
        Repository repository = new Repository(storage, RepositoryLockTiming.DEFAULT, marker);
        storage.put(RepositoryStorage.MARKER, marker.encode());
        if (lockFor.isPresent()) {
            repository.verifyObjectLockSupport();
        }
        new RepositorySpaceReserve(storage).reserve();
        return repository;
    }

    /** Checks what {@link #init} requires, and changes nothing. */
    public static void requireCreatable(RepositoryStorage storage, Optional<Duration> lockFor) throws IOException {
        List<StorageItem> items = storage.list("");
        if (items.stream().anyMatch(item -> item.name().equals(RepositoryStorage.MARKER))) {
            throw CtlException.refused(storage.location() + " is already a repository");
        }
        if (RepositoryMarker.containsBackups(items)) {
            throw RepositoryMarker.missingMarker(storage);
        }
        if (items.stream().anyMatch(item -> !item.name().equals("lost+found"))) {
            throw CtlException.refused(
                    storage.location() + " is not empty: it contains "
                            + items.get(0).name(),
                    "specify a separate directory; it need not exist yet");
        }
        if (lockFor.isPresent() && storage.retention().isEmpty()) {
            throw CtlException.usage(
                    storage.location() + " cannot lock backups: locking requires an S3 bucket",
                    "omit --lock-for, or specify s3://BUCKET/PREFIX");
        }
    }

    /** Tests object lock by locking the marker. Many stores do not support it, or only in some buckets. */
    private void verifyObjectLockSupport() throws IOException {
        try {
            lock(List.of(RepositoryStorage.MARKER));
        } catch (IOException | RuntimeException e) {
            storage.delete(RepositoryStorage.MARKER);
            throw e;
        }
    }

    /**
     * Opens a repository, recreating a missing marker file if backups exist. The key ID and lock period are inferred
     * from the newest backup.
     */
    public static Repository openOrRepair(RepositoryStorage storage, Consumer<String> repaired) throws IOException {
        List<StorageItem> items = storage.list("");
        if (existsIn(storage) || !RepositoryMarker.containsBackups(items)) {
            return open(storage);
        }
        BackupId newest = items.stream()
                .flatMap(item -> BackupId.ofArchive(item.name()).stream())
                .max(Comparator.naturalOrder())
                .orElseThrow();
        String archive = items.stream()
                .map(StorageItem::name)
                .filter(name -> BackupId.ofArchive(name).filter(newest::equals).isPresent())
                .findFirst()
                .orElseThrow();
        Optional<String> keyId = BackupVerifier.keyIdOf(storage.file(archive));
        Optional<Instant> until = storage.retention().isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(
                        storage.retention().get().until(List.of(archive)).get(archive));
        RepositoryMarker marker = new RepositoryMarker(
                RepositoryMarker.FORMAT_VERSION,
                UUID.randomUUID().toString(),
                keyId.orElse(null),
                newest.startedAt().toEpochMilli(),
                until.map(end -> Duration.between(newest.startedAt(), end).toMillis())
                        .orElse(null));
        storage.put(RepositoryStorage.MARKER, marker.encode());
        storage.release(archive);
        repaired.accept("the repository marker file in " + storage.location()
                + " was missing and has been recreated: "
                + keyId.map(id -> "encrypted with key " + id).orElse("not encrypted"));
        return open(storage);
    }

    public static boolean existsIn(RepositoryStorage storage) throws IOException {
        return storage.read(RepositoryStorage.MARKER).isPresent();
    }

    /**
     * Opens an existing repository.
     *
     * @throws CtlException if the storage contains no repository
     */
    public static Repository open(RepositoryStorage storage) throws IOException {
        return open(storage, RepositoryLockTiming.DEFAULT);
    }

    static Repository open(RepositoryStorage storage, RepositoryLockTiming times) throws IOException {
        return new Repository(storage, times, RepositoryMarker.read(storage));
    }

    public String location() {
        return storage.location();
    }

    public RepositoryMarker marker() {
        return marker;
    }

    RepositoryStorage storage() {
        return storage;
    }

    RepositoryLockTiming times() {
        return times;
    }

    public Catalog catalog() throws IOException {
        List<CatalogEntry> entries = new ArrayList<>();
        List<CatalogEntry> leaving = new ArrayList<>();
        List<CorruptCatalogException> damaged = new ArrayList<>();
        Map<String, byte[]> files =
                storage.readAll(RepositoryStorage.CATALOG, name -> entryId(name).isPresent());
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            try {
                CatalogEntry entry = decode(entryId(file.getKey()).orElseThrow(), file.getValue());
                (entry.isBeingDeleted() ? leaving : entries).add(entry);
            } catch (CorruptCatalogException e) {
                damaged.add(e);
            }
        }
        entries.sort(CatalogEntry.BY_CREATION_TIME);
        leaving.sort(CatalogEntry.BY_CREATION_TIME);
        return new Catalog(entries, leaving, damaged);
    }

    static CatalogEntry decode(BackupId id, byte[] bytes) throws CorruptCatalogException {
        String name = RepositoryStorage.CATALOG + "/" + id + SUFFIX;
        CatalogEntry entry = CatalogCodec.decode(name, bytes);
        if (!entry.id().equals(id.value())) {
            throw new CorruptCatalogException(name, "it is the entry for " + entry.id());
        }
        return entry;
    }

    static Optional<CatalogEntry> decodeIfIntact(BackupId id, Optional<byte[]> stored) {
        try {
            return stored.isEmpty() ? Optional.empty() : Optional.of(decode(id, stored.get()));
        } catch (CorruptCatalogException corrupt) {
            return Optional.empty();
        }
    }

    /** Reads one backup's catalog entry. Returns empty if it is missing or corrupt. */
    Optional<CatalogEntry> intactEntry(BackupId id) throws IOException {
        return decodeIfIntact(id, storage.read(RepositoryStorage.CATALOG + "/" + id + SUFFIX));
    }

    CatalogMirror mirror() {
        return new CatalogMirror(storage);
    }

    /** Parses the ID from a catalog entry's file name. Returns empty for other files. */
    static Optional<BackupId> entryId(String fileName) {
        return Optional.of(fileName)
                .filter(name -> name.endsWith(SUFFIX))
                .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                .filter(BackupId::isId)
                .map(BackupId::new);
    }

    /**
     * Returns the entries whose archives exist with the recorded size. Other backups can be neither restored nor used
     * as parents.
     */
    public List<CatalogEntry> availableEntries() throws IOException {
        return available(catalog());
    }

    /** Lists the archives after the catalog was read, because a concurrent backup publishes its archive first. */
    List<CatalogEntry> available(Catalog catalog) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        storage.list("").forEach(item -> sizes.put(item.name(), item.sizeBytes()));
        return catalog.entries().stream()
                .filter(entry -> Long.valueOf(entry.sizeBytes()).equals(sizes.get(entry.archive())))
                .toList();
    }

    /** Returns whether a backup is still in the catalog and verified. Reads only that backup's entry. */
    public boolean isStillVerified(CatalogEntry entry) throws IOException {
        return intactEntry(entry.backupId())
                .filter(current ->
                        current.sha256().equals(entry.sha256()) && current.isVerified() && !current.isBeingDeleted())
                .isPresent();
    }

    /** Returns the entries whose whole chain is verified, oldest first. */
    public List<CatalogEntry> verifiedEntries() throws IOException {
        return verifiedAmong(availableEntries());
    }

    /** Selects the verified backups from one result of {@link #availableEntries}. */
    public static List<CatalogEntry> verifiedAmong(List<CatalogEntry> availableEntries) {
        BackupChainResolver chains = BackupChainResolver.of(availableEntries);
        return availableEntries.stream()
                .filter(entry -> chains.chain(entry.id())
                        .filter(chain -> chain.firstUnverified().isEmpty())
                        .isPresent())
                .toList();
    }

    /** Returns the reason why each unrestorable backup cannot be restored, by ID. */
    public Map<String, String> problems() throws IOException {
        Catalog catalog = catalog();
        BackupChainResolver chains = BackupChainResolver.of(available(catalog));
        Map<String, String> problems = new TreeMap<>();
        for (CatalogEntry entry : catalog.entries()) {
            if (chains.chain(entry.id()).isEmpty()) {
                problems.put(entry.id(), chains.problem(entry.id()).orElse("its archive is missing or was changed"));
            }
        }
        return problems;
    }

    /** Returns one cluster's entries, oldest first. */
    public List<CatalogEntry> ofCluster(String clusterId) throws IOException {
        return catalog().entries().stream()
                .filter(entry -> entry.clusterId().equals(clusterId))
                .toList();
    }

    /**
     * Looks up a backup.
     *
     * @param id a backup ID, an ID prefix or an archive name; {@link BackupSelector} resolves {@link #LATEST}
     * @throws CtlException if no backup matches or the prefix is ambiguous
     */
    public CatalogEntry require(String id) throws IOException {
        Catalog catalog = catalog();

        String prefix = BackupId.ofArchive(id).map(BackupId::value).orElse(id);
        List<CatalogEntry> matches = Stream.concat(catalog.entries().stream(), catalog.leaving().stream())
                .filter(entry -> entry.id().startsWith(prefix))
                .toList();
        Optional<CatalogEntry> exactMatch =
                matches.stream().filter(entry -> entry.id().equals(prefix)).findFirst();
        if (exactMatch.isEmpty() && matches.size() != 1) {
            String list = command("raftkvctl backup list --repo %s", location());
            throw matches.isEmpty()
                    ? CtlException.notFound(location() + " has no backup " + id, list)
                    : CtlException.usage(
                            matches.size() + " backup IDs begin with " + id + ", such as "
                                    + matches.get(0).id() + " and "
                                    + matches.get(1).id(),
                            list);
        }
        return exactMatch.orElseGet(() -> matches.get(0));
    }

    /** Returns the local directory, or empty for a remote repository. */
    public Optional<Path> directory() {
        return storage.directory();
    }

    /** Returns the archive's location for display. */
    public String displayLocation(CatalogEntry entry) {
        return storage.displayLocation(entry.archive());
    }

    /** Returns the archive as a local file, which is valid until {@link #release} or process exit. */
    public Path file(CatalogEntry entry) throws IOException {
        return storage.file(entry.archive());
    }

    /**
     * Returns a chain's archives as local files, oldest first. The newest are downloaded first, because continuous
     * backup may merge and delete them while a large full backup is being downloaded.
     */
    public List<Path> files(BackupChain chain) throws IOException {
        Deque<Path> files = new ArrayDeque<>();
        for (int at = chain.archives().size() - 1; at >= 0; at--) {
            files.addFirst(file(chain.archives().get(at)));
        }
        return List.copyOf(files);
    }

    /** Returns the path that {@link #file} would return, without downloading the archive. */
    public Path localPath(CatalogEntry entry) throws IOException {
        return storage.localPath(entry.archive());
    }

    /** Releases the archive's local file once it is no longer needed. */
    public void release(CatalogEntry entry) throws IOException {
        storage.release(entry.archive());
    }

    /**
     * Acquires a shared lock for adding backups. Does not use the reserved space, because a backup would not fit on a
     * full disk anyway.
     *
     * @param schedule the schedule that started this run, if any
     * @throws CtlException {@link ExitCode#LOCKED} if another process holds an exclusive lock, or the schedule's
     *     previous run is still active
     */
    public RepositoryLock lockToAdd(String operation, Optional<String> schedule, Consumer<String> onTakeover)
            throws IOException {
        RepositoryLockHolder holder = RepositoryLockHolder.ofThisProcess(operation, false, Instant.now());
        return RepositoryLock.acquire(
                storage, times, schedule.map(holder::ofSchedule).orElse(holder), onTakeover);
    }

    /**
     * Rewrites the marker before a backup is added, if the marker is old or its lock period was shortened. Anyone with
     * write access can replace the marker, but cannot delete its locked earlier version.
     */
    public void renewMarker(Consumer<String> repaired) throws IOException {
        Optional<ObjectRetention> retention = storage.retention();
        for (byte[] bytes :
                retention.isEmpty() ? List.<byte[]>of() : retention.get().previousVersions(RepositoryStorage.MARKER)) {
            RepositoryMarker kept;
            try {
                kept = RepositoryMarker.decode(storage, bytes);
            } catch (CtlException noMarker) {
                continue;
            }
            if (kept.lockFor().orElse(Duration.ZERO).compareTo(marker.lockFor().orElse(Duration.ZERO)) > 0) {
                storage.put(RepositoryStorage.MARKER, bytes);
                marker = kept;
                repaired.accept(RepositoryStorage.MARKER + " in " + location()
                        + " was modified to shorten the backup lock period; the original has been restored. Check"
                        + " who has access to the credentials");
            }
        }
        Instant old = Instant.now().minus(MARKER_AGE_MAX);
        if (storage.list("").stream()
                .anyMatch(item -> item.name().equals(RepositoryStorage.MARKER)
                        && item.modified().isBefore(old))) {
            storage.put(
                    RepositoryStorage.MARKER,
                    storage.read(RepositoryStorage.MARKER).orElseGet(marker::encode));
        }
    }

    /**
     * Acquires a shared lock for reading, even on a full disk.
     *
     * @throws CtlException {@link ExitCode#LOCKED} if another process holds an exclusive lock
     */
    public RepositoryLock lockShared(String operation, Consumer<String> onTakeover) throws IOException {
        return lockOnFullDisk(operation, false, onTakeover);
    }

    /**
     * Acquires an exclusive lock for deletion or repair, even on a full disk.
     *
     * @throws CtlException {@link ExitCode#LOCKED} if another process holds any lock
     */
    public RepositoryLock lockExclusive(String operation, Consumer<String> onTakeover) throws IOException {
        return lockOnFullDisk(operation, true, onTakeover);
    }

    private RepositoryLock lockOnFullDisk(String operation, boolean exclusive, Consumer<String> onTakeover)
            throws IOException {
        try {
            return lock(operation, exclusive, onTakeover);
        } catch (IOException e) {
            RepositorySpaceReserve spare = new RepositorySpaceReserve(storage);
            boolean full = !(e instanceof RemoteStorageException localPath) || localPath.exitCode() == ExitCode.NO_ROOM;
            if (!full || !spare.release()) {
                throw e;
            }
            try {
                RepositoryLock lock = lock(operation, exclusive, onTakeover);
                lock.onRelease(spare::reserve);
                return lock;
            } catch (IOException | RuntimeException retryFailure) {
                spare.reserve();
                throw retryFailure;
            }
        }
    }

    private RepositoryLock lock(String operation, boolean exclusive, Consumer<String> onTakeover) throws IOException {
        return RepositoryLock.acquire(
                storage, times, RepositoryLockHolder.ofThisProcess(operation, exclusive, Instant.now()), onTakeover);
    }

    /** Returns all current locks, evaluated by the local clock. */
    public List<RepositoryLockFile> holders() throws IOException {
        return RepositoryLock.holders(storage, times, Instant.now());
    }

    /** Removes a lock regardless of its holder. Returns false if it was already gone. */
    public boolean removeLock(RepositoryLockFile repositoryLockFile) throws IOException {
        return storage.revoke(repositoryLockFile.name());
    }

    /** Returns the object lock period, or empty if backups are not locked, as in a copy of the repository on a disk. */
    public Optional<Duration> lockFor() {
        return storage.retention().flatMap(retention -> marker.lockFor());
    }

    /**
     * Applies object lock to every file needed to restore the backup, for a full lock period from now. Locks no archive
     * if the backup does not exist or the repository does not use object lock.
     */
    void applyObjectLock(String id) throws IOException {
        if (lockFor().isPresent()) {
            applyObjectLock(BackupChainResolver.of(availableEntries())
                    .chain(id)
                    .map(BackupChain::archives)
                    .orElse(List.of()));
        }
    }

    void applyObjectLock(List<CatalogEntry> chain) throws IOException {
        if (lockFor().isEmpty()) {
            return;
        }
        List<String> needed = new ArrayList<>(List.of(RepositoryStorage.MARKER));
        for (CatalogEntry entry : chain) {
            needed.add(entry.archive());
            needed.add(RepositoryStorage.CATALOG + "/" + entry.id() + SUFFIX);
        }
        lock(needed);
    }

    private void lock(List<String> files) throws IOException {
        storage.retention()
                .orElseThrow()
                .extend(files, Instant.now().plus(lockFor().orElseThrow()));
    }

    /** Returns the object lock expiry of the given backups by ID, omitting backups that can be deleted. */
    public Map<String, Instant> lockedUntil(Collection<CatalogEntry> entries) throws IOException {
        Map<String, Instant> locked = new TreeMap<>();
        if (lockFor().isPresent()) {
            Instant now = Instant.now();
            Map<String, Instant> until = storage.retention()
                    .orElseThrow()
                    .until(entries.stream().map(CatalogEntry::archive).toList());
            for (CatalogEntry entry : entries) {
                Optional.ofNullable(until.get(entry.archive()))
                        .filter(now::isBefore)
                        .ifPresent(end -> locked.put(entry.id(), end));
            }
        }
        return locked;
    }

    /** Reserves an ID and a staging path for a new backup. */
    public IncomingBackup begin(RepositoryLock lock, Instant startedAt, boolean encrypted, Optional<String> parent)
            throws IOException {
        return IncomingBackup.begin(this, lock, startedAt, encrypted, parent);
    }

    /** Starts copying a backup from another repository. */
    public IncomingBackup beginCopy(RepositoryLock lock, CatalogEntry original) throws IOException {
        return IncomingBackup.copyOf(this, lock, original, original.keyId() != null);
    }

    /** Starts a copy that the caller encrypts with this repository's key. */
    public IncomingBackup beginEncryptedCopy(RepositoryLock lock, CatalogEntry original) throws IOException {
        return IncomingBackup.copyOf(this, lock, original, true);
    }

    /** Sets the key that new archives must be encrypted with. Existing archives keep their key. */
    void changeKey(RepositoryLock lock, String keyId) throws IOException {
        RepositoryMarker changed = new RepositoryMarker(
                marker.formatVersion(), marker.repositoryId(), keyId, marker.createdMillis(), marker.lockForMillis());
        lock.requireHeld();
        storage.put(RepositoryStorage.MARKER, changed.encode());
        marker = changed;
        if (lockFor().isPresent()) {
            lock(List.of(RepositoryStorage.MARKER));
        }
    }

    /** Removes the leftovers of dead backup writers. */
    public List<BackupId> cleanUpAbandoned(RepositoryLock lock) throws IOException {
        return IncomingBackup.cleanUpAbandoned(this, lock);
    }

    /** Records a verification or drill result in the backup's current catalog entry. */
    public CatalogEntry record(RepositoryLock lock, String id, BackupCheckResult backupCheckResult) throws IOException {
        lock.requireHeld();
        CatalogEntry entry = require(id);
        boolean drill = backupCheckResult.proof() == VerificationLevel.RESTORED;
        if (drill) {
            recordDrill(entry, backupCheckResult);
        }
        CatalogEntry changed = drill ? entry.withDrill(backupCheckResult) : entry.withVerification(backupCheckResult);
        put(changed);
        return changed;
    }

    /** Records the cluster's latest drill. The drilled backup need not exist anymore. */
    public void recordDrill(CatalogEntry entry, BackupCheckResult result) throws IOException {
        storage.put(
                LAST_DRILLS,
                lastDrills()
                        .with(entry.clusterId(), new RecordedDrill(entry.id(), result))
                        .encode());
    }

    void put(CatalogEntry entry) throws IOException {
        if (entry.isBeingDeleted()) {
            mirror().delete(entry.id());
        } else {
            mirror().put(entry);
        }
        storage.put(RepositoryStorage.CATALOG + "/" + entry.id() + SUFFIX, CatalogCodec.encode(entry));
    }

    /**
     * Deletes a backup. The entry is marked first, so that the remains are recognized as an unfinished deletion after a
     * crash.
     */
    void delete(RepositoryLock lock, CatalogEntry entry, Instant now) throws IOException {
        lock.requireHeld();
        if (!entry.isBeingDeleted()) {
            put(entry.deletingSince(now.toEpochMilli()));
        }
        lock.requireHeld();
        storage.delete(entry.archive());
        storage.delete(RepositoryStorage.CATALOG + "/" + entry.id() + SUFFIX);
    }

    /** Returns the result of the last backup run. */
    public Optional<LastBackupRun> lastRun() throws IOException {
        Optional<byte[]> bytes = storage.read(LAST_RUN);
        return bytes.isEmpty() ? Optional.empty() : LastBackupRun.decode(bytes.get());
    }

    /** Returns the last drills, including drills of deleted backups. */
    public LastDrills lastDrills() throws IOException {
        LastDrills drills = storage.read(LAST_DRILLS).map(LastDrills::decode).orElse(LastDrills.NONE);
        for (CatalogEntry entry : catalog().entries()) {
            if (entry.drill() != null) {
                drills = drills.with(entry.clusterId(), new RecordedDrill(entry.id(), entry.drill()));
            }
        }
        return drills;
    }

    public void record(LastBackupRun run) throws IOException {
        storage.put(LAST_RUN, run.encode());
    }
}
