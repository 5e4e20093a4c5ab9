package io.raftkv.ctl;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.RootCommand.ProgramVersion;
import io.raftkv.ctl.output.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Manual pages for every command, in the language of {@code man}(7). They say what {@code --help} says, and take their
 * examples from the runbooks, whose lines are tested. The packages are built with it; the program itself never uses it.
 */
final class ManualPages {
    /** What the environment can set, for {@code raftkvctl}(1). */
    static final Map<String, String> ENVIRONMENT = environment();

    private static final int EXAMPLES_MAX = 4;

    private final Map<String, List<String>> examples;

    private ManualPages(Map<String, List<String>> examples) {
        this.examples = examples;
    }

    private static Map<String, String> environment() {
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("RAFTKVCTL_CONTEXT", "Name of the context to use when there is no --context.");
        variables.put("RAFTKVCTL_CONFIG", "Context file, like --config.");
        variables.put("RAFTKVCTL_ENDPOINTS", "Agents to ask, like --endpoints.");
        variables.put("RAFTKVCTL_OUTPUT", "Output format, like --output.");
        variables.put("RAFTKVCTL_TIMEOUT", "How long to try, like --timeout.");
        variables.put("RAFTKVCTL_TOKEN", "The bearer token itself. A file is safer: see RAFTKVCTL_TOKEN_FILE.");
        variables.put("RAFTKVCTL_TOKEN_FILE", "File with the bearer token, like --token-file.");
        variables.put("RAFTKVCTL_REPO", "Repository for backups, like --repo.");
        variables.put("RAFTKVCTL_KEY_FILE", "File with the key of encrypted archives, like --key-file.");
        variables.put("RAFTKVCTL_SSH", "The ssh program that reaches the nodes' machines.");
        variables.put("RAFTKVCTL_SSH_CONFIG", "The configuration file for that ssh program.");
        variables.put("RAFTKVCTL_REVISION", "Set by kv watch for its command: a revision that its reads include.");
        variables.put("RAFTKVCTL_JAVA_OPTS", "JVM options. Unlike JAVA_OPTS, they also apply to lock and kv watch.");
        variables.put("RAFTKVCTL_DEBUG", "If set, unexpected failures are printed with their stack trace.");
        variables.put("RAFTKV_AGENT", "The raftkv-agent program on this machine, where it is not on the PATH.");
        variables.put("RAFTKV_LOCK_KEY", "Set by lock for its command: the key of the lock.");
        variables.put("RAFTKV_LOCK_FENCE", "Set by lock for its command: a number that rises with each holder.");
        variables.put("RAFTKV_LOCK_RUN", "Set by lock for its command: marks the processes that end with the lock.");
        variables.put("NO_COLOR", "If set, there are no colours.");
        return variables;
    }

    /** @param arguments the directory of the runbooks, and the one to write to */
    public static void main(String[] arguments) throws IOException {
        write(Path.of(arguments[0]), Path.of(arguments[1]));
    }

    static void write(Path runbooks, Path target) throws IOException {
        CommandSpec root = CommandTree.whole(Map.of(), Console.system()).getCommandSpec();
        Files.createDirectories(target);
        new ManualPages(examples(runbooks, root)).write(root, target);
    }

    private void write(CommandSpec command, Path target) throws IOException {
        Files.writeString(target.resolve(pageName(command) + ".1"), page(command));
        for (CommandSpec each : subcommands(command)) {
            write(each, target);
        }
    }

    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(line -> line.getCommandSpec())
                .filter(each -> !each.usageMessage().hidden())
                .distinct()
                .toList();
    }

    private static String pageName(CommandSpec command) {
        return command.qualifiedName("-");
    }

    private String page(CommandSpec command) {
        boolean isRoot = command.parent() == null;
        List<String> description = List.of(command.usageMessage().description());
        Roff page = new Roff();
        page.title(pageName(command), "RaftKV " + ProgramVersion.text());
        page.section("NAME").line(pageName(command) + " - " + (description.isEmpty() ? "" : description.get(0)));
        page.section("SYNOPSIS").bold(command.qualifiedName()).line(synopsis(command));
        if (description.size() > 1 || isRoot) {
            page.section("DESCRIPTION");
            description.subList(isRoot ? 0 : 1, description.size()).forEach(page::paragraph);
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
            page.section(isRoot ? "OPTIONS OF ALL COMMANDS" : "OPTIONS");
            options.forEach(each -> page.item(names(each), text(each)));
        }
        List<CommandSpec> subcommands = subcommands(command);
        if (!subcommands.isEmpty()) {
            page.section("COMMANDS");
            subcommands.forEach(each -> page.item(
                    pageName(each) + "(1)", firstOf(each.usageMessage().description())));
        }
        if (examples.containsKey(command.qualifiedName())) {
            page.section("EXAMPLES").verbatim(examples.get(command.qualifiedName()));
        }
        if (isRoot) {
            page.section("EXIT STATUS");
            Stream.of(ExitCode.values()).forEach(code -> page.item(Integer.toString(code.value()), code.meaning()));
            page.section("ENVIRONMENT");
            ENVIRONMENT.forEach(page::item);
        } else {
            page.section("SEE ALSO")
                    .paragraph("raftkvctl(1) has the options that all commands share, and the exit codes."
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

    /** Lines of the runbooks by the command that they call. */
    private static Map<String, List<String>> examples(Path runbooks, CommandSpec root) throws IOException {
        Map<String, List<String>> found = new LinkedHashMap<>();
        try (Stream<Path> pages = Files.list(runbooks)) {
            for (Path page : pages.filter(each -> each.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                for (String line : Files.readAllLines(page)) {
                    if (line.startsWith("raftkvctl ")) {
                        List<String> of = found.computeIfAbsent(called(root, line), name -> new ArrayList<>());
                        if (of.size() < EXAMPLES_MAX && !of.contains(line)) {
                            of.add(line);
                        }
                    }
                }
            }
        }
        return found;
    }

    private static String called(CommandSpec root, String line) {
        CommandSpec command = root;
        for (String word : line.split(" ")) {
            if (command.subcommands().containsKey(word)) {
                command = command.subcommands().get(word).getCommandSpec();
            }
        }
        return command.qualifiedName();
    }

    /** Text with the few requests of {@code man}(7) that these pages need. */
    private static final class Roff {
        private final StringBuilder text = new StringBuilder();

        void title(String name, String source) {
            text.append(".TH \"").append(escaped(name.toUpperCase(java.util.Locale.ROOT)));
            text.append("\" 1 \"\" \"").append(escaped(source)).append("\" \"RaftKV\"\n.nh\n.ad l\n");
        }

        Roff section(String heading) {
            text.append(".SH ").append(heading).append('\n');
            return this;
        }

        Roff bold(String words) {
            text.append(".B ").append(escaped(words)).append('\n');
            return this;
        }

        Roff line(String words) {
            text.append(escaped(words)).append('\n');
            return this;
        }

        void paragraph(String words) {
            text.append(".PP\n");
            line(words);
        }

        void item(String term, String words) {
            text.append(".TP\n.B ").append(escaped(term)).append('\n');
            line(words);
        }

        void verbatim(List<String> lines) {
            text.append(".nf\n");
            lines.forEach(this::line);
            text.append(".fi\n");
        }

        String text() {
            return text.toString();
        }

        /** A hyphen is typed, so it must stay one; a line that began with a dot or an apostrophe would be a request. */
        private static String escaped(String words) {
            String plain = words.replace("\\", "\\e").replace("-", "\\-").replace("\n", " ");
            return plain.startsWith(".") || plain.startsWith("'") ? "\\&" + plain : plain;
        }
    }
}
