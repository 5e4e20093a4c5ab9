package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManPageGeneratorTest {
    private static final Pattern VARIABLE = Pattern.compile("\"(RAFTKVCTL_[A-Z_]+|RAFTKV_LOCK_[A-Z]+|RAFTKV_AGENT)\"");

    @TempDir
    private Path directory;

    @Test
    void shouldContainTheHelpAndItsExamples() throws IOException {
        ManPageGenerator.write(directory);

        assertThat(Files.readString(directory.resolve("raftkvctl-backup-create.1")))
                .contains(".TH \"RAFTKVCTL\\-BACKUP\\-CREATE\" 1")
                .contains(".B raftkvctl backup create\n[OPTIONS] [TARGET]")
                .contains(".B \\-\\-incremental\n")
                .contains(".SH EXAMPLES\n.nf\nraftkvctl backup create");
        assertThat(Files.readString(directory.resolve("raftkvctl.1")))
                .contains(".B 11\nan integrity check failed")
                .contains("raftkvctl\\-restore(1)");
    }

    /** Roff would interpret a line of text that begins with a dot as a request, and would not print it. */
    @Test
    void shouldContainOnlyIntendedRoffRequests() throws IOException {
        ManPageGenerator.write(directory);

        try (Stream<Path> pages = Files.list(directory)) {
            for (Path page : pages.toList()) {
                assertThat(Files.readAllLines(page))
                        .as(page.getFileName().toString())
                        .allMatch(line -> !line.startsWith("'")
                                && (!line.startsWith(".") || line.matches("\\.(TH|SH|B|PP|TP|nf|fi|nh|ad)( .*)?")));
            }
        }
    }

    @Test
    void shouldListEveryVariableThatTheProgramReads() throws IOException {
        Set<String> read = new TreeSet<>();
        try (Stream<Path> sources = Files.walk(Path.of("src/main/java"))) {
            for (Path source : sources.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !file.endsWith("EnvironmentVariableHelp.java"))
                    .toList()) {
                Matcher variable = VARIABLE.matcher(Files.readString(source));
                while (variable.find()) {
                    read.add(variable.group(1));
                }
            }
        }

        assertThat(read).isNotEmpty();
        assertThat(EnvironmentVariableHelp.descriptions().keySet()).containsAll(read);
    }
}
