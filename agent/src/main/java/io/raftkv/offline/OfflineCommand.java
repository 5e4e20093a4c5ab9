package io.raftkv.offline;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * Defines the {@code raftkv-agent offline} command group. The group can be listed in help without loading its
 * subcommands.
 */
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
            TokensCommand.class,
            MoveCommand.class);

    /**
     * Builds the group with only the subcommands named in {@code arguments}, or with all if none is named. Picocli
     * reads annotations by reflection, so loading every subcommand takes longer than running some of them.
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
