package io.raftkv.it.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs a node on a small file system that fills up or becomes read-only. While the free space is below
 * {@code storage.reserve}, puts are rejected with 507.
 */
class FullDiskIT {
    private static final int SIZE_MEBIBYTES = 96;
    private static final long MEBIBYTE = 1 << 20;
    private static final int EXIT_FATAL = 70;
    private static final int EXIT_NOT_STARTED = 1;
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int REQUESTS_MAX = 2_000;

    @RegisterExtension
    @Order(1)
    final TestCluster cluster = new TestCluster();

    @RegisterExtension
    @Order(2)
    final LoopDisks disks = new LoopDisks(cluster);

    private final List<String> acknowledged = new ArrayList<>();
    private TestNode node;

    @BeforeEach
    void putTheNodeOnItsOwnDisk() {
        node = cluster.newNode("node1").set("raft.bootstrap", "true").set("wal.segment_size", "1MiB");
        disks.under(node, SIZE_MEBIBYTES);
    }

    @Test
    void shouldRejectPutsBelowDiskReserveUntilSpaceIsFreed() throws IOException {
        String etcd = "127.0.0.1:" + FreePorts.next();
        node.set("etcd.addr", etcd);
        startWithReserve("16MiB");
        write(20, 100);

        disks.of(node).fillLeaving(8 * MEBIBYTE);

        TestResponse refused = Await.until("refusal", SOON, () -> {
            TestResponse response = node.put("too-much", "1");
            return response.status() == 201 ? null : response;
        });
        assertThat(refused.status()).isEqualTo(507);
        assertThat(refused.code()).isEqualTo("NO_SPACE");
        assertThat(node.get("/keys/" + acknowledged.get(0)).status()).isEqualTo(200);
        assertThat(node.delete(acknowledged.remove(0)).status()).isEqualTo(204);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        TestNode second = cluster.joining("node2", node).start();
        cluster.awaitVoters(2);
        assertThat(second.put("too-much", "1").status()).isEqualTo(507);
        assertThat(Http.send("GET", "http://" + etcd + "/livez", null).status())
                .as("the etcd port stays open")
                .isEqualTo(200);
        assertThat(node.post("/cluster/remove", "{\"node_id\":\"node2\"}").status())
                .isEqualTo(200);
        second.kill9();

        disks.of(node).freeSpace();
        Await.that("room again", SOON, () -> node.put("fits", "1").status() == 201);
        acknowledged.add("fits");
        assertAcknowledgedKeysIntact();
    }

    /** Overwriting one large value grows the WAL, but not the state. */
    @Test
    @Tag("weekly-processes")
    void shouldCompactWalToFreeDiskSpace() throws IOException {
        node.set("wal.compaction_margin", "0")
                .set("storage.snapshot_min_interval", "1s")
                .set("limits.memory", "256MiB");
        startWithReserve("32MiB");
        String value = value("large", 1_000_000);
        for (int i = 0; i < 30; i++) {
            assertThat(node.put("large", value).status()).isEqualTo(201);
        }

        disks.of(node).fillLeaving(28 * MEBIBYTE);

        Await.that("refusal", SOON, () -> node.put("large", value).status() == 507);
        Await.that("room again", SOON, () -> node.put("large", value).status() == 201);
    }

    /** The node is a follower of an idle leader, and its snapshot links the tables with the deleted values. */
    @Test
    @Tag("weekly-processes")
    void shouldReclaimTheSpaceOfDeletedKeys() throws IOException {
        startWithShortWal();
        fillDiskAndDeleteKeys();
    }

    /** A deletion only moves the value into the history, which the leader must prune for the follower. */
    @Test
    @Tag("weekly-processes")
    void shouldReclaimSpaceWithTheRevisionHistory() throws IOException {
        startWithShortWal();
        assertThat(Http.send("PUT", node.url("/admin/revisions"), null).status())
                .isEqualTo(200);
        fillDiskAndDeleteKeys();
    }

    @Test
    @Tag("weekly-processes")
    void shouldNameTheFollowerWhoseLowDiskErasesTheRevisionHistory() throws IOException {
        node.set("storage.reserve", "32MiB");
        TestNode leader = cluster.joining("node2", node);
        cluster.joining("node3", node);
        cluster.startTogether();
        Await.that(
                "history",
                SOON,
                () -> Http.send("PUT", node.url("/admin/revisions"), null).status() == 200);
        Await.that("node2 leads", SOON, () -> {
            node.post("/cluster/transfer", "{\"node_id\":\"node2\"}");
            return cluster.awaitLeader() == leader;
        });
        write(6, 1_000_000);
        assertAcknowledgedKeysIntact();

        disks.of(node).fillLeaving(30 * MEBIBYTE);

        Await.that(
                "an event that names the follower",
                SOON,
                () -> leader.get("/admin/events").json().findValues("details").stream()
                        .anyMatch(details -> details.path("cause").asText().equals("LOW_DISK")
                                && details.path("member").asText().equals("node1")));
    }

    private void startWithShortWal() {
        node.set("limits.memory", "256MiB").set("wal.compaction_margin", "0");
        startWithReserve("32MiB");
    }

