package io.raftkv.ctl;

import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.cli.ExtensionRegistry;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.InitialAccess;
import io.raftkv.ctl.cli.RootCommand;
import io.raftkv.ctl.feature.access.AccessCommand;
import io.raftkv.ctl.feature.access.AuthCommand;
import io.raftkv.ctl.feature.access.LoginCommand;
import io.raftkv.ctl.feature.access.SecretRotationOperation;
import io.raftkv.ctl.feature.access.SecurityStageOperation;
import io.raftkv.ctl.feature.access.TokenCommand;
import io.raftkv.ctl.feature.access.WhoAmICommand;
import io.raftkv.ctl.feature.audit.AuditCommand;
import io.raftkv.ctl.feature.backup.BackupCommand;
import io.raftkv.ctl.feature.backup.manage.RepoCommand;
import io.raftkv.ctl.feature.bench.BenchCommand;
import io.raftkv.ctl.feature.config.ConfigApplyOperation;
import io.raftkv.ctl.feature.config.ConfigCommand;
import io.raftkv.ctl.feature.consul.ConsulCommand;
import io.raftkv.ctl.feature.context.ContextCommand;
import io.raftkv.ctl.feature.data.CompactCommand;
import io.raftkv.ctl.feature.data.DataCommand;
import io.raftkv.ctl.feature.data.SnapshotCommand;
import io.raftkv.ctl.feature.doctor.DoctorCommand;
import io.raftkv.ctl.feature.etcd.EtcdCommand;
import io.raftkv.ctl.feature.etcd.EtcdPortOperation;
import io.raftkv.ctl.feature.kit.KitCommand;
import io.raftkv.ctl.feature.kv.KvCommand;
import io.raftkv.ctl.feature.kv.transfer.SourceStoreKind;
import io.raftkv.ctl.feature.lock.LockCommand;
import io.raftkv.ctl.feature.member.ClusterCommand;
import io.raftkv.ctl.feature.member.ClusterLifecycleOperation;
import io.raftkv.ctl.feature.member.HostClusterProvisioner;
import io.raftkv.ctl.feature.member.JoinCommand;
import io.raftkv.ctl.feature.member.LeaderCommand;
import io.raftkv.ctl.feature.member.MemberChangeOperation;
import io.raftkv.ctl.feature.member.MemberCommand;
import io.raftkv.ctl.feature.member.PromoteCommand;
import io.raftkv.ctl.feature.member.RemoveCommand;
import io.raftkv.ctl.feature.member.ReplaceCommand;
import io.raftkv.ctl.feature.monitor.MonitorCommand;
import io.raftkv.ctl.feature.node.NodeCommand;
import io.raftkv.ctl.feature.node.RollingRestartOperation;
import io.raftkv.ctl.feature.operation.LeaseCommand;
import io.raftkv.ctl.feature.operation.OpCommand;
import io.raftkv.ctl.feature.playground.PlaygroundCommand;
import io.raftkv.ctl.feature.playground.PlaygroundHostService;
import io.raftkv.ctl.feature.report.ReportCommand;
import io.raftkv.ctl.feature.restore.RecoverCommand;
import io.raftkv.ctl.feature.restore.RestoreCommand;
import io.raftkv.ctl.feature.restore.cluster.RebuildOperation;
import io.raftkv.ctl.feature.restore.quorum.RecoverOperation;
import io.raftkv.ctl.feature.restore.run.RestoreOperation;
import io.raftkv.ctl.feature.revisions.RevisionsCommand;
import io.raftkv.ctl.feature.runbook.RunbookCommand;
import io.raftkv.ctl.feature.status.HealthCommand;
import io.raftkv.ctl.feature.status.StatusCommand;
import io.raftkv.ctl.feature.status.TopCommand;
import io.raftkv.ctl.feature.status.WaitCommand;
import io.raftkv.ctl.feature.status.WaitCondition;
import io.raftkv.ctl.feature.support.SupportCommand;
import io.raftkv.ctl.feature.timeline.TimelineCommand;
import io.raftkv.ctl.feature.tls.CaRotationOperation;
import io.raftkv.ctl.feature.tls.TlsCommand;
import io.raftkv.ctl.feature.upgrade.UpgradeCommand;
import io.raftkv.ctl.feature.upgrade.UpgradeOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Lists all commands, in the order and groups of {@code --help}. Usually only the invoked command is built, because
 * Picocli's reflection over the entire tree would take longer than most commands.
 */
