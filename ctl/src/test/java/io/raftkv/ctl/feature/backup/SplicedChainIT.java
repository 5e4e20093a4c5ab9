package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks a repository that version 1.2.0 wrote for a node whose data directory was reverted after the second of four
 * backups, so that the chain splices two different logs. The last backup overwrites every key, so the end of the chain
 * has the right state.
 */
final class SplicedChainIT {
    private static final Path SPLICED = Path.of("src/test/resources/testdata/spliced-repository");

    @TempDir
    private Path home;

    @BeforeEach
    void copyRepository() throws IOException {
        try (Stream<Path> files = Files.walk(SPLICED)) {
            for (Path file : files.toList()) {
                Files.copy(file, home.resolve("repo").resolve(SPLICED.relativize(file)));
            }
        }
    }

    @Test
    void shouldMarkTheFirstSplicedArchivePermanently() throws IOException {
        Repository repository = Repository.open(DirectoryStorage.of(home.resolve("repo")));
        List<String> ids =
                repository.catalog().entries().stream().map(CatalogEntry::id).toList();

        CtlRun check = run(withAgent(), "repo check --read-data");

        assertThat(check.code()).as(check.err()).isEqualTo(ExitCode.DAMAGED);
        assertThat(check.err()).contains("another history than its parent " + ids.get(1));
        for (String command : List.of(
                "backup verify " + ids.get(2),
                "backup verify --read-data " + ids.get(2),
                "repo check --rebuild --yes")) {
            assertThat(run(withAgent(), command).code()).as(command).isEqualTo(ExitCode.DAMAGED);
        }
        assertThat(repository.problems()).containsOnlyKeys(ids.get(2), ids.get(3));
    }

    @Test
    @Tag("weekly-processes")
    void shouldDetectTheSpliceWhenVerifyingOneBackupsChain() throws IOException {
        Repository repository = Repository.open(DirectoryStorage.of(home.resolve("repo")));
        List<String> ids =
                repository.catalog().entries().stream().map(CatalogEntry::id).toList();

        CtlRun verify = run(withAgent(), "backup verify --read-data --chain");

        assertThat(verify.code()).as(verify.err()).isEqualTo(ExitCode.DAMAGED);
        assertThat(verify.err()).contains("another history than its parent " + ids.get(1));
        assertThat(repository.problems()).containsOnlyKeys(ids.get(2), ids.get(3));
    }

    @Test
    @Tag("weekly-processes")
    void shouldReportAPartialCheckWithoutAnAgent() {
        CtlRun check = run(
                CtlRun.with(home)
                        .environment("RAFTKV_AGENT", home.resolve("missing").toString()),
                "repo check --read-data");

        assertThat(check.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(check.out()).contains("its chain was not replayed");
        assertThat(check.err()).contains("RAFTKV_AGENT");
    }

    private CtlRun run(CtlRun.Setup ctl, String command) {
        return ctl.run((command + " --repo " + home.resolve("repo")).split(" "));
    }

    private CtlRun.Setup withAgent() {
        return CtlRun.with(home).environment("RAFTKV_AGENT", KillableCtl.AGENT + "/bin/raftkv-agent");
    }
}
