package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.backup.manage.RepoKeyCommand.RepoKeyCheckCommand;
import io.raftkv.ctl.feature.backup.manage.RepoKeyCommand.RepoKeyShowCommand;
import io.raftkv.ctl.service.credentials.RotationRecords;
import io.raftkv.ctl.service.repository.BackupKeyRotation;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl repo key} subcommands, which export, verify and rotate a repository's encryption key. */
@Command(
        name = "key",
        description = "Export or rotate a repository's encryption key, or verify a copy of it.",
        subcommands = {RepoKeyShowCommand.class, RepoKeyCheckCommand.class, RepoKeyCommand.RepoKeyRotateCommand.class})
final class RepoKeyCommand extends GroupCommand {
    /** Returns the ID of the repository's encryption key. */
    private static String requiredKeyId(Invocation invocation, NamedRepository location) throws IOException {
        String expectedKeyId =
                RepositoryOption.open(invocation, location).marker().keyId();
        if (expectedKeyId == null) {
            throw new CtlException(ExitCode.NOT_FOUND, location.name() + " is not encrypted, so it needs no key");
        }
        return expectedKeyId;
    }

    private static void requireMatchingKey(String expectedKeyId, NamedRepository location, BackupKey key, Object file) {
        if (key.find(expectedKeyId).isEmpty()) {
            throw new CtlException(
                    ExitCode.KEY_NEEDED,
                    file + " contains key " + key.id() + ", but " + location.name() + " requires key " + expectedKeyId,
                    "find another copy of the key; the backups cannot be restored without it");
        }
    }

    /** Implements {@code raftkvctl repo key show}. */
    @Command(
            name = "show",
            description = {
                "Print a repository's encryption key for safekeeping.",
                "Write the key down or store it in a vault. Anyone who has the key can decrypt the"
                        + " backups. To recreate the key file, type the key into a text file; case, spaces and"
                        + " line breaks are ignored."
            },
            footer = {"raftkvctl repo key show --repo main"})
    static final class RepoKeyShowCommand extends CtlCommand {
        @Mixin
        private RepositoryOption repository;

        @Mixin
        private KeyFileOption keyFile;

        private record ShownKey(String repository, String keyId, String key) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            NamedRepository location = repository.location(invocation);
            String expectedKeyId = requiredKeyId(invocation, location);
            BackupKey key = keyFile.key(invocation, location.keyFile())
                    .orElseThrow(() -> new CtlException(
                            ExitCode.KEY_NEEDED,
                            "no key file is configured for " + location.name(),
                            "--key-file FILE"));
            requireMatchingKey(expectedKeyId, location, key, "the key file");
            CommandReport report =
                    CommandReport.of("RepositoryKey", new ShownKey(location.name(), key.id(), key.toPaperFormat()));
            key.toPaperFormat().lines().forEach(report::line);
            invocation.print(report.name(key.id()));
            invocation.info(
                    command("to verify a copy of the key: raftkvctl repo key check FILE --repo %s", location.name()));
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl repo key check}. */
    @Command(
            name = "check",
            description = {
                "Verify a copy of a repository's encryption key.",
                "Exits with code 17 if the key does not match the repository."
            },
            footer = {"raftkvctl repo key check /media/vault/backup.key --repo main"})
    static final class RepoKeyCheckCommand extends CtlCommand {
        @Parameters(paramLabel = "FILE", description = "Key file to verify, either copied or retyped from paper.")
        private Path copy;

        @Mixin
        private RepositoryOption repository;

        private record CheckedKey(String repository, String keyId) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            NamedRepository location = repository.location(invocation);
            String expectedKeyId = requiredKeyId(invocation, location);
            BackupKey key = BackupKey.read(copy);
            requireMatchingKey(expectedKeyId, location, key, copy);
            for (CatalogEntry entry :
                    RepositoryOption.open(invocation, location).catalog().entries()) {
                if (entry.keyId() != null && key.find(entry.keyId()).isEmpty()) {
                    throw new CtlException(
                            ExitCode.KEY_NEEDED,
                            copy + " lacks the previous key " + entry.keyId() + ", which " + entry.id() + " requires",
                            command("copy all of the keys: raftkvctl repo key show --repo %s", location.name()));
                }
            }
            invocation.print(CommandReport.of("RepositoryKeyChecked", new CheckedKey(location.name(), expectedKeyId))
                    .line(Cell.of("✓ ", TextStyle.GOOD), copy, " can decrypt the backups in ", location.name()));
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl repo key rotate}. */
    @Command(
            name = "rotate",
            description = {
                "Encrypt future backups with a new key.",
                "The new key is added to the key file, which keeps the previous keys for older backups. Named"
                        + " repositories that share the key are rotated together.",
                "If the key file already has a newer key than a repository, that key is used. To finish an"
                        + " interrupted rotation, run the command again."
            },
            footer = {"raftkvctl repo key rotate --repo main"})
    static final class RepoKeyRotateCommand extends ChangeCommand {
        @Mixin
        private RepositoryOption repository;

        @Mixin
        private KeyFileOption keyFile;

        private record RotatedKey(List<String> repositories, String keyId, List<Path> keyFiles) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            NamedRepository location = repository.location(invocation);
            requiredKeyId(invocation, location);
            BackupKeyRotation rotation = BackupKeyRotation.of(
                    new NamedRepository(
                            location.name(), location.address(), keyFile.file(invocation, location.keyFile())),
                    invocation.contextStore().repositories(),
                    each -> RepositoryOption.open(invocation, each));
            Plan plan = new Plan(
                    "Rotate the backup key of " + location.name(),
                    List.of(rotation.description()),
                    List.of(
                            "backups from other machines fail until those machines have the new key file",
                            "the previous key can still decrypt the existing backups"));
            return Change.printing(invocation, plan, Consent.YES, () -> {
                String keyId = rotation.execute(Set.of(), invocation::warn);
                invocation.print(CommandReport.of(
                                "RepositoryKeyRotated",
                                new RotatedKey(rotation.repositories(), keyId, rotation.keyFiles()))
                        .line(
                                "new backups in ",
                                String.join(", ", rotation.repositories()),
                                " are encrypted with key ",
                                keyId)
                        .name(keyId));
                invocation.warn("new backups cannot be restored without the new key: store a copy of "
                        + rotation.keyFiles().get(0)
                        + " in a safe place now, or create a new recovery kit: raftkvctl kit create FILE");
                ContextStore store = invocation.contextStore();
                try {
                    if (!store.contexts().isEmpty()) {
                        new RotationRecords(invocation.client()).recordBackupKey(keyId, invocation.output());
                    }
                } catch (CtlException noCluster) {
                    invocation.warn("the rotation was not recorded in a cluster: " + noCluster.getMessage());
                }
                return ExitCode.OK;
            });
        }
    }
}