    private void fillDiskAndDeleteKeys() throws IOException {
        TestNode leader = cluster.joining("node2", node).start();
        cluster.awaitVoters(2);
        assertThat(node.post("/cluster/transfer", "{}").status()).isEqualTo(200);
        Random random = new Random(1);
        byte[] incompressible = new byte[750_000];
        for (int i = 0; i < 20; i++) {
            random.nextBytes(incompressible);
            assertThat(leader.put("large-" + i, Base64.getEncoder().encodeToString(incompressible))
                            .status())
                    .isEqualTo(201);
        }
        write(5, 100);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        // The WAL reports its new size before it has deleted the segments, so wait for the files.
        Await.that("deleted WAL segments", SOON, () -> walSegments() <= 2);
        Await.that("refusal", SOON, () -> {
            disks.of(node).fillLeaving(26 * MEBIBYTE);
            return leader.put("fits", "1").status() == 507;
        });

        for (int i = 0; i < 20; i += 2) {
            assertThat(leader.delete("large-" + i).status()).isEqualTo(204);
        }

        Await.that("free space", SOON, () -> leader.put("fits", "1").status() == 201);
        node.kill9().start();
        cluster.awaitReady(node);
        assertThat(node.getServed("/keys/large-19").text())
                .isEqualTo(Base64.getEncoder().encodeToString(incompressible));
        assertAcknowledgedKeysIntact();
    }

    @Test
    @Tag("weekly-processes")
    void shouldTransferLeadershipToNodeWithDiskSpace() throws IOException {
        node.set("storage.reserve", "16MiB");
        cluster.joining("node2", node);
        cluster.joining("node3", node);
        cluster.startTogether();
        Await.that("node1 leads", SOON, () -> {
            node.post("/cluster/transfer", "{\"node_id\":\"node1\"}");
            return cluster.awaitLeader() == node;
        });
        write(20, 100);

        disks.of(node).fillLeaving(8 * MEBIBYTE);

        Await.that("another leads", SOON, () -> cluster.awaitLeader() != node);
        assertThat(node.put("fits", "1").status()).as("through the full node").isEqualTo(201);
        acknowledged.add("fits");
        assertAcknowledgedKeysIntact();
    }

    @Test
    @Tag("weekly-processes")
    void shouldNotAdviseReplacingIntactDataWhenTheDiskIsTooFullToStart() throws IOException {
        startWithReserve("0");
        write(20, 100);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        node.terminate();

        // The copy of the snapshot still fits, but the files that RocksDB writes when it opens the copy do not.
        disks.of(node).fillLeaving(44 * 1024);
        assertThat(node.launch().awaitExit()).isIn(EXIT_NOT_STARTED, EXIT_FATAL);
        assertThat(node.logTail()).contains("the data disk is full").doesNotContain("raftkvctl replace");

        disks.of(node).freeSpace();
        cluster.awaitReady(node.start());
        assertAcknowledgedKeysIntact();
    }

    /** The reserve is zero, so clients write until the disk is completely full. */
    @Test
    void shouldLoseNoWritesWhenDiskFillsCompletely() throws IOException {
        startWithReserve("0");
        write(20, 100);
        disks.of(node).fillLeaving(2 * MEBIBYTE);

        writeUntilExit();

        disks.of(node).fillLeaving(0);
        assertThat(node.launch().awaitExit()).isIn(EXIT_NOT_STARTED, EXIT_FATAL);
        assertThat(node.logTail()).contains("No space left on device");
        disks.of(node).freeSpace();
        node.start();
        cluster.awaitReady(node);
        assertAcknowledgedKeysIntact();
        write(5, 100);
        assertAcknowledgedKeysIntact();
    }

    @Test
    @Tag("weekly-processes")
    void shouldExitWhenFileSystemBecomesReadOnly() throws IOException {
        startWithReserve("1MiB");
        write(20, 100);

        disks.of(node).becomeReadOnly();

        writeUntilExit();
        assertThat(node.logTail())
                .contains("fatal error, the agent stops now")
                .contains(node.data().toString())
                .contains("remedy=\"check the disk");
        assertThat(node.launch().awaitExit()).isEqualTo(EXIT_NOT_STARTED);
        disks.of(node).mountReadOnly();
        assertThat(node.launch().awaitExit()).isEqualTo(EXIT_NOT_STARTED);
        assertThat(node.logTail())
                .contains("cannot write to the data directory")
                .contains("Read-only file system");
        disks.of(node).mountAgain();
        node.start();
        cluster.awaitReady(node);
        assertAcknowledgedKeysIntact();
        write(5, 100);
        assertAcknowledgedKeysIntact();
    }

    private long walSegments() throws IOException {
        try (Stream<Path> files = Files.list(node.data())) {
            return files.filter(file -> file.toString().endsWith(".wal")).count();
        }
    }

    private void startWithReserve(String reserve) {
        node.set("storage.reserve", reserve).start();
        cluster.awaitReady(node);
    }

    private void write(int count, int bytes) throws IOException {
        for (int i = 0; i < count; i++) {
            String key = "key-" + acknowledged.size() + "-" + bytes;
            assertThat(node.put(key, value(key, bytes)).status()).isEqualTo(201);
            acknowledged.add(key);
        }
    }

    /** Writes until the process exits, and records the acknowledged keys. */
    private void writeUntilExit() {
        for (int i = 0; node.isAlive(); i++) {
            assertThat(i).as("requests to a node that should have ended").isLessThan(REQUESTS_MAX);
            String key = "filling-" + i + "-100000";
            try {
                if (node.put(key, value(key, 100_000)).status() == 201) {
                    acknowledged.add(key);
                }
            } catch (IOException unanswered) {
                break;
            }
        }
        assertThat(node.awaitExit()).isEqualTo(EXIT_FATAL);
    }

    private void assertAcknowledgedKeysIntact() throws IOException {
        for (String key : acknowledged) {
            TestResponse response = node.get("/keys/" + key);
            assertThat(response.status()).as(key).isEqualTo(200);
            int bytes = key.equals("fits") ? 1 : Integer.parseInt(key.substring(key.lastIndexOf('-') + 1));
            assertThat(response.text()).as(key).isEqualTo(key.equals("fits") ? "1" : value(key, bytes));
        }
    }

    private static String value(String key, int bytes) {
        return key.repeat(bytes / key.length() + 1).substring(0, bytes);
    }
}
