package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.host.SshServer;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code backup follow} over SFTP survives deleted temporary files, lost connections and failed uploads. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
final class ContinuousBackupRecoveryIT {
    @TempDir
    private Path home;

    private KillableCtl ctl;
    private FollowProcess follower;

    @AfterEach
    void stop() throws InterruptedException {
        if (follower != null) {
            follower.kill();
        }
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldResumeReportFailuresAndUploadOnSigterm() throws Exception {
        ctl = new KillableCtl(home, new Random(1));
        ctl.succeed("playground", "start", "--nodes", "1");
        ctl.succeed("context", "use", "playground");
        try (SshServer ssh =
                SshServer.start(Files.createDirectory(home.resolve("sshd")), List.of("Subsystem sftp internal-sftp"))) {
            Path configuration = ssh.clientConfiguration("user", ssh.writeKnownHosts("host"), ssh.port());
            ctl.succeed(
                    "repo", "init", "sftp://node1" + home + "/remote?ssh_config=" + configuration, "--name", "main");

            uploadOnSigterm();
            follower = new FollowProcess(home, "main", Duration.ofMillis(200));
            writeAndAwaitUpload();
            resumeAfterTemporaryFilesAreRemoved(ssh);
            reportFailingUploads();
            assertThat(follower.terminate()).isZero();
            assertThat(follower.output()).containsOnlyOnce("Creating a full backup");
        }
    }

    private void uploadOnSigterm() throws Exception {
        follower = new FollowProcess(home, "main", Duration.ofHours(1));
        follower.await(
                "the first step ends",
                () -> ctl.succeed("backup", "status", "-o", "json").out().contains("ended_millis"));
        assertThat(backupStatus()).as("the status of a running backup").doesNotContain("exit 0");
        ctl.succeed("kv", "put", "last", "1");

        assertThat(follower.terminate()).isZero();

        assertThat(backupStatus()).as(follower.output()).contains("every change is backed up");
    }

    private void resumeAfterTemporaryFilesAreRemoved(SshServer ssh) throws Exception {
        remove(Path.of("/tmp"), "raftkvctl-ssh-" + follower.handle().pid() + "-*");
        remove(home, "raftkv-drill-*");
        ssh.cutConnections();
        writeAndAwaitUpload();
        // The metrics are up to a second old, so this outage's lag could be mistaken for the next outage's.
        follower.await(
                "the lag is cleared",
                () -> !backupStatus().contains("FAILING")
                        && !ctl.succeed("status").out().contains("BACKUP_LAGGING"));
    }

    private void reportFailingUploads() throws Exception {
        Path incoming = home.resolve("remote/incoming");
        follower.signal("STOP");
        new LocalDisk().deleteTree(incoming);
        Files.createFile(incoming);
        follower.signal("CONT");
        ctl.succeed("kv", "put", "pending", "1");

        follower.await("status shows the lag", () -> ctl.succeed("status").out().contains("BACKUP_LAGGING"));
        ctl.succeed("health");
        assertThat(ctl.ctl("report", "--no-hosts").out()).containsPattern("continuous backup is \\S+ behind");
        assertThat(backupStatus()).contains("behind  FAILING: ");
        assertThat(ctl.ctl("doctor", "--no-hosts").out()).contains("the last upload to main failed", "incoming");

        Files.delete(incoming);
        follower.await("the error is cleared", () -> !backupStatus().contains("FAILING"));
    }

    private void writeAndAwaitUpload() throws Exception {
        int stored = follower.storedIds().size();
        ctl.succeed("kv", "put", "key", "value" + stored);
        follower.await("the write is stored", () -> follower.storedIds().size() > stored);
    }

    private String backupStatus() {
        return ctl.succeed("backup", "status").out();
    }

    private static void remove(Path parent, String glob) throws IOException {
        List<Path> matches = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent, glob)) {
            entries.forEach(matches::add);
        }
        assertThat(matches).isNotEmpty();
        for (Path match : matches) {
            new LocalDisk().deleteTree(match);
        }
    }
}
