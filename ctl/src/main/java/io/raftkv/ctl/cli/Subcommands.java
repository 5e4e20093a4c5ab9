package io.raftkv.ctl.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Lists the subcommands that users are shown. Aliases and hidden commands are left out. */
public final class Subcommands {
    private Subcommands() {}

    public static List<CommandSpec> visible(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .distinct()
                .toList();
    }

    public static List<String> visibleNames(CommandSpec command) {
        return visible(command).stream().map(CommandSpec::name).toList();
    }
}
