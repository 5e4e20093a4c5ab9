package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import io.raftkv.ctl.service.repository.BackupMetricKind;
import io.raftkv.ctl.service.repository.BackupMetricsFile;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.IncomingBackup;
import io.raftkv.ctl.service.repository.LastBackupRun;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.schedule.InstalledScheduleFinder;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes a backup to a repository. The backup gets an ID and is added to the catalog after verification. */
final class RepositoryDestination implements BackupDestination {
    private final Repository repository;
    private final NamedRepository location;
    private final RepositoryIdentity owner;
    private final KeySource keySource;
    private final Optional<String> schedule;
    private final Output output;
    private Optional<BackupKey> key = Optional.empty();
    private Optional<CatalogEntry> createdEntry = Optional.empty();

    /**
     * Reads the encryption key, if one is configured. Fails if the key file is missing or accessible to other users.
     */
    interface KeySource {
        Optional<BackupKey> read() throws IOException;
    }

    /**
     * Creates a destination for a repository.
     *
     * @param owner the owner of the metrics file
     * @param keySource read after the run has started, so that a bad key file counts as a failed run
     * @param schedule the schedule that started this run, if any
     */
    RepositoryDestination(
            Repository repository,
            NamedRepository location,
            RepositoryIdentity owner,
            KeySource keySource,
            Optional<String> schedule,
            Output output) {
        this.repository = repository;
        this.location = location;
        this.owner = owner;
        this.keySource = keySource;
        this.schedule = schedule;
        this.output = output;
    }

    @Override
    public String description() {
        return "repository " + repository.location();
    }

    @Override
    public boolean replacesExisting() {
        return false;
    }

    @Override
    public void requireReady() throws IOException {
        key = keySource.read();
        encryptionKey();
        repository.directory().ifPresent(WritableDirectoryCheck::requireWritable);
    }

    private boolean isEncrypted() {
        return repository.marker().keyId() != null;
    }

    /**
     * Returns the repository's key, or empty if it is not encrypted.
     *
     * @throws BackupKeyException if the required key is not available
     */
    private Optional<BackupKey> encryptionKey() throws BackupKeyException {
        if (!isEncrypted() && location.isEncrypted()) {
            throw new BackupKeyException("the context file names a key for " + repository.location()
                    + ", but its archives are not encrypted: create an encrypted repository with raftkvctl"
                    + " repo init --encrypt, or remove key_file for " + location.name()
                    + " from the context file");
        }
        if (!isEncrypted()) {
            return Optional.empty();
        }
        String needed = repository.marker().keyId();
        if (key.isEmpty()) {
            throw new BackupKeyException(repository.location() + " is encrypted with key " + needed
                    + ", but no key was given; specify the key file with --key-file");
        }
        if (!key.get().id().equals(needed)) {
            throw new BackupKeyException(
                    repository.location() + " is encrypted with key " + needed + ", but the given key is " + key.get());
        }
        return key;
    }

    /** Records failures too, where possible, because monitoring checks the last run. */
    @Override
    public void recordOutcome(ExitCode code, Optional<String> problem) throws IOException {
        LastBackupRun run = new LastBackupRun(
                System.currentTimeMillis(),
                code.value(),
                createdEntry.map(CatalogEntry::id).orElse(null),
                problem.orElse(null));
        repository.record(run);
    }

    @Override
    public void writeMetrics(Path directory, String cluster, boolean incremental, ExitCode code, long elapsedMillis)
            throws IOException {
        BackupMetricKind requestedKind = incremental ? BackupMetricKind.INCREMENTAL : BackupMetricKind.FULL;
        BackupMetricsFile file = BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner);
        if (createdEntry.isPresent() && code == ExitCode.OK) {
            file.recordBackup(
                    requestedKind, repository.ofCluster(createdEntry.get().clusterId()), elapsedMillis);
        } else {
            file.recordFailure(requestedKind, code.value());
        }
    }

    @Override
    public void updateScheduleMetrics(Map<String, String> environment, String cluster) throws IOException {
        if (createdEntry.isEmpty()) {
            return;
        }
        for (InstalledScheduleFinder installed : InstalledScheduleFinder.ofThisMachine(environment)) {
            for (Path directory : installed.metricsDirectoriesOf(owner)) {
                BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner)
                        .recordManualBackup(
                                repository.ofCluster(createdEntry.get().clusterId()));
            }
        }
    }

    @Override
    public ParentBackupSelection parent(IncrementalRequest incrementalRequest) throws IOException {
        return ParentBackupSelection.of(
                repository.availableEntries(),
                incrementalRequest.clusterId(),
                incrementalRequest.epoch(),
                incrementalRequest.limit(),
                Instant.now());
    }

    /**
     * Selects the parent backup. The caller holds the lock, so the parent cannot be deleted before the new backup's
     * marker references it.
     */
    private Optional<CatalogEntry> selectParent(Optional<IncrementalRequest> continuing) throws IOException {
        if (continuing.isEmpty()) {
            return Optional.empty();
        }
        ParentBackupSelection choice = parent(continuing.get());
        if (choice.parent().isEmpty()) {
            reportFullFallback(choice.reason());
        }
        return choice.parent();
    }

    private void reportFullFallback(String reason) {
        output.info("Creating a full backup: " + reason);
    }

    private BackupFetcher withParent(Optional<CatalogEntry> parent, BackupFetcher origin) {
        return parent.isEmpty()
                ? origin
                : new IncrementalBackupFetcher(origin, parent.get().continuation(), this::reportFullFallback);
    }

    @Override
    public CommandReport create(
            BackupFetcher origin,
            Optional<IncrementalRequest> continuing,
            Supplier<String> node,
            StepProgressDisplay progress)
            throws IOException {
        Clock clock = Clock.systemUTC();
        try (RepositoryLock lock = repository.lockToAdd("backup create", schedule, output::warnUnlessQuiet)) {
            repository.renewMarker(output::warn);
            repository
                    .cleanUpAbandoned(lock)
                    .forEach(id -> output.warnUnlessQuiet(
                            id + " was left unfinished by a terminated process and has been removed"));
            Optional<CatalogEntry> parent = selectParent(continuing);
            try (IncomingBackup incoming =
                    repository.begin(lock, clock.instant(), isEncrypted(), parent.map(CatalogEntry::id))) {
                BackupResult result = new VerifyingBackupWriter(new LocalDisk(), clock, encryptionKey())
                        .run(withParent(parent, origin), incoming.file(), progress::step);
                CatalogEntry entry = incoming.publish(
                        result.verified(),
                        incoming.stored(
                                result.created().sizeBytes(),
                                result.created().sha256(),
                                encryptionKey().map(BackupKey::id)),
                        clock.instant());
                createdEntry = Optional.of(entry);
                return BackupResultFormatter.cataloged(entry, node.get(), repository.displayLocation(entry));
            }
        }
    }
}