final class CommandTree {
    /** Maximum command depth, as in {@code backup schedule install}. */
    private static final int DEPTH_MAX = 3;

    static final ExtensionRegistry REGISTRY = new ExtensionRegistry(
            PlaygroundHostService::of,
            invocation -> List.of(
                    new RestoreOperation(invocation),
                    new RollingRestartOperation(invocation),
                    new RecoverOperation(invocation),
                    new RebuildOperation(invocation, new HostClusterProvisioner(invocation)),
                    new MemberChangeOperation(invocation),
                    new ClusterLifecycleOperation(invocation),
                    new UpgradeOperation(invocation),
                    new CaRotationOperation(invocation),
                    new ConfigApplyOperation(invocation),
                    new EtcdPortOperation(invocation),
                    new SecurityStageOperation(invocation),
                    new SecretRotationOperation(invocation)),
            FeatureCommands.INSTANCE);

    private CommandTree() {}

    /** Returns the command groups. This is not a constant, because it loads every command class. */
    static List<CommandCategory> groups() {
        return List.of(
                new CommandCategory(
                        "Keys and locks",
                        List.of(
                                new CommandEntry("kv", KvCommand.class),
                                new CommandEntry("lock", LockCommand.class),
                                new CommandEntry("revisions", RevisionsCommand.class),
                                new CommandEntry("consul", ConsulCommand.class),
                                new CommandEntry("etcd", EtcdCommand.class))),
                new CommandCategory(
                        "Health and diagnosis",
                        List.of(
                                new CommandEntry("status", StatusCommand.class),
                                new CommandEntry("health", HealthCommand.class),
                                new CommandEntry("top", TopCommand.class),
                                new CommandEntry("doctor", DoctorCommand.class),
                                new CommandEntry("timeline", TimelineCommand.class),
                                new CommandEntry("report", ReportCommand.class),
                                new CommandEntry("support", SupportCommand.class),
                                new CommandEntry("runbook", RunbookCommand.class),
                                new CommandEntry("wait", WaitCommand.class))),
                new CommandCategory(
                        "Backup and recovery",
                        List.of(
                                new CommandEntry("backup", BackupCommand.class),
                                new CommandEntry("repo", RepoCommand.class),
                                new CommandEntry("restore", RestoreCommand.class),
                                new CommandEntry("recover", RecoverCommand.class),
                                new CommandEntry("kit", KitCommand.class),
                                new CommandEntry("snapshot", SnapshotCommand.class),
                                new CommandEntry("data", DataCommand.class))),
                new CommandCategory(
                        "Membership",
                        List.of(
                                new CommandEntry("cluster", ClusterCommand.class),
                                CommandEntry.alias("member", MemberCommand.class),
                                new CommandEntry("join", JoinCommand.class),
                                new CommandEntry("promote", PromoteCommand.class),
                                new CommandEntry("remove", RemoveCommand.class),
                                new CommandEntry("replace", ReplaceCommand.class))),
                new CommandCategory(
                        "Maintenance",
                        List.of(
                                new CommandEntry("node", NodeCommand.class),
                                new CommandEntry("leader", LeaderCommand.class),
                                new CommandEntry("upgrade", UpgradeCommand.class),
                                new CommandEntry("config", ConfigCommand.class),
                                new CommandEntry("compact", CompactCommand.class),
                                new CommandEntry("bench", BenchCommand.class),
                                new CommandEntry("op", OpCommand.class),
                                new CommandEntry("lease", LeaseCommand.class))),
                new CommandCategory(
                        "Security",
                        List.of(
                                new CommandEntry("access", AccessCommand.class),
                                CommandEntry.alias("auth", AuthCommand.class),
                                new CommandEntry("tls", TlsCommand.class),
                                new CommandEntry("token", TokenCommand.class),
                                new CommandEntry("login", LoginCommand.class),
                                new CommandEntry("whoami", WhoAmICommand.class),
                                new CommandEntry("audit", AuditCommand.class))),
                new CommandCategory(
                        "Setup",
                        List.of(
                                new CommandEntry("playground", PlaygroundCommand.class),
                                new CommandEntry("context", ContextCommand.class),
                                new CommandEntry("monitor", MonitorCommand.class),
                                new CommandEntry("completion", CompletionCommand.class),
                                new CommandEntry("version", VersionCommand.class),
                                new CommandEntry("help", HelpCommand.class))));
    }

