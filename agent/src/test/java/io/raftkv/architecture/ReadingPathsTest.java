package io.raftkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the architecture and internals pages list each class under its actual package. */
class ReadingPathsTest {
    private static final List<String> MODULES = List.of("agent/core", "agent", "ctl");
    private static final Pattern CLASS_LIST = Pattern.compile("`([a-z][a-z0-9.]*)`:((?:,?\\s+`[A-Z]\\w+`)+)");
    private static final Pattern CLASS_NAME = Pattern.compile("`(\\w+)`");

    @Test
    void shouldNameOnlyExistingClasses() throws IOException {
        List<String> classes = classesIn(Path.of("docs/architecture.md"));
        try (Stream<Path> pages = Files.list(Path.of("docs/internals"))) {
            for (Path page : pages.toList()) {
                classes.addAll(classesIn(page));
            }
        }
        assertThat(classes).isNotEmpty().allMatch(ReadingPathsTest::exists, "exists in a module");
    }

    private static List<String> classesIn(Path page) throws IOException {
        List<String> classes = new ArrayList<>();
        Matcher list = CLASS_LIST.matcher(Files.readString(page));
        while (list.find()) {
            Matcher name = CLASS_NAME.matcher(list.group(2));
            while (name.find()) {
                classes.add(list.group(1) + "." + name.group(1));
            }
        }
        return classes;
    }

    private static boolean exists(String className) {
        String source = "src/main/java/io/raftkv/" + className.replace('.', '/') + ".java";
        return MODULES.stream().anyMatch(module -> Files.exists(Path.of("..", module, source)));
    }
}
