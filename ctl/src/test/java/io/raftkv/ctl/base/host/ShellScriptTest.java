package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that hosts receive the scripts that ShellCheck checked, with their sourced files inlined. */
final class ShellScriptTest {
    private static final Path SOURCES = Path.of("src/main");
    private static final Path SCRIPTS = SOURCES.resolve("resources/io/raftkv/ctl/scripts");
    private static final Pattern REFERENCE = Pattern.compile("(?m)(?:\"|^\\. \\./)([\\w-]+\\.sh)(?:\"|$)");

    static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void shouldOnlyInlineSourcedFiles(String script) throws IOException {
        String expected = Files.readString(SCRIPTS.resolve(script));
        for (String shared : scripts()) {
            expected = expected.replace(". ./" + shared + "\n", Files.readString(SCRIPTS.resolve(shared)));
        }

        assertThat(ShellScript.load(script)).isEqualTo(expected);
    }

    /** A source line that the loader missed would run a file from the host's working directory as root. */
    @ParameterizedTest
    @MethodSource("scripts")
    void shouldNotSourceFilesOnHost(String script) {
        assertThat(ShellScript.load(script)).doesNotContainPattern("(?m)(^|[;&|{(]|\\b(then|else|do)) *\\. ");
    }

    /** Many scripts run only in the slow tests on real hosts, which would reveal a misspelled name much later. */
    @Test
    void shouldHaveExactlyTheReferencedScripts() throws IOException {
        Set<String> referenced = new HashSet<>();
        try (Stream<Path> files = Stream.concat(Files.walk(SOURCES.resolve("java")), Files.list(SCRIPTS))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                REFERENCE.matcher(Files.readString(file)).results().forEach(match -> referenced.add(match.group(1)));
            }
        }

        assertThat(scripts()).containsExactlyInAnyOrderElementsOf(referenced);
    }
}