    /** Builds every command, for the manual and for suggestions. */
    public static CommandLine buildAll(Map<String, String> environment, Console console) {
        CommandLine line = root(environment, console);
        for (CommandCategory commandCategory : groups()) {
            for (CommandEntry entry : commandCategory.entries()) {
                line.addSubcommand(entry.name(), entry.command());
            }
        }
        return configureHelpAndParser(line);
    }

    /** Builds the global options and only each command's name and description. */
    private static CommandLine buildOutline(Map<String, String> environment, Console console) {
        CommandLine line = root(environment, console);
        for (CommandCategory commandCategory : groups()) {
            for (CommandEntry entry : commandCategory.entries()) {
                CommandSpec command = CommandSpec.create();
                command.usageMessage()
                        .description(
                                entry.command().getAnnotation(Command.class).description());
                line.addSubcommand(entry.name(), command);
            }
        }
        return configureHelpAndParser(line);
    }

    /**
     * Builds the minimum needed to run {@code arguments}. Unless help is requested, this is only the path to the
     * command, and no annotations are read.
     */
    static CommandLine forExecution(List<String> arguments, Map<String, String> environment, Console console) {
        List<String> positionals = wantsHelp(arguments) ? List.of() : positionals(arguments);
        for (int depth = 1; depth <= Math.min(positionals.size(), DEPTH_MAX); depth++) {
            List<String> commandPath = positionals.subList(0, depth);
            // Model keys are space-separated command names, and the empty key is the root command.
            if (commandPath.get(depth - 1).isEmpty()
                    || commandPath.get(depth - 1).contains(" ")) {
                break;
            }
            Optional<CommandModelLoader> command = CommandModelLoader.of(String.join(" ", commandPath));
            if (command.isPresent()) {
                RootCommand program = new RootCommand(REGISTRY, environment, console);
                CommandLine root =
                        new CommandLine(CommandModelLoader.of("").orElseThrow().build(program));
                CommandLine parent = root;
                for (String group : commandPath.subList(0, depth - 1)) {
                    CommandLine line = new CommandLine(CommandSpec.create().interpolateVariables(false));
                    parent.addSubcommand(group, line);
                    parent = line;
                }
                parent.addSubcommand(commandPath.get(depth - 1), command.get().build());
                return configureParser(root);
            }
        }
        return forArguments(arguments, environment, console);
    }

    /** Builds the part of the tree that {@code arguments} need from the annotations. */
    public static CommandLine forArguments(List<String> arguments, Map<String, String> environment, Console console) {
        List<String> positionals = positionals(arguments);
        if (positionals.isEmpty()) {
            return buildOutline(environment, console);
        }
        Optional<CommandEntry> called = entry(positionals.get(0));
        if (called.isEmpty()) {
            return buildAll(environment, console);
        }
        boolean wantsHelp = wantsHelp(arguments);
        Class<?> command = called.get().command();
        Optional<Class<?>> subcommand =
                positionals.size() < 2 || wantsHelp ? Optional.empty() : subcommand(command, positionals.get(1));
        CommandLine line = root(environment, console);
        if (subcommand.isPresent()) {
            CommandLine group = new CommandLine(CommandSpec.create());
            group.addSubcommand(positionals.get(1), subcommand.get());
            line.addSubcommand(called.get().name(), group);
        } else {
            line.addSubcommand(called.get().name(), command);
        }
        return wantsHelp ? configureHelpAndParser(line) : configureParser(line);
    }

