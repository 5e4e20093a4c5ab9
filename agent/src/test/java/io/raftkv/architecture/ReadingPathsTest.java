package io.raftkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A newcomer follows one write and one backup from file to file: the files are there, and they are few. */
class ReadingPathsTest {
    private static final Path DOCUMENT = Path.of("docs/architecture.md");
    private static final int FILES_OF_A_WRITE_MAX = 30;
    private static final int FILES_OF_A_BACKUP_MAX = 25;
    private static final Pattern PLACE = Pattern.compile("`([a-z][a-z.]*)`:((?:[^`;|]*`[A-Z]\\w+`)+)");
    private static final Pattern FILE = Pattern.compile("`([A-Z]\\w+)`");

    @Test
    void shouldKeepDocumentedWritePathShort() throws IOException {
        assertThat(files("## The path of a write")).hasSizeBetween(20, FILES_OF_A_WRITE_MAX);
    }

    @Test
    void shouldKeepDocumentedBackupPathShort() throws IOException {
        assertThat(files("## The path of a backup")).hasSizeBetween(15, FILES_OF_A_BACKUP_MAX);
    }

    /** Those that the tables of a section name, each of which must exist. */
    private static Set<Path> files(String heading) throws IOException {
        String text = Files.readString(DOCUMENT);
        int from = text.indexOf(heading);
        assertThat(from).as(heading).isNotNegative();
        String section = text.substring(from, text.indexOf("\n## ", from + 1));
        Set<Path> files = new LinkedHashSet<>();
        section.lines().filter(line -> line.startsWith("|")).forEach(line -> {
            Matcher place = PLACE.matcher(line);
            while (place.find()) {
                Matcher file = FILE.matcher(place.group(2));
                while (file.find()) {
                    files.add(source(place.group(1), file.group(1)));
                }
            }
        });
        assertThat(files).allSatisfy(file -> assertThat(file).exists());
        return files;
    }

    private static Path source(String place, String type) {
        Path module = Path.of(place.startsWith("ctl") ? "../ctl" : "");
        return module.resolve("src/main/java/io/raftkv")
                .resolve(place.replace('.', '/'))
                .resolve(type + ".java");
    }
}
