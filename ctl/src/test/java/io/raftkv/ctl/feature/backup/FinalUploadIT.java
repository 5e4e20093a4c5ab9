package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops continuous backup just after nodes have failed, before any upload has noticed the failure. */
@Tag("weekly-processes")
final class FinalUploadIT {
    @TempDir
    private Path home;

    @Test
    void shouldUploadFromAnotherNodeOnSigtermAndReportIfNoNodeIsLeft() throws Exception {
        try (FollowedPlayground cluster = new FollowedPlayground(home)) {
            cluster.run("repo", "init", home + "/backups", "--name", "main");
            FollowProcess follower = cluster.follow("main", Duration.ofHours(1));
            follower.awaitStored(1);
            cluster.run("kv", "put", "last", "1");
            long index = cluster.committedIndex();
            cluster.run("playground", "kill", cluster.leader());

            assertThat(follower.terminate()).as(follower.output()).isZero();
            assertThat(follower.storedIndex()).isGreaterThanOrEqualTo(index);

            cluster.run("kv", "put", "last", "2");
            index = cluster.committedIndex();
            follower.start();
            follower.awaitStored(index);
            cluster.run("playground", "stop");

            assertThat(follower.terminate()).as(follower.output()).isEqualTo(ExitCode.PARTIAL.value());
        }
    }
}
