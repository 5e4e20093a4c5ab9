package io.raftkv.ctl;

import io.raftkv.ctl.Completion.CompletionCommand;
import io.raftkv.ctl.Completion.CompletionScript;
import io.raftkv.ctl.access.AccessCommand;
import io.raftkv.ctl.access.LoginCommand;
import io.raftkv.ctl.access.SecretChange;
import io.raftkv.ctl.access.StageChange;
import io.raftkv.ctl.access.TokenCommand;
import io.raftkv.ctl.access.WhoAmICommand;
import io.raftkv.ctl.backup.BackupCommand;
import io.raftkv.ctl.backup.RepoCommand;
import io.raftkv.ctl.bench.BenchCommand;
import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.RootCommand;
import io.raftkv.ctl.cli.RootCommand.Registry;
import io.raftkv.ctl.context.HomePath;
import io.raftkv.ctl.data.DataCommand;
import io.raftkv.ctl.data.SnapshotCommand;
import io.raftkv.ctl.doctor.DoctorCommand;
import io.raftkv.ctl.kv.ExportedRecords.Store;
import io.raftkv.ctl.kv.KvCommand;
import io.raftkv.ctl.lock.LockCommand;
import io.raftkv.ctl.member.ClusterCommand;
import io.raftkv.ctl.member.ClusterKind;
import io.raftkv.ctl.member.JoinCommand;
import io.raftkv.ctl.member.LeaderCommand;
import io.raftkv.ctl.member.MembershipKind;
import io.raftkv.ctl.member.PromoteCommand;
import io.raftkv.ctl.member.RemoveCommand;
import io.raftkv.ctl.member.ReplaceCommand;
import io.raftkv.ctl.monitor.MonitorCommand;
import io.raftkv.ctl.node.NodeCommand;
import io.raftkv.ctl.node.RestartKind;
import io.raftkv.ctl.op.AuditCommand;
import io.raftkv.ctl.op.LeaseCommand;
import io.raftkv.ctl.op.OpCommand;
import io.raftkv.ctl.output.Console;
import io.raftkv.ctl.output.Output.OutputFormat;
import io.raftkv.ctl.playground.PlaygroundCommand;
import io.raftkv.ctl.playground.PlaygroundService;
import io.raftkv.ctl.restore.RecoverCommand;
import io.raftkv.ctl.restore.RecoverKind;
import io.raftkv.ctl.restore.RestoreCommand;
import io.raftkv.ctl.restore.RestoreKind;
import io.raftkv.ctl.runbook.RunbookCommand;
import io.raftkv.ctl.setup.ConfigApply;
import io.raftkv.ctl.setup.ConfigCommand;
import io.raftkv.ctl.setup.ContextCommand;
import io.raftkv.ctl.status.HealthCommand;
import io.raftkv.ctl.status.StatusCommand;
import io.raftkv.ctl.status.TopCommand;
import io.raftkv.ctl.status.WaitCommand;
import io.raftkv.ctl.status.WaitCommand.WaitCondition;
import io.raftkv.ctl.tls.AuthorityChange;
import io.raftkv.ctl.tls.TlsCommand;
import io.raftkv.ctl.upgrade.UpgradeCommand;
import io.raftkv.ctl.upgrade.UpgradeKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * All commands, in the order and groups of {@code --help}. Usually only the one that is called is built: Picocli reads
 * annotations by reflection, which for the whole tree would cost more than most commands take.
 */
