package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.StagedArchive;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.ChainWriter;
import io.raftkv.ctl.service.backup.VerifyingBackupWriter;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The place in which a {@link FinalBackup} is stored. */
sealed interface FinalBackupTarget {
    /**
     * Selects the first repository that has backups of the replaced history, beginning with the restore's source. Any other
     * repository would gain a second cluster or a fork, and its scheduled jobs could then fail. A restore from files falls back
     * to their directory.
     */
    static Optional<FinalBackupTarget> select(
            Invocation invocation, RestoreParameters restore, HistoryPoint replaced, String operation) {
        Optional<String> source = Optional.ofNullable(restore.origin().repository());
        Optional<Path> sourceKey = Optional.ofNullable(restore.keyFile()).map(Path::of);
        List<NamedRepository> locations = SuccessionRecorder.repositories(invocation, source);
        for (NamedRepository location : locations) {
            try {
                Repository repository = RepositoryOption.open(invocation, location);
                if (BranchTree.read(repository).historyAt(replaced).tip().isPresent()) {
                    Optional<Path> keyFile = source.isPresent() && location.equals(locations.get(0))
                            ? sourceKey
                            : location.keyFile().or(() -> sourceKey);
                    return Optional.of(new InRepository(
                            invocation,
                            location,
                            repository,
                            keyFile.filter(file -> repository.marker().keyId() != null),
                            operation));
                }
            } catch (IOException | CtlException e) {
                invocation.warn(
                        "repository " + location.name() + " cannot store the final backup: " + ErrorMessages.of(e));
            }
        }
        // The path is relative after a takeover. The suffix keeps scripts from taking this file for their newest
        // *.tar.gz.
        return Optional.of(Path.of(restore.archive()))
                .filter(archive -> source.isEmpty() && archive.isAbsolute())
                .map(archive ->
                        new InFile(archive.resolveSibling("before-restore-" + operation + ".backup"), sourceKey));
    }

    String description();

    /** Returns the backup if an earlier attempt has stored it. */
    Optional<StoredFinalBackup> find() throws IOException;

    /** @param stoppedAt the time at which the data stopped changing */
    StoredFinalBackup store(BackupFetcher origin, Instant stoppedAt, Function<String, BackupProgressListener> progress)
            throws IOException;

    record InRepository(
            Invocation invocation,
            NamedRepository location,
            Repository repository,
            Optional<Path> keyFile,
            String operation)
            implements FinalBackupTarget {
        @Override
        public String description() {
            return "repository " + location.name();
        }

        @Override
        public Optional<StoredFinalBackup> find() throws IOException {
            return repository.verifiedEntries().stream()
                    .filter(entry -> operation.equals(entry.finalBefore()))
                    .findFirst()
                    .map(this::stored);
        }

        /** Dates the backup by its data, because a backup after the restore would show that the replaced branch is still running. */
        @Override
        public StoredFinalBackup store(
                BackupFetcher origin, Instant stoppedAt, Function<String, BackupProgressListener> progress)
                throws IOException {
            Optional<BackupKey> key = ChainWriter.requireKey(repository, location, RestoreSelection.key(keyFile));
            try (RepositoryLock lock = repository.lockToAdd("restore", Optional.empty(), invocation::warn)) {
                repository.cleanUpAbandoned(lock);
                return stored(new ChainWriter(repository, lock, key, origin, Clock.systemUTC(), progress)
                        .startAs(stoppedAt, entry -> entry.asFinalBefore(operation))
                        .end());
            }
        }

        private StoredFinalBackup stored(CatalogEntry entry) {
            boolean named = invocation.contextStore().repositories().contains(location);
            List<String> arguments = new ArrayList<>(List.of(
                    entry.id(),
                    "--repo",
                    named ? location.name() : location.address().text()));
            if (!keyFile.equals(location.keyFile())) {
                keyFile.ifPresent(file -> arguments.addAll(List.of("--key-file", file.toString())));
            }
            return new StoredFinalBackup(arguments, entry.last(), Optional.of(entry));
        }
    }

    record InFile(Path file, Optional<Path> keyFile) implements FinalBackupTarget {
        @Override
        public String description() {
            return file.toString();
        }

        @Override
        public Optional<StoredFinalBackup> find() throws IOException {
            if (Files.notExists(file)) {
                return Optional.empty();
            }
            List<String> arguments = new ArrayList<>(List.of(file.toString()));
            keyFile.ifPresent(key -> arguments.addAll(List.of("--key-file", key.toString())));
            return new BackupVerifier(new LocalDisk(), RestoreSelection.key(keyFile))
                    .manifestOf(file)
                    .map(manifest -> new StoredFinalBackup(arguments, manifest.last(), Optional.empty()));
        }

        @Override
        public StoredFinalBackup store(
                BackupFetcher origin, Instant stoppedAt, Function<String, BackupProgressListener> progress)
                throws IOException {
            LocalDisk disk = new LocalDisk();
            try (StagedArchive staged = StagedArchive.of(disk, file)) {
                new VerifyingBackupWriter(disk, Clock.systemUTC(), RestoreSelection.key(keyFile))
                        .run(origin::prepare, staged.file(), progress);
                staged.publish();
            }
            return find().orElseThrow();
        }
    }
}
