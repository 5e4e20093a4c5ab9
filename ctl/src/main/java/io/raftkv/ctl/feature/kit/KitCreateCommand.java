package io.raftkv.ctl.feature.kit;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.cli.RepositoryNameCompletions;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.kit.KitWriter;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl kit create}. */
@Command(
        name = "create",
        description = {
            "Write a passphrase-encrypted recovery kit.",
            "The command reads the nodes' files over SSH. Anyone with the kit and its passphrase has full"
                    + " access to the cluster and can decrypt its backups."
        },
        footer = {"raftkvctl kit create prod.kit", "raftkvctl kit create prod.kit --replace --repo main"})
final class KitCreateCommand extends CtlCommand {
    @Parameters(paramLabel = "FILE", description = "File to write.")
    private Path file;

    @Option(names = "--replace", description = "Replace the file if it is an earlier kit.")
    private boolean replace;

    @Option(
            names = "--repo",
            paramLabel = "REPO",
            completionCandidates = RepositoryNameCompletions.class,
            description = "Repository to include; repeatable (default: all named repositories on this machine).")
    private List<String> repositories = List.of();

    @Option(names = "--accept-incomplete", description = "Write the kit even if it names no backup repository.")
    private boolean acceptIncomplete;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private PassphraseOption passphrase;

    /** Returns true, because an export of the cluster's secrets belongs in the audit log. */
    @Override
    protected boolean isMutating() {
        return true;
    }

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        NodeArgument.all(invocation.context());
        if (!replace && Files.exists(file)) {
            throw CtlException.refused(file + " already exists", "choose another file name, or add --replace");
        }
        List<NamedRepository> included = repositories(invocation);
        if (included.isEmpty() && !acceptIncomplete) {
            throw Hazard.INCOMPLETE.refusal(
                    "the kit would contain no backup repository, and a cluster cannot be recovered without a backup",
                    "specify a repository with --repo, or create one first: raftkvctl runbook show repository");
        }
        KitWriter writer = new KitWriter(
                invocation.contextStore(), invocation.selectedContext().stored(), invocation.cluster());
        RecoveryKit kit = writer.write(
                file, passphrase.readNew(invocation), invocation.cluster().status(), included);
        String next = "store the kit and its passphrase away from this machine: raftkvctl runbook show total-loss";
        invocation.print(KitSummary.report(file, kit).line("  next: " + next));
        return ExitCode.OK;
    }

    /** Resolves the repositories. The key option applies only to those that the context file does not name. */
    private List<NamedRepository> repositories(Invocation invocation) {
        List<NamedRepository> known = invocation.contextStore().repositories();
        if (repositories.isEmpty()) {
            if (isGiven("--key-file")) {
                throw CtlException.usage("--key-file requires --repo");
            }
            return known;
        }
        return repositories.stream()
                .map(given -> RepositoryOption.named(given, known))
                .map(each -> each.isEncrypted() || known.contains(each)
                        ? each
                        : new NamedRepository(each.name(), each.address(), keyFile.file(invocation, Optional.empty())))
                .distinct()
                .toList();
    }
}
