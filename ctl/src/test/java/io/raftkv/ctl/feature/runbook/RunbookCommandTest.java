package io.raftkv.ctl.feature.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RunbookCommandTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({"P1,P1:", "p1,P1:", "p2,P2:", "P3.md,P3:", "P4,P4:", "tuning,Tune", "support,Collect"})
    void shouldFindAPageHoweverItsNameIsTyped(String name, String title) {
        assertThat(show(name)).startsWith(title);
    }

    @Test
    void shouldAlignATableThatFitsAndKeepTheRowsOfOneThatDoesNot() {
        assertThat(show("damaged-disk"))
                .contains("\nExit code  Meaning\n0          All data is intact.\n10         Some");
        assertThat(show("support")).contains("\n| File | Contents | Available if the node is down |\n");
    }

    @Test
    void shouldStripEmphasisAsterisksOutsideCode() {
        assertThat(show("tuning")).contains("\nConcurrent puts are grouped into batches (`wal.batch_*`).");
    }

    @ParameterizedTest
    @CsvSource({
        "unusual,anomalies",
        "Rehearse,playground",
        "runbooks/configure.md,config-apply",
        "configuration,config-apply",
        "config-diff,config-apply",
        "lease,interrupted",
        "leader-transfer,restart",
        "restore-keys,undo",
        "speed,benchmark"
    })
    void shouldAcceptThePageNamesOfEarlierReleases(String earlier, String current) {
        assertThat(show(earlier)).isEqualTo(show(current));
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
