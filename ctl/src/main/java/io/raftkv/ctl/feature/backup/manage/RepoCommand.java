package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LocalSetupCommand;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.backup.manage.RepoCommand.RepoInitCommand;
import io.raftkv.ctl.feature.backup.manage.RepoCommand.RepoUnlockCommand;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLockFile;
import io.raftkv.ctl.service.repository.RepositoryMarker;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.disk.LocalDisk;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl repo} subcommands, which create and maintain backup repositories. */
@Command(
        name = "repo",
        description = "Create and maintain backup repositories.",
        subcommands = {RepoInitCommand.class, RepoCheckCommand.class, RepoKeyCommand.class, RepoUnlockCommand.class})
public final class RepoCommand extends GroupCommand {
    /** Implements {@code raftkvctl repo init}. */
    @Command(
            name = "init",
            description = {
                "Create a backup repository in a new or empty directory.",
                "With --name, commands on this machine can use that name instead of the directory."
            },
            footer = {
                "raftkvctl repo init /mnt/backup/raftkv --name main --encrypt --key-file ~/.config/raftkvctl/backup.key",
                "raftkvctl repo init 's3://example-backups/raftkv?profile=raftkv' --name offsite --lock-for 30d --encrypt --key-file ~/.config/raftkvctl/backup.key"
            })
    static final class RepoInitCommand extends LocalSetupCommand {
        private static final Duration LOCK_MAX = Duration.ofDays(3650);

        @Parameters(
                paramLabel = "DIR",
                description = "Directory or URL of the repository. Use a separate mount, ideally from another machine.")
        private String place;

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Add the repository to the context file under this name.")
        private String name;

        @Option(
                names = "--encrypt",
                description = "Encrypt all backups in the repository. Creates the key file if it does not exist.")
        private boolean encrypt;

        @Option(
                names = "--key-file",
                paramLabel = "FILE",
                description =
                        "Encryption key file, which must be outside the repository (default: the named repository's key,"
                                + " or backup.key next to the context file). Keep a copy in a separate location.")
        private Path keyFile;

        @Option(
                names = "--lock-for",
                paramLabel = "TIME",
                description = "Protect each backup with S3 Object Lock for this long, e.g. 30d. Not even the bucket"
                        + " owner can delete a locked backup. This cannot be undone.")
        private String lockFor;

        @Option(
                names = "--if-not-exists",
                description = "Keep an existing repository if it has the same key and lock period.")
        private boolean ifNotExists;

        @Option(
                names = "--accept-data-loss",
                description = "Create a named repository again, although its backups are missing.")
        private boolean acceptDataLoss;

        private record Initialized(String path, String repositoryId, String name, String keyId, Long lockForMillis) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            RepositoryAddress address = RepositoryOption.address(place);
            Optional<Duration> lock = lockFor();
            Optional<Path> keyPath = keyPath(invocation, address);
            NamedRepository named = name == null ? null : named(address, keyPath);
            boolean newKey = keyPath.isPresent() && !Files.exists(keyPath.get());
            RepositoryStorage storage = RepositoryOption.storage(invocation, address);
            boolean exists = ifNotExists && Repository.existsIn(storage);
            if (exists) {
                requireSameSettings(Repository.open(storage).marker(), keyPath, lock);
            } else {
                Repository.requireCreatable(storage, lock);
                checkNotMissing(invocation, address, storage);
                address.directory()
                        .ifPresent(directory ->
                                requireWritable(directory, command("sudo install -d -o \"$USER\" %s", directory)));
                if (newKey) {
                    requireWritable(
                            keyPath.get(),
                            "choose a directory that you can write: --key-file ~/.config/raftkvctl/backup.key");
                }
            }
            boolean addsName =
                    named != null && !invocation.contextStore().repositories().contains(named);
            String step = exists ? "name it " + name : "initialize " + address.key();
            Plan plan = new Plan("Create a repository", List.of(step), List.of()).unless(exists && !addsName);
            return Change.printing(invocation, plan, Consent.NOT_NEEDED, () -> {
                Optional<BackupKey> key = keyPath.isEmpty() ? Optional.empty() : Optional.of(key(keyPath.get()));
                Repository created = exists
                        ? Repository.open(storage)
                        : Repository.init(storage, key.map(BackupKey::id), lock, Instant.now());
                if (addsName) {
                    invocation.contextStore().writable().with(named).save();
                }
                String id = created.marker().repositoryId();
                CommandReport report = CommandReport.of(
                                "RepositoryInitialised",
                                new Initialized(
                                        address.text(),
                                        id,
                                        name,
                                        created.marker().keyId(),
                                        created.marker().lockForMillis()))
                        .line("repository ", id, " in ", address.text(), name == null ? "" : ", named " + name)
                        .name(name == null ? address.text() : name);
                lock.ifPresent(time -> report.line(
                        "each backup is locked for ",
                        HumanDuration.format(time),
                        " and cannot be deleted during that time"));
                invocation.print(report);
                if (newKey) {
                    invocation.warn("the only copy of the new key is in " + keyPath.get()
                            + ": copy this file to a safe location now, because the backups cannot be restored without"
                            + " it (raftkvctl repo key show prints the key)");
                }
                return ExitCode.OK;
            });
        }

        /** A new repository on an empty mount point would hide that the real one is missing. */
        private void checkNotMissing(Invocation invocation, RepositoryAddress address, RepositoryStorage storage)
                throws IOException {
            for (NamedRepository known : invocation.contextStore().repositories()) {
                if (!acceptDataLoss && known.address().key().equals(address.key()) && !Repository.existsIn(storage)) {
                    throw Hazard.DATA_LOSS.refusal(
                            "the repository " + known.name() + " is missing from " + address.key()
                                    + ", and a new one would have none of its backups",
                            "mount the repository's disk");
                }
            }
        }

