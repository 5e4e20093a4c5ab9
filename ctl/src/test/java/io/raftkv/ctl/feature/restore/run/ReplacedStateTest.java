package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.feature.restore.point.RestoreCost;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.point.RestorePreview;
import io.raftkv.ctl.feature.restore.run.ReplacedCluster.ReplacedState;
import io.raftkv.disk.LocalDisk;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the data loss from restoring a stopped cluster is calculated from the WALs of its local nodes. */
final class ReplacedStateTest {
    private static final UUID CLUSTER = UUID.fromString("7f3a0000-0000-4000-8000-000000000001");
    private static final ClusterStatus UNREACHABLE_CLUSTER = new ClusterStatus(
            "prod",
            null,
            null,
            ClusterVerdict.UNREACHABLE,
            "",
            null,
            0,
            0,
            List.of(),
            List.of(),
            ContextDrift.NONE,
            null);

    @TempDir
    private Path home;

    /** Writes a WAL in which each entry is a group commit of two client puts and one system put. */
    private Path writeLog(String name, long epoch, long lastIndex) throws IOException {
        Mutation put = new Mutation.Put(Bytes.utf8("key"), Bytes.utf8("value"));
        CommandGroup group = new CommandGroup(
                1_700_000_000_000L,
                List.of(
                        new Command.Write(KeyNamespace.DATA, List.of(), List.of(put, put)),
                        new Command.Write(KeyNamespace.SYSTEM, List.of(), List.of(put))));
        Path directory = Files.createDirectory(home.resolve(name));
        WalOptions options = new WalOptions(4096, CLUSTER, epoch);
        try (Wal wal = WalRecovery.open(new LocalDisk(), directory, options, WalListener.NONE)
                .wal()) {
            for (long index = 1; index <= lastIndex; index++) {
                byte[] payload = CommandCodec.encode(group);
                wal.append(List.of(new WalEntry(1, index, WalEntryType.DATA, group.stampMillis(), payload)));
            }
        }
        return directory;
    }

    private static RestorePreview backupUpTo(long index) {
        RestorePointSummary point = new RestorePointSummary(CLUSTER.toString(), 1, index, 1000, "00", 7, 0, List.of());
        return new RestorePreview(List.of(), point, 1, new RestoreCost(0, 0, 0, 0), Optional.empty());
    }

    private static Optional<ReplacedState> replacedState(Map<String, Path> dataDirectories) {
        return ReplacedState.ofCluster(UNREACHABLE_CLUSTER, dataDirectories, 100, Instant.EPOCH);
    }

    @Test
    void shouldCountLostOperationsFromLongestLog() throws IOException {
        Map<String, Path> dataDirectories = Map.of(
                "node1", writeLog("node1", 1, 120),
                "node2", writeLog("node2", 1, 130),
                "node3", home.resolve("none"));

        assertThat(replacedState(dataDirectories).orElseThrow().describeLoss(backupUpTo(100)))
                .containsExactly("LOST: 60 operations in 30 entries in the log; the log of node2 ends with entry 130,"
                        + " 2023-11-14T22:13:20Z");
    }

    @Test
    void shouldNotCompareIndexesAcrossEpochs() throws IOException {
        assertThat(replacedState(Map.of("node1", writeLog("node1", 2, 120)))
                        .orElseThrow()
                        .describeLoss(backupUpTo(100)))
                .singleElement()
                .asString()
                .startsWith("LOST: everything written after ")
                .contains(" ago, including the cluster's newer epoch");
    }

    @Test
    void shouldReturnEmptyWithoutData() {
        assertThat(replacedState(Map.of("node1", home.resolve("none")))).isEmpty();
    }
}
