package io.raftkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks all modules against the "Code style" section of {@code .github/DEVELOPMENT.md}. */
final class CodeStyleTest {
    private static final Pattern GENERIC_CLASS_NAME = Pattern.compile(".*(Utils?|Manager|Helper|Impl)\\.java");

    private static final Pattern SEEDED = Pattern.compile("(Campaign|Fuzzer)\\.of\\(");

    private static final Pattern UNQUOTED_ARGUMENT =
            Pattern.compile("(?<!Written by )raftkvctl( [\\w-]+)+[ =]\"\\s*\\+\\s*(?!command\\()[a-z]\\w*");

    // The markers are concatenated so that this file does not match the pattern.
    private static final Pattern TODO_MARKER = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|X" + "XX)\\b");

    @Test
    void shouldHaveNoGenericClassNames() throws IOException {
        assertThat(sources()
                        .filter(file ->
                                GENERIC_CLASS_NAME.matcher(file.toString()).matches()))
                .isEmpty();
    }

    @Test
    void shouldHaveNoTodoMarkers() throws IOException {
        assertThat(sources()
                        .filter(file -> lines(file).stream()
                                .anyMatch(line -> TODO_MARKER.matcher(line).find())))
                .isEmpty();
    }

    /** A {@code Campaign} runs a test with many random seeds. The weekly run uses fresh seeds only for tagged tests. */
    @Test
    void shouldTagEverySeededTest() throws IOException {
        assertThat(sources()
                        .filter(file -> !file.endsWith("Fuzzer.java"))
                        .filter(file -> lines(file).stream().anyMatch(SEEDED.asPredicate()))
                        .filter(file -> !lines(file).contains("@Tag(\"seeded\")")))
                .isEmpty();
    }

    /** An unquoted name with a space or a semicolon would turn a printed command into another command. */
    @Test
    void shouldAppendNoUnquotedArgumentToAPrintedCommand() throws IOException {
        assertThat(sources()
                        .filter(file -> file.toString().contains("/ctl/src/main/"))
                        .flatMap(file -> UNQUOTED_ARGUMENT
                                .matcher(String.join("\n", lines(file)))
                                .results()
                                .map(match -> file.getFileName() + ": " + match.group())))
                .as("use ShellCommand.command")
                .isEmpty();
    }

    @Test
    void shouldDocumentEveryPackage() throws IOException {
        List<Path> packages = sources()
                .filter(file -> file.toString().contains("/src/main/java/"))
                .map(Path::getParent)
                .distinct()
                .collect(Collectors.toList());
        assertThat(packages).hasSizeGreaterThan(10);
        assertThat(packages).allMatch(directory -> Files.exists(directory.resolve("package-info.java")));
    }

    private static Stream<Path> sources() throws IOException {
        Path root = Path.of("..").toAbsolutePath().normalize();
        Stream.Builder<Path> found = Stream.builder();
        for (String module : List.of("agent/core", "agent", "ctl")) {
            try (Stream<Path> files = Files.walk(root.resolve(module).resolve("src"))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(found);
            }
        }
        return found.build();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
