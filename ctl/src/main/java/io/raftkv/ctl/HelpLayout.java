package io.raftkv.ctl;

import io.raftkv.ctl.cli.Subcommands;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lays out {@code --help}: commands grouped by task, then a command's own options, examples and the common options. */
final class HelpLayout {
    private static final int GROUP_EXAMPLES_MAX = 3;
    private static final String COMMAND_GROUPS = "commandGroups";
    private static final String COMMON_OPTIONS = "commonOptions";
    private static final String EXAMPLES = "examples";
    private static final String MORE_HELP = "moreHelp";

    private HelpLayout() {}

    static void apply(CommandLine line) {
        CommandSpec spec = line.getCommandSpec();
        boolean root = spec.parent() == null;
        spec.usageMessage().width(100).abbreviateSynopsis(true).sortOptions(false);
        spec.usageMessage().optionListHeading("%nOptions:%n").parameterListHeading("%nArguments:%n");
        spec.usageMessage().commandListHeading("%nCommands:%n");
        spec.usageMessage().descriptionHeading("%n");
        List<String> keys = new ArrayList<>(List.of(
                CommandLine.Model.UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                CommandLine.Model.UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION_HEADING,
                CommandLine.Model.UsageMessageSpec.SECTION_KEY_DESCRIPTION));
        if (root) {
            keys.add(COMMAND_GROUPS);
        } else {
            keys.add(CommandLine.Model.UsageMessageSpec.SECTION_KEY_PARAMETER_LIST_HEADING);
            keys.add(CommandLine.Model.UsageMessageSpec.SECTION_KEY_PARAMETER_LIST);
            keys.add(CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING);
            keys.add(CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST);
            keys.add(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
            keys.add(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        }
        keys.add(EXAMPLES);
        keys.add(COMMON_OPTIONS);
        keys.add(MORE_HELP);
        line.setHelpSectionKeys(keys);
        line.getHelpSectionMap().put(COMMAND_GROUPS, HelpLayout::commandGroups);
        line.getHelpSectionMap()
                .put(
                        CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
                        help -> ownOptions(help).isEmpty() ? "" : help.optionListHeading());
        line.getHelpSectionMap()
                .put(
                        CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                        help -> optionList(help, ownOptions(help)));
        line.getHelpSectionMap()
                .put(COMMON_OPTIONS, help -> "\nCommon options:\n" + optionList(help, commonOptions(help)));
        line.getHelpSectionMap().put(EXAMPLES, HelpLayout::exampleSection);
        line.getHelpSectionMap()
                .put(
                        MORE_HELP,
                        help -> root ? "\nFor more, run: raftkvctl help COMMAND | exit-codes | environment\n" : "");
        line.getSubcommands().values().forEach(HelpLayout::apply);
    }

    private static String commandGroups(Help help) {
        StringBuilder text = new StringBuilder();
        for (CommandCategory commandCategory : CommandTree.groups()) {
            text.append('\n').append(commandCategory.heading()).append(":\n");
            for (CommandEntry entry : commandCategory.entries()) {
                if (entry.alias()) {
                    continue;
                }
                CommandSpec command =
                        help.commandSpec().subcommands().get(entry.name()).getCommandSpec();
                String[] description = command.usageMessage().description();
                text.append(String.format("  %-12s %s%n", entry.name(), description.length == 0 ? "" : description[0]));
            }
        }
        return text.toString();
    }

    private static List<OptionSpec> ownOptions(Help help) {
        return help.commandSpec().options().stream()
                .filter(option -> !option.inherited() && !option.hidden())
                .toList();
    }

    private static List<OptionSpec> commonOptions(Help help) {
        boolean root = help.commandSpec().parent() == null;
        return help.commandSpec().options().stream()
                .filter(option -> (root || option.inherited()) && !option.hidden())
                .toList();
    }

    private static String optionList(Help help, List<OptionSpec> options) {
        if (options.isEmpty()) {
            return "";
        }
        Help.Layout layout = help.createDefaultLayout();
        layout.addOptions(options, help.createDefaultParamLabelRenderer());
        return layout.toString();
    }

    /** Renders the examples without wrapping, so that they can be copied. */
    private static String exampleSection(Help help) {
        List<String> examples = examples(help.commandSpec());
        return examples.isEmpty()
                ? ""
                : "\nExamples:\n" + String.join("\n", examples).indent(2);
    }

    /** Returns the lines of a command's footer. A group without a footer shows the first example of each subcommand. */
    static List<String> examples(CommandSpec command) {
        String[] footer = command.usageMessage().footer();
        if (footer.length > 0) {
            return Stream.of(footer).map(line -> line.replace("%%", "%")).toList();
        }
        return Subcommands.visible(command).stream()
                .flatMap(each -> examples(each).stream()
                        .filter(line -> !line.startsWith("#"))
                        .limit(1))
                .limit(GROUP_EXAMPLES_MAX)
                .toList();
    }
}
