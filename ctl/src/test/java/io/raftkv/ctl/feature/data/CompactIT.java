package io.raftkv.ctl.feature.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.LiveFiles;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.http.RawClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Searches the nodes' files for a deleted secret, which a compaction must either purge or report. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
final class CompactIT {
    /** Has no repetition, so that compression leaves it searchable. */
    private static final String SECRET = "q7Zp1xLw9VbN3kTr";

    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    private Path home;

    private KillableCtl ctl;

    @AfterEach
    void stop() {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldPurgeAReceivedSnapshotAndTheHistoryWithoutInterruptingContinuousBackup() throws Exception {
        start("--nodes 3");
        run("revisions enable --yes");
        run("playground kill node3");
        run("kv put password " + SECRET);
        assertThat(compactExpectingWarnings()).contains("node3 was not compacted", "compact --node node3");
        run("playground start node3");
        run("wait --for=healthy");
        Await.that(
                "node3 has received a snapshot",
                SOON,
                () -> filesWithSecret().stream().anyMatch(file -> file.contains("node3/data/raft/snapshot/snapshot_")));
        run("repo init " + home.resolve("repo") + " --name main");
        Process follower = ctl.start("backup", "follow", "--interval", "2s");
        try {
            Await.that(
                    "there is a backup",
                    SOON,
                    () -> ctl.ctl("backup", "status").out().contains("restorable "));
            run("kv put password " + SECRET);
            run("kv delete password");
            run("snapshot create --node node1");

            run("compact --yes");

            assertThat(filesWithSecret()).isEmpty();
            run("kv put later value");
            Await.that(
                    "every change is backed up",
                    SOON,
                    () -> ctl.ctl("backup", "status").out().contains("every change is backed up"));
            assertThat(run("backup status").out())
                    .containsOnlyOnce("restorable ")
                    .doesNotContain("gap ");
        } finally {
            follower.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldNameTheFilesThatASlowListKeeps() throws IOException {
        start("--nodes 1 --consul");
        run("kv put password " + SECRET);
        try (RawClient slow = connect()) {
            // The list must exceed the socket buffers.
            for (int i = 0; i < 24; i++) {
                slow.put("/keys/big/" + i, "x".repeat(1_000_000));
            }
            assertThat(slow.get("/v1/kv/big/?recurse").status()).isEqualTo(200);
            run("kv delete password");

            assertSecretIsReported("slow list");

            slow.chunks(); // finishes the download
        }
        run("compact --yes --node node1");
        assertThat(filesWithSecret()).isEmpty();
    }

    @Test
    void shouldNameTheSnapshotThatARunningBackupKeeps() throws IOException {
        start("--nodes 1");
        run("kv put password " + SECRET);
        byte[] incompressible = new byte[1_000_000];
        new Random(1).nextBytes(incompressible);
        try (RawClient slow = connect()) {
            for (int i = 0; i < 24; i++) {
                slow.request("PUT", "/keys/big/" + i, incompressible);
            }
            assertThat(slow.get("/admin/backup").status()).isEqualTo(200);
            run("kv delete password");

            assertSecretIsReported("is reading an old snapshot");

            slow.chunks(); // finishes the download
        }
        run("compact --yes --node node1");
        assertThat(filesWithSecret()).isEmpty();
    }

    @Test
    void shouldKeepTheWalUntilTheNextBackupAndNeverDeleteSetAsideData() throws Exception {
        start("--nodes 1");
        run("repo init " + home.resolve("repo") + " --name main");
        run("backup create --incremental");
        run("kv put password " + SECRET);
        run("kv delete password");
        String advice = "backup create --incremental --repo main";

        assertSecretIsReported(advice);

        assertThat(run(advice).out()).contains("based on");
        Await.that("the node has deleted the WAL", SOON, () -> filesWithSecret().isEmpty());
        run("compact --yes");

        for (String directory : List.of("data.backup.1", "data.removed.1", "data/set-aside/1")) {
            Files.writeString(
                    Files.createDirectories(playground().resolve("node1/" + directory))
                            .resolve("1.wal"),
                    SECRET);
        }
        assertSecretIsReported("set-aside data is never deleted");
        assertThat(filesWithSecret()).hasSize(3);
    }

    private void assertSecretIsReported(String explanation) throws IOException {
        String warnings = compactExpectingWarnings();
        assertThat(warnings).contains(explanation);
        List<String> named = List.of(warnings.split("[,\\s]+"));
        assertThat(filesWithSecret())
                .as(warnings)
                .isNotEmpty()
                .allMatch(file -> named.stream().anyMatch(Path.of(file)::startsWith));
    }

    private String compactExpectingWarnings() {
        CtlRun run = ctl.ctl("compact", "--yes");
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.PARTIAL);
        return run.err();
    }

    private void start(String options) {
        ctl = new KillableCtl(home, new Random(1));
        run("playground start " + options);
        run("context use playground");
    }

    private RawClient connect() throws IOException {
        return RawClient.connect(URI.create(ctl.agents().get("node1")).getPort());
    }

    private CtlRun run(String command) {
        return ctl.succeed(command.split(" "));
    }

    private Path playground() {
        return home.resolve(".local/state/raftkvctl/playgrounds/playground");
    }

    private List<String> filesWithSecret() throws IOException {
        return LiveFiles.containing(playground(), SECRET);
    }
}
