package io.raftkv.ctl.feature.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunbookCommandTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({"Incident,Respond", "incident.md,Respond", "raftnoleader,RaftNoLeader", "tuning,Tune", "support,Collect"
    })
    void shouldFindAPageHoweverItsNameIsTyped(String name, String title) {
        assertThat(show(name)).startsWith(title);
    }

    @Test
    void shouldAlignANarrowTableAndLeaveAWideTableAsMarkdown() {
        assertThat(show("damaged-disk"))
                .contains("\nExit code  Meaning\n0          All data is intact.\n10         Some");
        assertThat(show("recovery")).contains("\n| What happened | `raftkvctl` command | What is lost | Page |\n");
    }

    @Test
    void shouldStripEmphasisAsterisksOutsideCode() {
        assertThat(show("incident")).contains("\nDo not delete anything, restore a backup");
        assertThat(show("tuning")).contains("\nThe `wal.batch_*` settings");
    }

    @Test
    void shouldListEveryRunbookOnce() throws IOException {
        Path runbooks = Path.of("../runbooks");
        try (Stream<Path> files = Files.walk(runbooks)) {
            assertThat(RunbookPages.all())
                    .extracting(page -> runbooks.resolve(page.file()))
                    .containsExactlyInAnyOrderElementsOf(files.filter(Files::isRegularFile)
                            .filter(file -> !file.endsWith("README.md"))
                            .toList());
        }
    }

    @Test
    void shouldShowLinkTargets() {
        assertThat(show("interrupted")).contains("(quorum-loss.md)").doesNotContain("](");
    }

    private String show(String page) {
        CtlRun run = CtlRun.with(home).run("runbook", "show", page);
        assertThat(run.status()).as(run.err()).isZero();
        return run.out();
    }
}
