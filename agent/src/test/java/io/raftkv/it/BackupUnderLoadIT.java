package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.campaign.Campaign;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.SequentialWriters;
import io.raftkv.it.cluster.StreamedBackup;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Takes backups under full write load, and interrupts some by disconnecting or by killing the node. An interrupted
 * backup must fail verification. A complete backup must restore to a single point in the clients' writes.
 */
@Tag("seeded")
final class BackupUnderLoadIT {
    private static final int RUNS = 4;
    private static final int TORTURE_RUNS = 200;
    private static final int WRITERS = 4;
    /** Throttles the stream, so that the node is still sending when the backup is interrupted. */
    private static final String THROTTLED = "?rate=8000&stall=5";

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private int completeBackups;
    private int interruptedBackups;

    @Test
    void shouldProduceCompleteConsistentBackupOrNone() throws Exception {
        cluster.configureNewNodes(
                node -> node.set("storage.snapshot_every", "2000").set("storage.snapshot_min_interval", "1s"));
        cluster.voters(3);
        cluster.awaitLeader();
        try (SequentialWriters writers = SequentialWriters.start(cluster, WRITERS)) {
            writers.awaitMore(2_000);
            Campaign.of("backups under load", RUNS, TORTURE_RUNS).forEachSeed(seed -> backUp(writers, seed));
        }
        assertThat(completeBackups).isPositive();
        assertThat(interruptedBackups).isPositive();
    }

    private void backUp(SequentialWriters writers, long seed) throws Exception {
        Random random = new Random(seed);
        TestNode source = random.nextInt(3) == 0 ? cluster.awaitLeader() : cluster.awaitFollower();
        Path archive = cluster.home().resolve("backup-" + seed + ".tar.gz");
        long[] acknowledged = writers.acknowledged();
        double fraction = random.nextDouble() * 0.7;
        boolean complete;
        switch ((int) (seed % 4)) {
            case 0 -> complete = StreamedBackup.of(source, THROTTLED).cutAt(archive, fraction);
            case 1 -> complete = StreamedBackup.of(source, THROTTLED).readTo(archive, fraction, source::kill9);
            default -> complete = StreamedBackup.of(source, "").readTo(archive, 1, () -> {});
        }
        long[] attempted = writers.attempted();
        if (!source.isAlive()) {
            source.start();
            cluster.awaitReady(source);
        }
        if (complete) {
            completeBackups++;
            assertRestoresToOnePointInTime(archive, writers, acknowledged, attempted, "restored-" + seed);
        } else {
            interruptedBackups++;
            assertThatThrownBy(() -> verify(archive)).isInstanceOf(BackupInvalidException.class);
        }
        Files.deleteIfExists(archive);
    }

    private static VerifiedBackup verify(Path archive) throws IOException {
        return new BackupVerifier(new LocalDisk()).verify(archive, BackupProgressListener.NONE);
    }

    private void assertRestoresToOnePointInTime(
            Path archive, SequentialWriters writers, long[] acknowledged, long[] attempted, String id)
            throws IOException {
        VerifiedBackup verified = verify(archive);
        TestNode restored = cluster.newNode(id).set("raft.enabled", "false");
        new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(RestorePoint.endOf(verified), restored.data(), Optional.empty(), BackupProgressListener.NONE);
        restored.start();
        cluster.awaitReady(restored);
        try {
            writers.requireOneInstant(restored, acknowledged, attempted);
        } finally {
            restored.kill9();
            cluster.forget(restored);
        }
    }
}
