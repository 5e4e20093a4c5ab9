package io.raftkv.ctl.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupKey.BackupKeyException;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.UnfinishedArchive;
import io.raftkv.ctl.backup.BackupOrigin.ContinuingOrigin;
import io.raftkv.ctl.cli.OperationProgress.StepProgress;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Output;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.repository.BackupChain.ChainLimit;
import io.raftkv.ctl.repository.BackupChains.ParentChoice;
import io.raftkv.ctl.repository.CatalogueEntry;
import io.raftkv.ctl.repository.DirectoryStorage;
import io.raftkv.ctl.repository.FileOwner;
import io.raftkv.ctl.repository.FreshnessFile;
import io.raftkv.ctl.repository.FreshnessFile.Kind;
import io.raftkv.ctl.repository.IncomingBackup;
import io.raftkv.ctl.repository.OpenArchive;
import io.raftkv.ctl.repository.Repository;
import io.raftkv.ctl.repository.Repository.LastRun;
import io.raftkv.ctl.repository.RepositoryLock;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Where a backup goes. */
interface BackupDestination {
    /** For the plan: its path or repository. */
    String words();

    /** Whether this replaces something that exists. */
    boolean replaces();

    /** Called before any node is asked for data. */
    void requireReady() throws IOException;

    /**
     * Writes a backup, reads it back, gives it its name.
     *
     * @param continuing when it may be an incremental one
     * @param node that it came from, known once it has come
     */
    Report make(BackupOrigin origin, Optional<Continuing> continuing, Supplier<String> node, StepProgress progress)
            throws IOException;

    /** A request for an incremental backup: which backups of this cluster it may continue. */
    record Continuing(String clusterId, long epoch, ChainLimit limit) {}

    /** The backup that it would continue if it were made now; none for a plain path, which knows no other backups. */
    default ParentChoice parent(Continuing continuing) throws IOException {
        throw new CtlException(
                ExitCode.USAGE,
                "--incremental works only with a repository",
                "--repo DIR or NAME; see raftkvctl repo init");
    }

    /** How the run ended, also before {@link #make}. */
    default void ended(ExitCode code, Optional<String> problem) throws IOException {}

    /**
     * Leaves the figures for node_exporter; a plain path has none.
     *
     * @param incremental whether that was asked for
     */
    default void measure(Path directory, String cluster, boolean incremental, ExitCode code, long tookMillis)
            throws IOException {}

    /** A backup that was made by hand counts in the figures that a schedule of this machine leaves. */
    default void tellSchedules(Map<String, String> environment, String cluster) throws IOException {}


    /** One file, outside any repository. */
    record PathDestination(Path archive, Optional<BackupKey> key, Output output) implements BackupDestination {

        /** @param given a file, or a directory to put one into */
        static PathDestination of(Path given, Optional<BackupKey> key, Output output) {
            Path path = given.toAbsolutePath().normalize();
            if (Files.isDirectory(path)) {
                String name = BackupWriter.topName(Clock.systemUTC().instant());
                return new PathDestination(
                        path.resolve(name + (key.isPresent() ? ".tar.gz.enc" : ".tar.gz")), key, output);
            }
            if (!Files.isDirectory(path.getParent())) {
                throw new CtlException(ExitCode.USAGE, "there is no directory " + path.getParent());
            }
            return new PathDestination(path, key, output);
        }

        @Override
        public String words() {
            return archive.toString();
        }

        @Override
        public boolean replaces() {
            return Files.exists(archive);
        }

        @Override
        public void requireReady() throws IOException {
            Path directory = archive.getParent();
            BackupDirectories.requireWritable(directory);
            DirectoryStorage around = DirectoryStorage.of(directory, output::warn);
            if (!Repository.isIn(around)) {
                return;
            }
            if (key.isEmpty() && Repository.open(around).marker().keyId() != null) {
                throw new CtlException(
                        ExitCode.USAGE,
                        directory + " is an encrypted repository, and this file would not be encrypted",
                        "--repo " + directory);
            }
            output.warn(
                    directory + " is a repository, but this file will not be in its catalog, so it will not be listed,"
                            + " pruned or used for incremental backups; to back up to the repository, use --repo "
                            + directory);
        }

