package io.raftkv.ctl;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.cli.CtlVersion;
import io.raftkv.ctl.cli.Subcommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates a man page for every command from its help. Only the package build runs this class. */
final class ManPageGenerator {
    private ManPageGenerator() {}

    /**
     * Writes the man pages.
     *
     * @param arguments the output directory
     */
    public static void main(String[] arguments) throws IOException {
        write(Path.of(arguments[0]));
    }

    static void write(Path target) throws IOException {
        Files.createDirectories(target);
        write(CommandTree.buildAll(Map.of(), Console.system()).getCommandSpec(), target);
    }

    private static void write(CommandSpec command, Path target) throws IOException {
        Files.writeString(target.resolve(pageName(command) + ".1"), page(command));
        for (CommandSpec each : Subcommands.visible(command)) {
            write(each, target);
        }
    }

    private static String pageName(CommandSpec command) {
        return command.qualifiedName("-");
    }

    private static String page(CommandSpec command) {
        boolean isRoot = command.parent() == null;
        List<String> description = List.of(command.usageMessage().description());
        Roff page = new Roff();
        page.title(pageName(command), "RaftKV " + CtlVersion.text());
        page.section("NAME").line(pageName(command) + " - " + (description.isEmpty() ? "" : description.get(0)));
        page.section("SYNOPSIS").bold(command.qualifiedName()).line(synopsis(command));
        if (description.size() > 1 || isRoot) {
            page.section("DESCRIPTION");
            description
                    .subList(isRoot ? 0 : 1, description.size())
                    .forEach(text -> page.paragraph(text.replace("%%", "%")));
        }
        List<PositionalParamSpec> parameters = command.positionalParameters().stream()
                .filter(each -> !each.hidden())
                .toList();
        if (!parameters.isEmpty()) {
            page.section("ARGUMENTS");
            parameters.forEach(each -> page.item(each.paramLabel(), text(each)));
        }
        List<OptionSpec> options = command.options().stream()
                .filter(option -> !option.hidden() && (isRoot || !option.inherited()))
                .toList();
        if (!options.isEmpty()) {
            page.section(isRoot ? "COMMON OPTIONS" : "OPTIONS");
            options.forEach(each -> page.item(names(each), text(each)));
        }
        List<CommandSpec> subcommands = Subcommands.visible(command);
        if (!subcommands.isEmpty()) {
            page.section("COMMANDS");
            subcommands.forEach(each -> page.item(
                    pageName(each) + "(1)", firstOf(each.usageMessage().description())));
        }
        page.section("EXAMPLES").verbatim(HelpLayout.examples(command));
        if (isRoot) {
            page.section("EXIT STATUS");
            Stream.of(ExitCode.values()).forEach(code -> page.item(Integer.toString(code.value()), code.meaning()));
            page.section("ENVIRONMENT");
            EnvironmentVariableHelp.descriptions().forEach(page::item);
        } else {
            page.section("SEE ALSO")
                    .paragraph("raftkvctl(1) describes the common options and the exit codes."
                            + " The runbooks are in /usr/share/doc/raftkvctl/runbooks.");
        }
        return page.text();
    }

    private static String firstOf(String[] description) {
        return description.length == 0 ? "" : description[0];
    }

    private static String synopsis(CommandSpec command) {
        StringBuilder text = new StringBuilder("[OPTIONS]");
        if (!command.subcommands().isEmpty()) {
            text.append(" COMMAND");
        }
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            String label = parameter.paramLabel() + (parameter.arity().max() > 1 ? "..." : "");
            text.append(' ').append(parameter.arity().min() == 0 ? "[" + label + "]" : label);
        }
        return text.toString();
    }

    private static String names(OptionSpec option) {
        String value = option.arity().max() == 0
                ? ""
                : option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : "=" + option.paramLabel();
        return String.join(", ", option.names()) + value;
    }

    private static String text(ArgSpec argument) {
        return String.join(" ", argument.renderedDescription());
    }

    /** Builds roff text, using the few {@code man}(7) macros that these pages need. */
    private static final class Roff {
        private final StringBuilder text = new StringBuilder();

        void title(String name, String source) {
            text.append(".TH \"").append(escape(name.toUpperCase(java.util.Locale.ROOT)));
            text.append("\" 1 \"\" \"").append(escape(source)).append("\" \"RaftKV\"\n.nh\n.ad l\n");
        }

        Roff section(String heading) {
            text.append(".SH ").append(heading).append('\n');
            return this;
        }

        Roff bold(String content) {
            text.append(".B ").append(escape(content)).append('\n');
            return this;
        }

        Roff line(String content) {
            text.append(escape(content)).append('\n');
            return this;
        }

        void paragraph(String content) {
            text.append(".PP\n");
            line(content);
        }

        void item(String term, String content) {
            text.append(".TP\n.B ").append(escape(term)).append('\n');
            line(content);
        }

        void verbatim(List<String> lines) {
            text.append(".nf\n");
            lines.forEach(this::line);
            text.append(".fi\n");
        }

        String text() {
            return text.toString();
        }

        /**
         * Escapes text for roff. Hyphens must stay literal because users type them, and a leading dot or apostrophe
         * would start a roff request.
         */
        private static String escape(String content) {
            String plain = content.replace("\\", "\\e").replace("-", "\\-").replace("\n", " ");
            return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
        }
    }
}
