package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TildeExpanderTest {
    @Test
    void shouldWarnWithBothPathsWhenDirectoryIsNamedTilde(@TempDir Path here) throws Exception {
        String meant = TildeExpander.text("~/backups", here);
        Path literal = Files.createDirectories(here.resolve("~/backups"));
        List<String> warnings = new ArrayList<>();

        assertThat(TildeExpander.text("~/backups", here)).isEqualTo("~/backups");
        TildeExpander.flushWarnings(warnings::add);
        TildeExpander.flushWarnings(warnings::add);

        assertThat(warnings).singleElement().asString().contains(literal.toString(), meant);
    }
}