        private void requireSameSettings(RepositoryMarker marker, Optional<Path> key, Optional<Duration> lock)
                throws IOException {
            if (marker.keyId() != null && key.filter(Files::notExists).isPresent()) {
                throw new CtlException(
                        ExitCode.KEY_NEEDED,
                        "the repository already exists, but its key is not in " + key.get(),
                        "import the key from the recovery kit: raftkvctl kit import FILE");
            }
            boolean sameKey = key.isEmpty()
                    ? marker.keyId() == null
                    : Files.exists(key.get()) && BackupKey.read(key.get()).id().equals(marker.keyId());
            if (!sameKey || !lock.map(Duration::toMillis).equals(Optional.ofNullable(marker.lockForMillis()))) {
                String setting = sameKey ? "lock period" : "encryption setting or key";
                throw CtlException.refused("the repository already exists with another " + setting);
            }
        }

        /** Checks a path before anything is created, so that a failure leaves neither a key nor a repository behind. */
        private static void requireWritable(Path path, String remedy) {
            Path existing = path;
            while (!Files.exists(existing)) {
                existing = existing.getParent();
            }
            if (!Files.isWritable(existing)) {
                throw new CtlException(
                        ExitCode.NOT_WRITABLE,
                        "cannot create " + path + ": you cannot write to " + existing + "; nothing was changed",
                        remedy);
            }
        }

        private Optional<Duration> lockFor() {
            if (lockFor == null) {
                return Optional.empty();
            }
            Duration time;
            try {
                time = HumanDuration.parse(lockFor);
            } catch (IllegalArgumentException e) {
                throw CtlException.usage("--lock-for: " + e.getMessage(), e);
            }
            if (time.isZero() || time.compareTo(LOCK_MAX) > 0) {
                throw CtlException.usage(
                        "--lock-for " + lockFor + " is not between 1s and " + HumanDuration.format(LOCK_MAX)
                                + "; a lock cannot be shortened later",
                        "start with --lock-for 30d");
            }
            return Optional.of(time);
        }

        private Optional<Path> keyPath(Invocation invocation, RepositoryAddress repository) {
            if (!encrypt && keyFile != null) {
                throw CtlException.usage("--key-file needs --encrypt");
            }
            Optional<Path> file = Optional.ofNullable(
                            keyFile == null && encrypt ? defaultKeyFile(invocation.contextStore()) : keyFile)
                    .map(given -> given.toAbsolutePath().normalize());
            if (file.isPresent()
                    && repository.directory().filter(file.get()::startsWith).isPresent()) {
                throw CtlException.usage(
                        "the key must not be in the repository that it protects", "--key-file in another directory");
            }
            return file;
        }

        private Path defaultKeyFile(ContextStore store) {
            return store.repositories().stream()
                    .filter(known -> known.name().equals(name))
                    .flatMap(known -> known.keyFile().stream())
                    .findFirst()
                    .orElse(store.writable().path().resolveSibling("backup.key"));
        }

        private static BackupKey key(Path file) throws IOException {
            if (Files.exists(UserPath.requireSeekable(file, "every backup reads the key"))) {
                return BackupKey.read(file);
            }
            new LocalDisk().createDirectories(file.getParent());
            return BackupKey.create(file);
        }

        private NamedRepository named(RepositoryAddress address, Optional<Path> keyPath) {
            try {
                return new NamedRepository(name, address, keyPath);
            } catch (IllegalArgumentException e) {
                throw CtlException.usage(e.getMessage(), e);
            }
        }
    }

    /** Implements {@code raftkvctl repo unlock}. */
    @Command(
            name = "unlock",
            description = {
                "Remove a repository's locks.",
                "The command lists the lock holders and asks for confirmation. It is rarely needed,"
                        + " because a terminated process's lock expires within five minutes.",
                "A holder that is still running detects the lost lock and stops before it adds or"
                        + " deletes a backup."
            },
            footer = {"raftkvctl repo unlock --repo main"})
    static final class RepoUnlockCommand extends ChangeCommand {
        @Mixin
        private RepositoryOption repository;

        private record Unlocked(String repository, List<RepositoryLockFile> removed) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            Repository opened = repository.open(invocation);
            List<RepositoryLockFile> holders = opened.holders();
            if (holders.isEmpty()) {
                return Change.none(
                        invocation,
                        CommandReport.of("RepositoryUnlocked", new Unlocked(opened.location(), List.of()))
                                .line("there are no locks on ", opened.location()));
            }
            Plan plan = new Plan(
                    "Remove the locks on " + opened.location(),
                    holders.stream().map(RepoUnlockCommand::describe).toList(),
                    List.of("a holder that is still running stops before it adds or deletes a backup"));
            return Change.of(invocation, plan, Consent.YES, () -> {
                List<RepositoryLockFile> removed = new ArrayList<>();
                for (RepositoryLockFile repositoryLockFile : holders) {
                    if (opened.removeLock(repositoryLockFile)) {
                        removed.add(repositoryLockFile);
                    }
                }
                CommandReport report = CommandReport.of("RepositoryUnlocked", new Unlocked(opened.location(), removed));
                removed.forEach(repositoryLockFile -> report.line(
                        "removed the lock held by ", repositoryLockFile.holder().describe(Instant.now())));
                return report;
            });
        }

        private static String describe(RepositoryLockFile repositoryLockFile) {
            return repositoryLockFile.holder().describe(Instant.now())
                    + (repositoryLockFile.stale() ? " (stale: the process is no longer running)" : "");
        }
    }
}
