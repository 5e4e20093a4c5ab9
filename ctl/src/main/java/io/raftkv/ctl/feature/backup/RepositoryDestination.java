package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKeyException;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.StepProgress;
import io.raftkv.ctl.service.backup.BackupDirectories;
import io.raftkv.ctl.service.repository.BackupMetricKind;
import io.raftkv.ctl.service.repository.BackupMetricsFile;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.IncomingBackup;
import io.raftkv.ctl.service.repository.LastBackupRun;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryIdentity;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.schedule.InstalledSchedules;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A repository: the backup gets an id, and an entry in the catalogue once it was read back. */
final class RepositoryDestination implements BackupDestination {
    private final Repository repository;
    private final NamedRepository location;
    private final RepositoryIdentity owner;
    private final KeySource source;
    private final Optional<String> schedule;
    private final Output output;
    private Optional<BackupKey> key = Optional.empty();
    private Optional<CatalogEntry> made = Optional.empty();

    /** The key, as far as one is configured; its file may be gone, or open to others. */
    interface KeySource {
        Optional<BackupKey> read() throws IOException;
    }

    /**
     * @param owner of its metrics
     * @param source is asked once the run has begun, so that a bad key file counts as a run that failed
     * @param schedule that this is a run of, if it is one
     */
    RepositoryDestination(
            Repository repository,
            NamedRepository location,
            RepositoryIdentity owner,
            KeySource source,
            Optional<String> schedule,
            Output output) {
        this.repository = repository;
        this.location = location;
        this.owner = owner;
        this.source = source;
        this.schedule = schedule;
        this.output = output;
    }

    @Override
    public String words() {
        return "repository " + repository.location();
    }

    @Override
    public boolean replaces() {
        return false;
    }

    @Override
    public void requireReady() throws IOException {
        key = source.read();
        keyInUse();
        repository.directory().ifPresent(BackupDirectories::requireWritable);
    }

    private boolean isEncrypted() {
        return repository.marker().keyId() != null;
    }

    /** @throws BackupKeyException if it needs one that is not at hand */
    private Optional<BackupKey> keyInUse() throws BackupKeyException {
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

    /** Also a failure is recorded, where that is possible at all: what monitoring asks for is the last run. */
    @Override
    public void ended(ExitCode code, Optional<String> problem) throws IOException {
        LastBackupRun run = new LastBackupRun(
                System.currentTimeMillis(),
                code.value(),
                made.map(CatalogEntry::id).orElse(null),
                problem.orElse(null));
        repository.record(run);
    }

    @Override
    public void measure(Path directory, String cluster, boolean incremental, ExitCode code, long tookMillis)
            throws IOException {
        BackupMetricKind asked = incremental ? BackupMetricKind.INCREMENTAL : BackupMetricKind.FULL;
        BackupMetricsFile file = BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner);
        if (made.isPresent() && code == ExitCode.OK) {
            file.succeeded(asked, repository.ofCluster(made.get().clusterId()), tookMillis);
        } else {
            file.failed(asked, code.value());
        }
    }

    @Override
    public void tellSchedules(Map<String, String> environment, String cluster) throws IOException {
        if (made.isEmpty()) {
            return;
        }
        for (InstalledSchedules installed : InstalledSchedules.ofThisMachine(environment)) {
            for (Path directory : installed.metricsOf(owner)) {
                BackupMetricsFile.ofBackups(new LocalDisk(), directory, cluster, owner)
                        .madeByHand(repository.ofCluster(made.get().clusterId()));
            }
        }
    }

    @Override
    public ParentBackupSelection parent(IncrementalRequest continuing) throws IOException {
        return ParentBackupSelection.of(
                repository.present(), continuing.clusterId(), continuing.epoch(), continuing.limit(), Instant.now());
    }

    /** Chosen under the lock, so that it stays until the mark of the new backup names it. */
    private Optional<CatalogEntry> chosen(Optional<IncrementalRequest> continuing) throws IOException {
        if (continuing.isEmpty()) {
            return Optional.empty();
        }
        ParentBackupSelection choice = parent(continuing.get());
        if (choice.parent().isEmpty()) {
            fullInstead(choice.reason());
        }
        return choice.parent();
    }

    private void fullInstead(String reason) {
        output.say("Creating a full backup: " + reason);
    }

    private BackupOrigin after(Optional<CatalogEntry> parent, BackupOrigin origin) {
        return parent.isEmpty()
                ? origin
                : new IncrementalBackupOrigin(origin, parent.get().continuation(), this::fullInstead);
    }

    @Override
    public CommandReport make(
            BackupOrigin origin, Optional<IncrementalRequest> continuing, Supplier<String> node, StepProgress progress)
            throws IOException {
        Clock clock = Clock.systemUTC();
        try (RepositoryLock lock = repository.lockToAdd("backup create", schedule, output::remark)) {
            repository.renewMarker(output::warn);
            repository
                    .sweep(lock)
                    .forEach(id ->
                            output.remark(id + " was left unfinished by a terminated process and has been removed"));
            Optional<CatalogEntry> parent = chosen(continuing);
            try (IncomingBackup incoming =
                    repository.begin(lock, clock.instant(), isEncrypted(), parent.map(CatalogEntry::id))) {
                BackupResult result = new BackupProcedure(new LocalDisk(), clock, keyInUse())
                        .run(after(parent, origin), incoming.file(), progress::step);
                CatalogEntry entry = incoming.publish(
                        result.verified(),
                        incoming.stored(
                                result.created().sizeBytes(),
                                result.created().sha256(),
                                keyInUse().map(BackupKey::id)),
                        clock.instant());
                made = Optional.of(entry);
                return BackupReport.catalogued(entry, node.get(), repository.whereabouts(entry));
            }
        }
    }
}
