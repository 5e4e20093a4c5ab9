package io.raftkv.ctl.feature.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupKey;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.backup.RepoKeyCommand.RepoKeyCheckCommand;
import io.raftkv.ctl.feature.backup.RepoKeyCommand.RepoKeyShowCommand;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl repo key} subcommands, which export and verify a repository's encryption key. */
@Command(
        name = "key",
        description = "Export a repository's encryption key, or verify a copy of it.",
        subcommands = {RepoKeyShowCommand.class, RepoKeyCheckCommand.class})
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
        if (!key.id().equals(expectedKeyId)) {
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
            invocation
                    .output()
                    .warnUnlessQuiet(
                            "to verify a copy of the key: raftkvctl repo key check FILE --repo " + location.name());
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
            requireMatchingKey(expectedKeyId, location, BackupKey.read(copy), copy);
            invocation.print(CommandReport.of("RepositoryKeyChecked", new CheckedKey(location.name(), expectedKeyId))
                    .line(Cell.of("✓ ", TextStyle.GOOD), copy, " can decrypt the backups in ", location.name()));
            return ExitCode.OK;
        }
    }
}
