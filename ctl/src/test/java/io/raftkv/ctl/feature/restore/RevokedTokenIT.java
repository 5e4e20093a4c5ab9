package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the procedures that move data do not widen access. The backup contains the admin token {@code leaver}. */
final class RevokedTokenIT {
    @TempDir
    private Path home;

    private KillableCtl ctl;

    private void start(int nodes, String access) {
        ctl = new KillableCtl(home, new Random(1));
        succeed("playground start --nodes " + nodes + " --access " + access);
        succeed("context use playground");
    }

    private void backUpWithLeaver() {
        succeed("token create leaver --role admin --out ~/leaver");
        succeed("backup create ~/backup.tar.gz");
    }

    @AfterEach
    void stop() {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldKeepARevocationWhenAStoppedNodesDirectoryIsRestored() throws IOException {
        start(1, "secured");
        backUpWithLeaver();
        succeed("token revoke leaver --yes");
        succeed("token create later --role read --out ~/later");
        succeed("playground kill node1");

        CtlRun restore = succeed("restore run ~/backup.tar.gz --yes --data-dir " + data(0));
        succeed("node start node1");
        succeed("wait --for=healthy");

        assertLeaverIsRejected();
        succeed("whoami --token-file ~/later");
        assertThat(restore.err()).doesNotContain("after the restore point are unknown");
    }

    @Test
    @Tag("release-processes")
    void shouldTakeTheTokensOfAStoppedClusterFromItsNewestNode() {
        start(3, "secured");
        backUpWithLeaver();
        succeed("playground kill node1");
        revokeLeaverWithoutOneNode();
        succeed("playground kill node2 node3");

        CtlRun restore = succeed("restore run ~/backup.tar.gz --yes");

        assertLeaverIsRejected();
        assertThat(restore.err()).doesNotContain("after the restore point are unknown");
    }

    @Test
    @Tag("release-processes")
    void shouldKeepARevocationThatTheSelectedSurvivorLacks() throws IOException {
        start(4, "secured");
        backUpWithLeaver();
        String cluster = Json.mapper()
                .readTree(succeed("status -o json").out())
                .path("cluster_id")
                .asText();
        succeed("playground kill node1");
        revokeLeaverWithoutOneNode();
        succeed("playground kill node2 node3 node4");
        new LocalDisk().deleteTree(data(2));
        new LocalDisk().deleteTree(data(3));

        succeed("recover quorum --use node1 --lost node3,node4 --yes --accept-data-loss=" + cluster);

        assertLeaverIsRejected();
    }

    @Test
    @Tag("release-processes")
    void shouldRepeatARevocationAfterTheRestoreIsAborted() throws Exception {
        start(2, "secured");
        backUpWithLeaver();
        succeed("token create kept --role read --out ~/kept");
        Process restore = ctl.start("restore", "run", home + "/backup.tar.gz", "--yes");
        String id = ctl.awaitOperation(restore);
        assertThat(ctl.awaitRecords(restore, id, 12))
                .as("the bootstrap node is serving")
                .isTrue();
        restore.destroyForcibly().waitFor();
        revokeLeaverWithoutOneNode();

        CtlRun abort = succeed("op abort " + id + " --yes");

        assertLeaverIsRejected();
        assertThat(abort.err()).contains("revoked the token leaver again");
        succeed("whoami --token-file ~/kept");
    }

    @Test
    @Tag("release-processes")
    void shouldRestoreAndWarnIfTheReplacedDataIsUnreadable() throws IOException {
        start(1, "secured");
        backUpWithLeaver();
        succeed("playground kill node1");
        Path data = Files.createDirectory(home.resolve("data"));
        Files.writeString(data.resolve("0000000000000001.wal"), "not a log");

        assertThat(succeed("restore run ~/backup.tar.gz --yes --data-dir " + data)
                        .err())
                .contains("token revocations after the restore point are unknown");
    }

    @Test
    @Tag("release-processes")
    void shouldProtectTheBackupOfAClusterWithTokensButNoTls() throws Exception {
        start(1, "unsecured");
        succeed("playground kill node1");
        Files.writeString(
                data(0).resolveSibling("config.yaml"),
                "auth: {enabled: true, jwt_secret: " + "s".repeat(32) + "}\n",
                StandardOpenOption.APPEND);
        succeed("node start node1");
        succeed("wait --for=healthy");
        succeed("login --host node1");
        backUpWithLeaver();
        assertDrillAgentRejectsLeaver();

        succeed("playground start --nodes 1 --name test");
        try {
            String restore = "restore run ~/backup.tar.gz --context test --new-cluster-id --yes";
            CtlRun refused = run(restore);
            assertThat(refused.code()).as(refused.err()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).contains("--accept-unsecured");
            succeed(restore + " --accept-unsecured");
        } finally {
            run("playground stop --name test");
        }
    }

    @Test
    @Tag("release-processes")
    void shouldRequireATokenForTheRunbooksInspection() throws Exception {
        start(1, "unsecured");
        succeed("kv put secret 1");
        succeed("backup create ~/backup.tar.gz");
        String address = "127.0.0.1:" + FreePortFinder.choose(1).get(0);
        String script = Files.readString(Path.of("../runbooks/point-in-time.md"))
                .replaceFirst("(?s).*## Inspect past data.*?```bash\n(.*?)```.*", "$1")
                .replaceFirst("--to-time \".*\"", "../backup.tar.gz --yes")
                .replace("127.0.0.1:18080", address)
                .replace("\nraftkv-agent --config", "\nexec raftkv-agent --config");
        Path log = home.resolve("inspection.log");
        ProcessBuilder shell = new ProcessBuilder("bash", "-ec", script)
                .directory(Files.createDirectory(home.resolve("then")).toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        String programs =
                KillableCtl.AGENT + "/bin:" + Path.of("target/dist/bin").toAbsolutePath();
        shell.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        shell.environment().merge("PATH", programs, (path, first) -> first + ":" + path);
        shell.environment().putAll(Map.of("HOME", home.toString(), "USER", "eva", "RAFTKVCTL_ENDPOINTS", address));
        Process agent = shell.start();
        try {
            String get = "kv get secret --endpoints " + address;
            Await.that("the agent serves", KillableCtl.STEP_MAX, () -> {
                assertThat(agent.isAlive()).as(Files.readString(log)).isTrue();
                return run(get + " --token-file ~/then/token").code() == ExitCode.OK;
            });

            assertThat(run(get).code()).isEqualTo(ExitCode.ACCESS_DENIED);
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    private void assertDrillAgentRejectsLeaver() throws Exception {
        try (TemporaryRestoreDirectory directory = TemporaryRestoreDirectory.create(home, leftover -> {})) {
            directory.unpack(
                    new RestorePointSearch(new LocalDisk(), Optional.empty())
                            .find(
                                    List.of(home.resolve("backup.tar.gz")),
                                    RestoreTarget.LATEST,
                                    BackupProgressListener.NONE),
                    Optional.empty(),
                    BackupProgressListener.NONE);
            try (ThrowawayAgent agent =
                    ThrowawayAgent.start(KillableCtl.AGENT.resolve("bin/raftkv-agent"), directory)) {
                agent.awaitReady(KillableCtl.STEP_MAX);
                assertThat(run("kv list --token-file ~/leaver --endpoints "
                                        + agent.client().endpoints().get(0))
                                .code())
                        .as("a drill's agent accepts none of the backup's tokens")
                        .isEqualTo(ExitCode.ACCESS_DENIED);
            }
        }
    }

    private void revokeLeaverWithoutOneNode() {
        CtlRun revoked = run("token revoke leaver --yes");
        assertThat(revoked.code()).as(revoked.err()).isIn(ExitCode.OK, ExitCode.PARTIAL);
    }

    private void assertLeaverIsRejected() {
        assertThat(run("whoami --token-file ~/leaver").code()).isEqualTo(ExitCode.ACCESS_DENIED);
    }

    private Path data(int node) throws IOException {
        return Path.of(Json.mapper()
                .readTree(succeed("context show playground -o json").out())
                .findValuesAsText("data_dir")
                .get(node));
    }

    private CtlRun succeed(String line) {
        return ctl.succeed(line.replace("~", home.toString()).split(" "));
    }

    private CtlRun run(String line) {
        return ctl.ctl(line.replace("~", home.toString()).split(" "));
    }
}