final class CommandTree {
    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Procedures",
                    List.of(
                            new Entry("health", HealthCommand::new),
                            new Entry("snapshot", SnapshotCommand::new),
                            new Entry("backup", BackupCommand::new),
                            new Entry("repo", RepoCommand::new),
                            new Entry("restore", RestoreCommand::new),
                            new Entry("recover", RecoverCommand::new),
                            new Entry("join", JoinCommand::new),
                            new Entry("remove", RemoveCommand::new),
                            new Entry("replace", ReplaceCommand::new),
                            new Entry("upgrade", UpgradeCommand::new))),
            new Group(
                    "Everyday",
                    List.of(
                            new Entry("status", StatusCommand::new),
                            new Entry("top", TopCommand::new),
                            new Entry("doctor", DoctorCommand::new),
                            new Entry("wait", WaitCommand::new),
                            new Entry("bench", BenchCommand::new),
                            new Entry("op", OpCommand::new),
                            new Entry("lease", LeaseCommand::new),
                            new Entry("audit", AuditCommand::new),
                            new Entry("kv", KvCommand::new),
                            new Entry("lock", LockCommand::new),
                            new Entry("leader", LeaderCommand::new),
                            new Entry("node", NodeCommand::new),
                            new Entry("data", DataCommand::new),
                            new Entry("runbook", RunbookCommand::new))),
            new Group(
                    "Membership",
                    List.of(new Entry("cluster", ClusterCommand::new), new Entry("promote", PromoteCommand::new))),
            new Group(
                    "Access",
                    List.of(
                            new Entry("access", AccessCommand::new),
                            new Entry("login", LoginCommand::new),
                            new Entry("whoami", WhoAmICommand::new),
                            new Entry("token", TokenCommand::new),
                            new Entry("tls", TlsCommand::new))),
            new Group(
                    "Set-up and rehearsal",
                    List.of(
                            new Entry("playground", PlaygroundCommand::new),
                            new Entry("context", ContextCommand::new),
                            new Entry("config", ConfigCommand::new),
                            new Entry("monitor", MonitorCommand::new),
                            new Entry("completion", CompletionCommand::new),
                            new Entry("version", VersionCommand::new))));

    private static final Registry REGISTRY = new Registry(
            PlaygroundService::of,
            invocation -> List.of(
                    new RestoreKind(invocation),
                    new RestartKind(invocation),
                    new RecoverKind(invocation),
                    new MembershipKind(invocation),
                    new ClusterKind(invocation),
                    new UpgradeKind(invocation),
                    new AuthorityChange(invocation),
                    new ConfigApply(invocation),
                    new StageChange(invocation),
                    new SecretChange(invocation)));

    private CommandTree() {}

    record Group(String heading, List<Entry> entries) {}

    record Entry(String name, Supplier<Object> command) {}

    static List<Group> groups() {
        return GROUPS;
    }

    /** Every command, for help, completion and suggestions. */
    public static CommandLine whole(Map<String, String> environment, Console console) {
        CommandLine line = root(environment, console);
        for (Group group : GROUPS) {
            for (Entry entry : group.entries()) {
                line.addSubcommand(entry.name(), entry.command().get());
            }
        }
        return configured(line);
    }

    /** As much of the tree as {@code arguments} need. */
    public static CommandLine forArguments(List<String> arguments, Map<String, String> environment, Console console) {
        List<String> words = words(arguments);
        Optional<Entry> called = words.isEmpty() ? Optional.empty() : entry(words.get(0));
        if (called.isEmpty()) {
            return whole(environment, console);
        }
        boolean wantsHelp = arguments.stream().anyMatch(CommandTree::mayAskForHelp);
        Object command = called.get().command().get();
        Optional<Class<?>> member = words.size() < 2 || wantsHelp ? Optional.empty() : member(command, words.get(1));
        CommandLine line = root(environment, console);
        if (member.isPresent()) {
            CommandLine group = new CommandLine(CommandSpec.create());
            group.addSubcommand(words.get(1), member.get());
            line.addSubcommand(called.get().name(), group);
        } else {
            line.addSubcommand(called.get().name(), command);
        }
        return wantsHelp ? configured(line) : parsing(line);
    }

    private static CommandLine root(Map<String, String> environment, Console console) {
        return new CommandLine(new RootCommand(REGISTRY, environment, console));
    }

    private static CommandLine configured(CommandLine line) {
        HelpLayout.apply(line);
        return parsing(line);
    }

    private static CommandLine parsing(CommandLine line) {
        line.registerConverter(Path.class, HomePath::of);
        line.registerConverter(OutputFormat.class, new OneOf<>(OutputFormat.class));
        line.registerConverter(CompletionScript.class, new OneOf<>(CompletionScript.class));
        line.registerConverter(WaitCondition.class, new OneOf<>(WaitCondition.class));
        line.registerConverter(Store.class, new OneOf<>(Store.class));
        line.registerConverter(long.class, new WholeNumber<>(Long::valueOf));
        line.registerConverter(Long.class, new WholeNumber<>(Long::valueOf));
        line.registerConverter(Integer.class, new WholeNumber<>(Integer::valueOf));
        line.setAllowSubcommandsAsOptionParameters(true); // a context may be called "playground"
        line.setExpandAtFiles(false); // an argument is a value, also when it starts with @
        return line;
    }

    /** The arguments that are neither options nor values of common options: the first ones name the command. */
    private static List<String> words(List<String> arguments) {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            if (GlobalOptions.NAMES_WITH_VALUE.contains(argument)) {
                i++;
            } else if (!argument.startsWith("-")) {
                words.add(argument);
            }
        }
        return words;
    }

    private static Optional<Entry> entry(String name) {
        return GROUPS.stream()
                .flatMap(group -> group.entries().stream())
                .filter(entry -> entry.name().equals(name))
                .findFirst();
    }

    /** One of the commands that a command groups. */
    private static Optional<Class<?>> member(Object group, String name) {
        Command annotation = group.getClass().getAnnotation(Command.class);
        return group instanceof GroupCommand
                ? Arrays.stream(annotation.subcommands())
                        .filter(each -> each.getAnnotation(Command.class).name().equals(name))
                        .findFirst()
                : Optional.empty();
    }

    /** Short options can be written together. */
    private static boolean mayAskForHelp(String argument) {
        return argument.equals("--help")
                || (argument.startsWith("-") && !argument.startsWith("--") && argument.contains("h"));
    }

    // Classes and not lambdas: a lambda for one of Picocli's interfaces keeps the interface out of the class archive.

    /** Reads a number and names the text that is none. */
    record WholeNumber<N extends Number>(Function<String, N> parse) implements ITypeConverter<N> {
        @Override
        public N convert(String text) {
            try {
                return parse.apply(text);
            } catch (NumberFormatException e) {
                throw new TypeConversionException("'" + text + "' is not a whole number");
            }
        }
    }

    /** Reads a word of a closed set, in any case, and names the set when the word is not in it. */
    record OneOf<E extends Enum<E>>(Class<E> set) implements ITypeConverter<E> {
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
}
