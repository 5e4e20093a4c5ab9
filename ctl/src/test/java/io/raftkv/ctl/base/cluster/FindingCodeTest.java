package io.raftkv.ctl.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class FindingCodeTest {
    @ParameterizedTest
    @EnumSource
    void shouldNameAnExistingRunbook(FindingCode code) {
        assertThat(Stream.of("../runbooks", "../runbooks/alerts")
                        .map(directory -> Path.of(directory, code.runbook() + ".md")))
                .anyMatch(Files::exists);
    }

    @Test
    void shouldBeListedInTheManualWithItsRunbook() throws IOException {
        List<String> listed = new ArrayList<>();
        List<String> rows = Files.readAllLines(Path.of("../runbooks/health.md")).stream()
                .dropWhile(line -> !line.equals("## Findings"))
                .dropWhile(line -> !line.startsWith("| `"))
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        for (String row : rows) {
            String[] cells = row.split("\\|");
            for (String name : cells[1].strip().replace("`", "").split(", ")) {
                assertThat(cells[2]).as(name).contains(FindingCode.valueOf(name).runbook() + ".md");
                listed.add(name);
            }
        }

        assertThat(listed).map(FindingCode::valueOf).containsExactlyInAnyOrder(FindingCode.values());
    }
}
