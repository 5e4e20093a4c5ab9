package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A page of the manual, whose code blocks the tests use after replacing the example addresses. */
record Guide(Path page) {
    private static final Pattern SHELL_WORD = Pattern.compile("'([^']*)'|\\S+");

    static Guide forProgram(String name) {
        return new Guide(Path.of("../agent/docs/programs", name + ".md"));
    }

    /**
     * Returns the page's last code block in a language.
     *
     * @param replacements texts that must occur in the block, so that a test never connects to an example address
     */
    String block(String language, Map<String, String> replacements) throws IOException {
        Matcher matcher = Pattern.compile("(?s).*```" + language + "\n(.*?)```").matcher(Files.readString(page));
        assertThat(matcher.lookingAt()).as("%s has a %s block", page, language).isTrue();
        String block = matcher.group(1);
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            assertThat(block).contains(replacement.getKey());
            block = block.replace(replacement.getKey(), replacement.getValue());
        }
        return block;
    }

    /** Returns the first Bash block below a heading. */
    String script(String heading) throws IOException {
        Matcher matcher =
                Pattern.compile("(?s)## " + heading + "\n.*?```bash\n(.*?)```").matcher(Files.readString(page));
        assertThat(matcher.find())
                .as("%s has commands below '%s'", page, heading)
                .isTrue();
        return matcher.group(1);
    }

    /** Returns the arguments of each line that runs a {@code raftkvctl} subcommand. */
    List<List<String>> commands(String subcommand) throws IOException {
        List<List<String>> commands = Files.readAllLines(page).stream()
                .map(String::strip)
                .filter(line -> line.startsWith("raftkvctl " + subcommand))
                .map(Guide::arguments)
                .toList();
        assertThat(commands).as("'%s' in %s", subcommand, page).isNotEmpty();
        return commands;
    }

    private static List<String> arguments(String line) {
        return SHELL_WORD
                .matcher(line)
                .results()
                .skip(1)
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toList();
    }
}
