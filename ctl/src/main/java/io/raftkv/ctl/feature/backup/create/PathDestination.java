package io.raftkv.ctl.feature.backup.create;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.StagedArchive;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.feature.backup.manage.BackupResultFormatter;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.BackupResult;
import io.raftkv.ctl.service.backup.VerifyingBackupWriter;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.storage.ArchivePermissionCheck;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes a backup to a single file outside any repository. */
record PathDestination(Path archive, Optional<BackupKey> key, Output output) implements BackupDestination {

    /**
     * Creates a destination for a path.
     *
     * @param given the archive file, or a directory in which to create it
     */
    static PathDestination of(Path given, Optional<BackupKey> key, Output output) throws IOException {
        Path path = given.toAbsolutePath().normalize();
        if (Files.isDirectory(path)) {
            String name = BackupWriter.rootDirectoryName(Clock.systemUTC().instant());
            return new PathDestination(path.resolve(name + (key.isPresent() ? ".tar.gz.enc" : ".tar.gz")), key, output);
        }
        if (!Files.isDirectory(path.getParent())) {
            throw CtlException.usage("there is no directory " + path.getParent());
        }
        return new PathDestination(StagedArchive.resolve(given).normalize(), key, output);
    }

    @Override
    public String description() {
        return archive.toString();
    }

    @Override
    public boolean replacesExisting() {
        return Files.exists(archive);
    }

    @Override
    public void requireReady() throws IOException {
        Path directory = archive.getParent();
        WritableDirectoryCheck.requireWritable(directory);
        DirectoryStorage parentStorage = DirectoryStorage.of(directory, output::warn);
        if (!Repository.existsIn(parentStorage)) {
            return;
        }
        if (key.isEmpty() && Repository.open(parentStorage).marker().keyId() != null) {
            throw CtlException.usage(
                    directory + " is an encrypted repository, and this file would not be encrypted",
                    command("--repo %s", directory));
        }
        output.warn(directory + " is a repository, but this file will not be in its catalog, so it will not be listed,"
                + command(
                        " pruned or used for incremental backups; to back up to the repository, use --repo %s",
                        directory));
    }

    @Override
    public CommandReport create(
            BackupFetcher origin,
            Optional<IncrementalRequest> continuing,
            Supplier<String> node,
            StepProgressDisplay progress)
            throws IOException {
        LocalDisk disk = new LocalDisk();
        VerifyingBackupWriter procedure = new VerifyingBackupWriter(disk, Clock.systemUTC(), key);
        try (StagedArchive unfinished = StagedArchive.of(disk, archive)) {
            BackupResult result = procedure.run(origin::prepare, unfinished.file(), progress::step);
            unfinished.publish();
            if (key.isEmpty() && ArchivePermissionCheck.isReadableByOthers(archive, archive.getParent())) {
                output.warn(ArchivePermissionCheck.warning(archive.toString())); // A scheduled backup must not fail.
            }
            return BackupResultFormatter.created(archive, result, node.get());
        }
    }
}
