package io.raftkv.ctl.feature.kv.history;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.feature.kv.syntax.KeyArgument;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.keys.KeySelection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of {@code kv history}, {@code kv diff} and {@code kv undo} that select keys and the history's sources. */
final class KeyHistoryOptions {
    @Parameters(arity = "0..*", paramLabel = "KEY", description = "Select these keys.")
    private List<String> keys = List.of();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Select the keys that begin with PREFIX. Can be repeated.")
    private List<String> prefixes = List.of();

    @Option(names = "--key-base64", description = "Decode KEY from base64, for binary keys.")
    private boolean base64;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private WorkDirectoryOption workDirectory;

    KeySelection selection(Invocation invocation) {
        if (keys.isEmpty() && prefixes.isEmpty()) {
            throw CtlException.usage("no keys were given", "specify one or more keys, or --prefix PREFIX");
        }
        prefixes.forEach(prefix -> KeyPrefixResolver.warnIfPattern(invocation, prefix));
        if (!base64) {
            keys.forEach(key -> KeyPrefixResolver.warnIfPrefix(invocation, key));
        }
        return new KeySelection(
                keys.stream()
                        .map(key -> Bytes.wrap(KeyArgument.decode(key, base64)))
                        .toList(),
                prefixes);
    }

    /** Returns whether {@code --repo} was given, which selects the backups and WALs over the revision history. */
    boolean namesRepository() {
        return repository.isGiven();
    }

    KeyHistorySources sources(Invocation invocation) throws IOException {
        return KeyHistorySources.find(invocation, repository, keyFile);
    }

    TemporaryRestoreDirectory createWorkspace(Invocation invocation) throws IOException {
        return TemporaryRestoreDirectory.create(
                workDirectory.choose(invocation),
                leftover -> invocation
                        .output()
                        .warnUnlessQuiet("removed temporary files left by a killed command: " + leftover));
    }

    /** Returns the options that make another command use the same cluster, repository, key file and work directory. */
    List<String> arguments(Invocation invocation, Optional<ClusterArchives> backups, Predicate<String> isGiven) {
        List<String> options = new ArrayList<>();
        backups.filter(archives -> repository.isGiven())
                .ifPresent(archives ->
                        options.addAll(List.of("--repo", archives.repository().location())));
        if (isGiven.test("--key-file")) {
            keyFile.file(invocation, Optional.empty())
                    .ifPresent(file -> options.addAll(List.of("--key-file", file.toString())));
        }
        if (isGiven.test("--work-dir")) {
            options.addAll(
                    List.of("--work-dir", workDirectory.choose(invocation).toString()));
        }
        options.addAll(invocation.globalOptions().connectionArguments());
        return options;
    }
}
