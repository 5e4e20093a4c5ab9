package io.raftkv.ctl.service.repository;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Archives in one place, and what is known of them. */
public final class Repository {
    /** In place of an id: the newest backup. */
    public static final String LATEST = "latest";

    static final String CATALOG = "catalogue";
    static final String LAST_RUN = "last-run.json";
    static final String LAST_DRILLS = "last-drills.json";
    static final String SUFFIX = ".json";

    /** Rules and scripts that delete old files must never find the marker old. */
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
     * Makes a repository of an empty directory, or of one that does not exist.
     *
     * @param keyId of the key for new archives
     * @param lockFor how long each backup is kept from everybody, if it is
     * @throws CtlException when something is in it, or when nothing can be locked there
     */
    public static Repository init(
            RepositoryStorage storage, Optional<String> keyId, Optional<Duration> lockFor, Instant now)
            throws IOException {
        List<StorageItem> items = storage.list("");
        if (items.stream().anyMatch(item -> item.name().equals(RepositoryMarker.FILE_NAME))) {
            throw new CtlException(ExitCode.REFUSED, storage.location() + " is already a repository");
        }
        if (containsBackups(items)) {
            throw missingMarker(storage);
        }
        if (items.stream().anyMatch(item -> !item.name().equals("lost+found"))) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    storage.location() + " is not empty: it contains "
                            + items.get(0).name(),
                    "specify a separate directory; it need not exist yet");
        }
        if (lockFor.isPresent() && storage.retention().isEmpty()) {
            throw new CtlException(
                    ExitCode.USAGE,
                    storage.location() + " cannot lock backups: locking requires an S3 bucket",
                    "omit --lock-for, or specify s3://BUCKET/PREFIX");
        }
        RepositoryMarker marker = new RepositoryMarker(
                RepositoryMarker.FORMAT_VERSION,
                UUID.randomUUID().toString(),
                keyId.orElse(null),
                now.toEpochMilli(),
                lockFor.map(Duration::toMillis).orElse(null));
        Repository repository = new Repository(storage, RepositoryLockTiming.DEFAULT, marker);
        storage.put(RepositoryMarker.FILE_NAME, marker.encode());
        if (lockFor.isPresent()) {
            repository.verifyObjectLockSupport();
        }
        new RepositorySpaceReserve(storage).reserve();
        return repository;
    }

    /** By locking the first file: many stores know nothing of locks, or only in some buckets. */
    private void verifyObjectLockSupport() throws IOException {
        try {
            lock(List.of(RepositoryMarker.FILE_NAME));
        } catch (IOException | RuntimeException e) {
            storage.delete(RepositoryMarker.FILE_NAME);
            throw e;
        }
    }

    static boolean containsBackups(List<StorageItem> items) {
        return items.stream().anyMatch(item -> BackupId.ofArchive(item.name()).isPresent());
    }

    static CtlException missingMarker(RepositoryStorage storage) {
        return new CtlException(
                ExitCode.NOT_FOUND,
                storage.location() + " has backups, but its repository marker file is missing: "
                        + RepositoryMarker.FILE_NAME,
                "raftkvctl repo check --rebuild --repo " + storage.location() + " recreates the file");
    }

    /**
     * Opens a repository, and writes its own file again if that is gone and there are backups: they show with which key,
     * and for how long they are locked.
     */
    public static Repository openOrRepair(RepositoryStorage storage, Consumer<String> repaired) throws IOException {
        List<StorageItem> items = storage.list("");
        if (existsIn(storage) || !containsBackups(items)) {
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
        storage.put(RepositoryMarker.FILE_NAME, marker.encode());
        storage.release(archive);
        repaired.accept("the repository marker file in " + storage.location()
                + " was missing and has been recreated: "
                + keyId.map(id -> "encrypted with key " + id).orElse("not encrypted"));
        return open(storage);
    }

    public static boolean existsIn(RepositoryStorage storage) throws IOException {
        return storage.read(RepositoryMarker.FILE_NAME).isPresent();
    }

    /** @throws CtlException when there is none */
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
                storage.readAll(CATALOG, name -> entryId(name).isPresent());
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
        String name = CATALOG + "/" + id + SUFFIX;
        CatalogEntry entry = CatalogCodec.decode(name, bytes);
        if (!entry.id().equals(id.value())) {
            throw new CorruptCatalogException(name, "it is the entry for " + entry.id());
        }
        return entry;
    }

    /** The id in the name of a catalogue entry; empty for a file that is none. */
    static Optional<BackupId> entryId(String fileName) {
        return Optional.of(fileName)
                .filter(name -> name.endsWith(SUFFIX))
                .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                .filter(BackupId::isId)
                .map(BackupId::new);
    }

    /**
     * Of the catalogue, those whose archive lies there as large as it was: others can be neither restored nor
     * continued.
     */
    public List<CatalogEntry> availableEntries() throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        storage.list("").forEach(item -> sizes.put(item.name(), item.sizeBytes()));
        return catalog().entries().stream()
                .filter(entry -> Long.valueOf(entry.sizeBytes()).equals(sizes.get(entry.archive())))
                .toList();
    }

    /** Those that were read back, with all that they continue; oldest first. */
    public List<CatalogEntry> verifiedEntries() throws IOException {
        List<CatalogEntry> availableEntries = availableEntries();
        BackupChains chains = BackupChains.of(availableEntries);
        return availableEntries.stream()
                .filter(entry -> chains.chain(entry.id())
                        .filter(chain -> chain.firstUnverified().isEmpty())
                        .isPresent())
                .toList();
    }

    /** Why a backup cannot be restored, by its id; without those that can. */
    public Map<String, String> problems() throws IOException {
        BackupChains chains = BackupChains.of(availableEntries());
        Map<String, String> problems = new TreeMap<>();
        for (CatalogEntry entry : catalog().entries()) {
            if (chains.chain(entry.id()).isEmpty()) {
                problems.put(entry.id(), chains.problem(entry.id()).orElse("its archive is missing or was changed"));
            }
        }
        return problems;
    }

    /** What the catalogue has of one cluster, oldest first. */
    public List<CatalogEntry> ofCluster(String clusterId) throws IOException {
        return catalog().entries().stream()
                .filter(entry -> entry.clusterId().equals(clusterId))
                .toList();
    }

    /**
     * @param id of a backup, the beginning of one, the name of its archive, or {@link #LATEST}
     * @throws CtlException when there is none, or more than one that begins like this
     */
    public CatalogEntry require(String id) throws IOException {
        Catalog catalog = catalog();
        if (id.equals(LATEST)) {
            return catalog.latest()
                    .orElseThrow(() -> new CtlException(ExitCode.NOT_FOUND, location() + " has no backups"));
        }
        String prefix = BackupId.ofArchive(id).map(BackupId::value).orElse(id);
        List<CatalogEntry> matches = Stream.concat(catalog.entries().stream(), catalog.leaving().stream())
                .filter(entry -> entry.id().startsWith(prefix))
                .toList();
        Optional<CatalogEntry> exactMatch =
                matches.stream().filter(entry -> entry.id().equals(prefix)).findFirst();
        if (exactMatch.isEmpty() && matches.size() != 1) {
            String list = "raftkvctl backup list --repo " + location();
            throw matches.isEmpty()
                    ? new CtlException(ExitCode.NOT_FOUND, location() + " has no backup " + id, list)
                    : new CtlException(
                            ExitCode.USAGE,
                            matches.size() + " backup IDs begin with " + id + ", such as "
                                    + matches.get(0).id() + " and "
                                    + matches.get(1).id(),
                            list);
        }
        return exactMatch.orElseGet(() -> matches.get(0));
    }

    /** The newest backup of one cluster. */
    public CatalogEntry requireLatest(String clusterId) throws IOException {
        return CatalogEntry.newest(ofCluster(clusterId))
                .orElseThrow(() ->
                        new CtlException(ExitCode.NOT_FOUND, location() + " has no backup of cluster " + clusterId));
    }

    /** Of this machine; empty for a remote repository. */
    public Optional<Path> directory() {
        return storage.directory();
    }

    /** For people: where the archive is. */
    public String displayLocation(CatalogEntry entry) {
        return storage.displayLocation(entry.archive());
    }

    /** The archive as a file on this machine, which is there until {@link #release}, or as long as this process. */
    public Path file(CatalogEntry entry) throws IOException {
        return storage.file(entry.archive());
    }

    /** Where {@link #file} has it, without bringing it here. */
    public Path localPath(CatalogEntry entry) throws IOException {
        return storage.localPath(entry.archive());
    }

    /** Its file is not read any more. */
    public void release(CatalogEntry entry) throws IOException {
        storage.release(entry.archive());
    }

    /**
     * To add to it; on a full disk there is no point in that.
     *
     * @param schedule that this is a run of, if it is one
     * @throws CtlException {@link ExitCode#LOCKED} while somebody works on it alone, or the schedule's last run still
     *     does
     */
    public RepositoryLock lockToAdd(String operation, Optional<String> schedule, Consumer<String> onTakeover)
            throws IOException {
        RepositoryLockHolder holder = RepositoryLockHolder.ofThisProcess(operation, false, Instant.now());
        return RepositoryLock.acquire(
                storage, times, schedule.map(holder::ofSchedule).orElse(holder), onTakeover);
    }

    /**
     * Before a backup is added: writes the marker again if it is old, or was made to lock less. Whoever can write can
     * replace it, but cannot remove the locked version behind it.
     */
    public void renewMarker(Consumer<String> repaired) throws IOException {
        Optional<ObjectRetention> retention = storage.retention();
        for (byte[] bytes : retention.isEmpty()
                ? List.<byte[]>of()
                : retention.get().previousVersions(RepositoryMarker.FILE_NAME)) {
            RepositoryMarker kept;
            try {
                kept = RepositoryMarker.decode(storage, bytes);
            } catch (CtlException noMarker) {
                continue;
            }
            if (kept.lockFor().orElse(Duration.ZERO).compareTo(marker.lockFor().orElse(Duration.ZERO)) > 0) {
                storage.put(RepositoryMarker.FILE_NAME, bytes);
                marker = kept;
                repaired.accept(RepositoryMarker.FILE_NAME + " in " + location()
                        + " was modified to shorten the backup lock period; the original has been restored. Check"
                        + " who has access to the credentials");
            }
        }
        Instant old = Instant.now().minus(MARKER_AGE_MAX);
        if (storage.list("").stream()
                .anyMatch(item -> item.name().equals(RepositoryMarker.FILE_NAME)
                        && item.modified().isBefore(old))) {
            storage.put(
                    RepositoryMarker.FILE_NAME,
                    storage.read(RepositoryMarker.FILE_NAME).orElseGet(marker::encode));
        }
    }

    /**
     * To read what is in it, also on a full disk.
     *
     * @throws CtlException {@link ExitCode#LOCKED} while somebody works on it alone
     */
    public RepositoryLock lockShared(String operation, Consumer<String> onTakeover) throws IOException {
        return lockOnFullDisk(operation, false, onTakeover);
    }

    /**
     * To delete from it or to repair it, also on a full disk.
     *
     * @throws CtlException {@link ExitCode#LOCKED} while somebody works on it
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

    /** Everybody who has a lock now, judged by the clock of this machine. */
    public List<RepositoryLockFile> holders() throws IOException {
        return RepositoryLock.holders(storage, times, Instant.now());
    }

    /** Removes a lock whoever has it, and finds out when it is gone already. */
    public boolean removeLock(RepositoryLockFile repositoryLockFile) throws IOException {
        return storage.revoke(repositoryLockFile.name());
    }

    /** How long nobody can delete a backup; empty if they are not locked, as in a copy of the repository on a disk. */
    public Optional<Duration> lockFor() {
        return storage.retention().flatMap(retention -> marker.lockFor());
    }

    /**
     * Locks all that a restore of this backup needs, from now on for as long as each backup of this repository is. Does
     * nothing if it has no such backup, or no locks.
     */
    void applyObjectLock(String id) throws IOException {
        if (lockFor().isEmpty()) {
            return;
        }
        List<String> needed = new ArrayList<>(List.of(RepositoryMarker.FILE_NAME));
        BackupChains.of(availableEntries())
                .chain(id)
                .ifPresent(chain -> chain.archives().forEach(entry -> {
                    needed.add(entry.archive());
                    needed.add(CATALOG + "/" + entry.id() + SUFFIX);
                }));
        lock(needed);
    }

    private void lock(List<String> files) throws IOException {
        storage.retention()
                .orElseThrow()
                .extend(files, Instant.now().plus(lockFor().orElseThrow()));
    }

    /** Until when nobody can delete the archives of these backups, by id; without those that can be deleted. */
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

    /** Claims an id, and a place to write the archive to. */
    public IncomingBackup begin(RepositoryLock lock, Instant startedAt, boolean encrypted, Optional<String> parent)
            throws IOException {
        return IncomingBackup.begin(this, lock, startedAt, encrypted, parent);
    }

    /** Begins the copy of a backup that another repository has. */
    public IncomingBackup beginCopy(RepositoryLock lock, CatalogEntry original) throws IOException {
        return IncomingBackup.copyOf(this, lock, original);
    }

    /** Clears away what makers left behind that are gone. */
    public List<BackupId> cleanUpAbandoned(RepositoryLock lock) throws IOException {
        return IncomingBackup.cleanUpAbandoned(this, lock);
    }

    /** Writes what was found out about an archive into its entry, as it stands now. */
    public CatalogEntry record(RepositoryLock lock, String id, BackupCheckResult backupCheckResult) throws IOException {
        lock.requireHeld();
        CatalogEntry entry = require(id);
        boolean drill = backupCheckResult.proof() == VerificationLevel.RESTORED;
        if (drill) {
            storage.put(
                    LAST_DRILLS,
                    lastDrills()
                            .with(entry.clusterId(), new RecordedDrill(id, backupCheckResult))
                            .encode());
        }
        CatalogEntry changed = drill ? entry.withDrill(backupCheckResult) : entry.withVerification(backupCheckResult);
        put(changed);
        return changed;
    }

    void put(CatalogEntry entry) throws IOException {
        storage.put(CATALOG + "/" + entry.id() + SUFFIX, CatalogCodec.encode(entry));
    }

    /**
     * Deletes a backup. Its entry says so first: after a crash anybody knows that what is left of it was meant to go.
     */
    void delete(RepositoryLock lock, CatalogEntry entry, Instant now) throws IOException {
        lock.requireHeld();
        if (!entry.isBeingDeleted()) {
            put(entry.deletingSince(now.toEpochMilli()));
        }
        lock.requireHeld();
        storage.delete(entry.archive());
        storage.delete(CATALOG + "/" + entry.id() + SUFFIX);
    }

    /** How the last run that made a backup here ended. */
    public Optional<LastBackupRun> lastRun() throws IOException {
        Optional<byte[]> bytes = storage.read(LAST_RUN);
        return bytes.isEmpty() ? Optional.empty() : LastBackupRun.decode(bytes.get());
    }

    /** Also of backups that are gone. */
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
