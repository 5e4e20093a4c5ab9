package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TildeExpanderTest {
    /** An existing directory named {@code ~} takes precedence over the home directory, with a single warning. */
    @Test
    void shouldWarnWithBothPathsWhenDirectoryIsNamedTilde(@TempDir Path workingDirectory) throws Exception {
        String expanded = TildeExpander.text("~/backups", workingDirectory);
        Path literal = Files.createDirectories(workingDirectory.resolve("~/backups"));
        List<String> warnings = new ArrayList<>();

        assertThat(TildeExpander.text("~/backups", workingDirectory)).isEqualTo("~/backups");
        TildeExpander.flushWarnings(warnings::add);
        TildeExpander.flushWarnings(warnings::add);

        assertThat(warnings).singleElement().asString().contains(literal.toString(), expanded);
    }
}