        @Override
        public Report make(
                BackupOrigin origin, Optional<Continuing> continuing, Supplier<String> node, StepProgress progress)
                throws IOException {
            LocalDisk disk = new LocalDisk();
            BackupProcedure procedure = new BackupProcedure(disk, Clock.systemUTC(), key);
            try (UnfinishedArchive unfinished = UnfinishedArchive.of(disk, archive)) {
                BackupProcedure.Result result = procedure.run(origin, unfinished.file(), progress::step);
                unfinished.publish();
                if (key.isEmpty() && OpenArchive.is(archive, archive.getParent())) {
                    output.warn(OpenArchive.warning(archive.toString()));
                }
                return BackupReport.created(archive, result, node.get());
            }
        }
    }

    /** A repository: the backup gets an id, and an entry in the catalogue once it was read back. */
    final class RepositoryDestination implements BackupDestination {
        private final Repository repository;
        private final NamedRepository location;
        private final FileOwner owner;
        private final KeySource source;
        private final Optional<String> schedule;
        private final Output output;
        private Optional<BackupKey> key = Optional.empty();
        private Optional<CatalogueEntry> made = Optional.empty();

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
                FileOwner owner,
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
                throw new BackupKeyException(repository.location() + " is encrypted with key " + needed
                        + ", but the given key is " + key.get());
            }
            return key;
        }

        /** Also a failure is recorded, where that is possible at all: what monitoring asks for is the last run. */
        @Override
        public void ended(ExitCode code, Optional<String> problem) throws IOException {
            LastRun run = new LastRun(
                    System.currentTimeMillis(),
                    code.value(),
                    made.map(CatalogueEntry::id).orElse(null),
                    problem.orElse(null));
            repository.record(run);
        }

        @Override
        public void measure(Path directory, String cluster, boolean incremental, ExitCode code, long tookMillis)
                throws IOException {
            Kind asked = incremental ? Kind.INCREMENTAL : Kind.FULL;
            FreshnessFile file = FreshnessFile.ofBackups(new LocalDisk(), directory, cluster, owner);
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
                    FreshnessFile.ofBackups(new LocalDisk(), directory, cluster, owner)
                            .madeByHand(repository.ofCluster(made.get().clusterId()));
                }
            }
        }

        @Override
        public ParentChoice parent(Continuing continuing) throws IOException {
            return ParentChoice.of(
                    repository.present(),
                    continuing.clusterId(),
                    continuing.epoch(),
                    continuing.limit(),
                    Instant.now());
        }

        /** Chosen under the lock, so that it stays until the mark of the new backup names it. */
        private Optional<CatalogueEntry> chosen(Optional<Continuing> continuing) throws IOException {
            if (continuing.isEmpty()) {
                return Optional.empty();
            }
            ParentChoice choice = parent(continuing.get());
            if (choice.parent().isEmpty()) {
                fullInstead(choice.reason());
            }
            return choice.parent();
        }

        private void fullInstead(String reason) {
            output.say("Creating a full backup: " + reason);
        }

        private BackupOrigin after(Optional<CatalogueEntry> parent, BackupOrigin origin) {
            return parent.isEmpty()
                    ? origin
                    : new ContinuingOrigin(origin, parent.get().continuation(), this::fullInstead);
        }

        @Override
        public Report make(
                BackupOrigin origin, Optional<Continuing> continuing, Supplier<String> node, StepProgress progress)
                throws IOException {
            Clock clock = Clock.systemUTC();
            try (RepositoryLock lock = repository.lockToAdd("backup create", schedule, output::remark)) {
                repository.renewMarker(output::warn);
                repository
                        .sweep(lock)
                        .forEach(id -> output.remark(
                                id + " was left unfinished by a terminated process and has been removed"));
                Optional<CatalogueEntry> parent = chosen(continuing);
                try (IncomingBackup incoming =
                        repository.begin(lock, clock.instant(), isEncrypted(), parent.map(CatalogueEntry::id))) {
                    BackupProcedure.Result result = new BackupProcedure(new LocalDisk(), clock, keyInUse())
                            .run(after(parent, origin), incoming.file(), progress::step);
                    CatalogueEntry entry = incoming.publish(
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
}
