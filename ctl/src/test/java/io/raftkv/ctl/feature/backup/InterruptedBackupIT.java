package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InterruptedBackupIT {

    @TempDir
    private Path home;

    @Test
    void shouldRemoveItsLockAndPartialArchiveAfterCtrlC() throws Exception {
        KillableCtl ctl = new KillableCtl(home, new Random(1));
        ctl.succeed("playground", "start", "--nodes", "1");
        try {
            byte[] value = new byte[900_000];
            new Random(1).nextBytes(value);
            ctl.succeed(
                    "kv",
                    "put",
                    "large",
                    "--file",
                    Files.write(home.resolve("value"), value).toString());
            ctl.succeed("repo", "init", home.resolve("repo").toString(), "--name", "main");
            Path incoming = home.resolve("repo/incoming");
            Process backup = ctl.start("backup", "create", "--rate", "64KiB");
            // The two files are the in-progress marker and the partial archive.
            Await.that(
                    "the archive is being written",
                    Duration.ofMinutes(1),
                    () -> incoming.toFile().list().length == 2);

            KillableCtl.signal("INT", backup);

            assertThat(backup.waitFor()).as(ctl.output()).isEqualTo(130);
            assertThat(incoming).isEmptyDirectory();
            assertThat(home.resolve("repo/locks")).isEmptyDirectory();
        } finally {
            ctl.ctl("playground", "stop");
        }
    }
}
