package io.raftkv.ctl.feature.kit;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.ctl.cli.PassphraseOption;
import io.raftkv.ctl.service.kit.KitFile;
import io.raftkv.ctl.service.kit.RecoveryKit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl kit import}. */
@Command(
        name = "import",
        description = {
            "Set up this machine from a recovery kit.",
            "Stores the context, CA, repositories and backup keys, without contacting the cluster. An existing"
                    + " context keeps its inventory and token. Replaced keys are kept.",
            "Exits with code 17 if the passphrase is wrong, or 11 if the kit is corrupt."
        },
        footer = {"raftkvctl kit import prod.kit", "raftkvctl kit import prod.kit --ssh-user bob"})
final class KitImportCommand extends ChangeCommand {
    @Parameters(paramLabel = "FILE", description = "The recovery kit.")
    private Path file;

    @Option(names = "--name", paramLabel = "NAME", description = "Name of the context (default: the name in the kit).")
    private String name;

    @Option(
            names = "--ssh-user",
            paramLabel = "USER",
            description = "Your SSH user on the nodes' hosts, for a new context (default: the user in the kit).")
    private String sshUser;

    @Mixin
    private PassphraseOption passphrase;

    private record Imported(String context, List<String> changes) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        RecoveryKit kit = new KitFile(file).read(() -> passphrase.read(invocation));
        String context = Optional.ofNullable(name)
                .or(invocation.globalOptions()::contextName)
                .orElse(kit.context().name());
        List<NodeEntry> nodes = OptionValueParser.parse(() ->
                kit.nodes().stream().map(node -> withSshUser(node.entry())).toList());
        KitImport planned = new KitImport(
                invocation.contextStore(),
                kit,
                OptionValueParser.parse(
                        () -> Context.of(context, kit.context().endpoints()).withNodes(nodes)));
        Plan plan = new Plan("Import " + file, planned.changes(), planned.warnings());
        return Change.printing(invocation, plan, Consent.NOT_NEEDED, () -> apply(invocation, kit, planned, context));
    }

    private static ExitCode apply(Invocation invocation, RecoveryKit kit, KitImport planned, String context)
            throws IOException {
        planned.apply();
        CommandReport report = CommandReport.of("KitImported", new Imported(context, planned.changes()))
                .name(context)
                .line("imported the kit from " + kit.created() + " as context ", context);
        planned.changes().forEach(each -> report.line("  ", each));
        boolean needsLogin = kit.requiresTokens()
                && invocation.contextStore().require(context).tokenFile().isEmpty();
        String next = needsLogin ? command(" login --host %s", kit.nodeIds().get(0)) : " status";
        invocation.print(report.line(command("  next: raftkvctl --context %s", context) + next)
                .line("  if all nodes are lost: raftkvctl runbook show total-loss"));
        planned.warnings().forEach(invocation::warn);
        return ExitCode.OK;
    }

    private NodeEntry withSshUser(NodeEntry node) {
        if (sshUser == null) {
            return node;
        }
        Optional<String> ssh = node.ssh()
                .map(target -> target.replaceFirst(
                        "^(?<scheme>ssh://)?(?:.*@)?", "${scheme}" + Matcher.quoteReplacement(sshUser) + "@"));
        return new NodeEntry(node.id(), node.http(), ssh, node.service(), node.dataDir(), true);
    }
}