    private static CommandLine root(Map<String, String> environment, Console console) {
        return new CommandLine(new RootCommand(REGISTRY, environment, console));
    }

    private static CommandLine configureHelpAndParser(CommandLine line) {
        HelpLayout.apply(line);
        return configureParser(line);
    }

    private static CommandLine configureParser(CommandLine line) {
        line.registerConverter(Path.class, CommandTree::path);
        line.registerConverter(OutputFormat.class, new EnumConverter<>(OutputFormat.class));
        line.registerConverter(CompletionScript.class, new EnumConverter<>(CompletionScript.class));
        line.registerConverter(InitialAccess.class, new EnumConverter<>(InitialAccess.class));
        line.registerConverter(WaitCondition.class, new EnumConverter<>(WaitCondition.class));
        line.registerConverter(SourceStoreKind.class, new EnumConverter<>(SourceStoreKind.class));

        WholeNumberConverter<Long> longs = new WholeNumberConverter<>(Long::valueOf);
        line.registerConverter(long.class, longs);
        line.registerConverter(Long.class, longs);
        line.registerConverter(Integer.class, new WholeNumberConverter<>(Integer::valueOf));
        line.setAllowSubcommandsAsOptionParameters(true); // a context may be called "playground"
        line.setExpandAtFiles(false); // an argument that starts with @ is a literal value
        return line;
    }

    /**
     * Returns the arguments that are neither options nor values of global options. The leading arguments name the
     * command.
     */
    private static List<String> positionals(List<String> arguments) {
        List<String> positionals = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (GlobalOptions.NAMES_WITH_VALUE.contains(argument)) {
                i++;
            } else if (!argument.startsWith("-")) {
                positionals.add(argument);
            }
        }
        return positionals;
    }

    private static Optional<CommandEntry> entry(String name) {
        for (CommandCategory commandCategory : groups()) {
            for (CommandEntry entry : commandCategory.entries()) {
                if (entry.name().equals(name)) {
                    return Optional.of(entry);
                }
            }
        }
        return Optional.empty();
    }

    /** Finds a group command's subcommand by name. */
    private static Optional<Class<?>> subcommand(Class<?> group, String name) {
        if (GroupCommand.class.isAssignableFrom(group)) {
            for (Class<?> subcommand : group.getAnnotation(Command.class).subcommands()) {
                if (subcommand.getAnnotation(Command.class).name().equals(name)) {
                    return Optional.of(subcommand);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns whether help is requested, including in clustered short options. */
    private static boolean wantsHelp(List<String> arguments) {
        for (String argument : arguments) {
            if (argument.equals("--help")
                    || (argument.startsWith("-") && !argument.startsWith("--") && argument.contains("h"))) {
                return true;
            }
        }
        return false;
    }

    /** Parses an integer and quotes invalid input in the error message. */
    record WholeNumberConverter<N extends Number>(Function<String, N> parse) implements ITypeConverter<N> {
        @Override
        public N convert(String text) {
            try {
                return parse.apply(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a whole number");
            }
        }
    }

    /** Parses an enum value case-insensitively and lists the valid values in the error message. */
    record EnumConverter<E extends Enum<E>>(Class<E> set) implements ITypeConverter<E> {
        @Override
        public E convert(String text) {
            return Arrays.stream(set.getEnumConstants())
                    .filter(each -> each.toString().equalsIgnoreCase(text))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException("'" + text + "' is not one of "
                            + Arrays.stream(set.getEnumConstants())
                                    .map(Enum::toString)
                                    .collect(Collectors.joining(", "))));
        }
    }

    /** An empty path is usually an unset variable, and would denote the working directory. */
    private static Path path(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("the path is empty; for the current directory, write '.'");
        }
        return TildeExpander.of(text);
    }
}
