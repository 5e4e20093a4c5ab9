package io.raftkv.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the command line parser accepts every {@code raftkv-agent offline} command in the runbooks. */
class RunbookOfflineCommandsTest {
    private static final Pattern LINE = Pattern.compile("(?:sudo -u raftkv )?raftkv-agent offline (.+)");

    @Test
    void shouldParseEveryOfflineCommandOfTheRunbooks() throws IOException {
        List<String> lines;
        try (Stream<Path> pages = Files.walk(Path.of("../runbooks"))) {
            lines = pages.filter(Files::isRegularFile)
                    .flatMap(RunbookOfflineCommandsTest::lines)
                    .map(LINE::matcher)
                    .filter(matcher -> matcher.matches())
                    .map(matcher -> matcher.group(1))
                    .toList();
        }
        assertThat(lines).hasSizeGreaterThan(3);
        for (String line : lines) {
            String[] words = line.split(" ");
            assertThatCode(() -> OfflineCommand.forArguments(List.of(words)).parseArgs(words))
                    .as(line)
                    .doesNotThrowAnyException();
        }
    }

    private static Stream<String> lines(Path page) {
        try {
            return Files.readAllLines(page).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
