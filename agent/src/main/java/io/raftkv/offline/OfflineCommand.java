package io.raftkv.offline;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The group {@code raftkv-agent offline}; by itself, without its commands, enough to be listed in a help. */
@Command(
        name = OfflineCommand.NAME,
        description = "Inspect, back up, repair or recover a stopped node's data directory.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class OfflineCommand {
    public static final String NAME = "offline";

    private static final List<Class<?>> COMMANDS = List.of(
            InspectCommand.class,
            CheckCommand.class,
            HashCommand.class,
            DiffCommand.class,
            SnapshotDiffCommand.class,
            WalDumpCommand.class,
            HistoryCommand.class,
            OfflineMetricsCommand.class,
            OfflineMetricsCommand.LegacyAlias.class,
            BackupCommand.class,
            RepairCommand.class,
            UnpackCommand.class,
            RecoverCommand.class,
            MoveCommand.class);

    /**
     * The group with only the commands that {@code arguments} can call, or with all of them if it calls none. Picocli
     * reads annotations by reflection; for all commands, that takes longer than some of them run.
     */
    public static CommandLine forArguments(List<String> arguments) {
        CommandLine group = new CommandLine(new OfflineCommand());
        List<Class<?>> called = COMMANDS.stream()
                .filter(command ->
                        arguments.contains(command.getAnnotation(Command.class).name()))
                .toList();
        (called.isEmpty() ? COMMANDS : called).forEach(group::addSubcommand);
        return group;
    }
}
