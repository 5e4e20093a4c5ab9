package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.PreparedBackup;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Mutation;
import io.raftkv.command.SessionOptions;
import io.raftkv.command.StateHeader;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the offline commands replay, print and compare the Consul API's data, which is format version 3. */
final class OfflineConsulTest {
    private static final String SECRET = "secret".repeat(20);

    @TempDir
    private Path home;

    private Path data;

    @BeforeEach
    void chooseDirectory() {
        data = home.resolve("node1");
    }

    @Test
    void shouldReplayToTheRevisionThatTheNodeReached() throws Exception {
        StateHeader expected;
        try (NodeIncarnation node = start()) {
            node.commit(List.of(put("in-snapshot", SECRET), put("tree/a", "1"))).snapshot();
            node.commit(List.of(put("in-wal", SECRET), put("tree/b", "2"), put("large", "x".repeat(1 << 17))));
            long session = enableAndOpenSession(node);
            transact(node, step(StepType.LOCK, "lock", SECRET, -1, session));
            node.write("ends the replay's batch", 300);
            // These steps change nothing, so they take no revision.
            for (String key : List.of("in-snapshot", "in-wal")) {
                transact(node, step(StepType.SET, key, SECRET, 0, 0));
            }
            transact(node, step(StepType.SET, "lock", SECRET, -1, 0));
            transact(node, step(StepType.SET, "in-wal", SECRET.replaceFirst(".$", "!"), 0, 0));
            transact(node, step(StepType.DELETE_PREFIX, "tree/", "", 0, 0));
            // This transaction fails because of its results' size.
            TransactionStep[] tooLarge = new TransactionStep[100];
            Arrays.fill(tooLarge, step(StepType.GET, "large", "", 0, 0));
            tooLarge[0] = step(StepType.SET, "never", "", 0, 0);
            transact(node, tooLarge);
            node.commitTogether(List.of(new Command.EndSession(session, 0)));
            assertThat(node.has("never")).isFalse();
            expected = node.header();
        }

        assertThat(run("inspect", data).out()).contains(expected.keyCount() + " keys, revision " + expected.revision());
        assertThat(run("hash", "--work-dir", home, data).out())
                .contains(expected.hash().toHex());
        assertThat(run("check", data).exitCode()).isZero();
    }

    @Test
    void shouldPrintCommandsAndShowValuesOnlyOnRequest() throws Exception {
        long session;
        try (NodeIncarnation node = start()) {
            session = enableAndOpenSession(node);
            node.commit(List.of(new Mutation.Put(Bytes.utf8("plain"), Bytes.EMPTY, null, 7)));
            transact(
                    node,
                    step(StepType.SET_IF_REVISION, "new", "", 0, 0),
                    step(StepType.LOCK, "leader", SECRET, -1, session));
            node.commitTogether(List.of(new Command.Prune(2, List.of(Bytes.utf8("gone/old")))));
        }

        assertThat(run("wal-dump", data).out())
                .containsSubsequence(
                        "enables the Consul API for datacenter dc1",
                        "opens a session without a TTL  behavior release  lock delay 15000 ms  node node1",
                        "put plain  0 bytes  flags 7",
                        "transaction with 2 steps:",
                        "set_if_revision new  0 bytes  revision 0",
                        "lock leader  120 bytes  session " + session + "  flags 18446744073709551615",
                        "floor to at least 2",
                        "prune system gone/old");
        assertThat(run("wal-dump", "-o", "json", data).out())
                .contains("\"flags\":\"7\"")
                .doesNotContain(SECRET);
        assertThat(run("wal-dump", "--values", data).out()).contains(SECRET);
        assertThat(run("history", "--work-dir", home, data).out())
                .contains("leader  120 bytes  flags 18446744073709551615  holder " + session);
    }

    @Test
    void shouldCountNewFlagsOrHolderAsChange() throws Exception {
        Path before;
        try (NodeIncarnation node = start()) {
            long session = enableAndOpenSession(node);
            before = node.commit(List.of(put("a", "v"), put("b", "v")))
                    .snapshot()
                    .directory();
            transact(node, step(StepType.SET, "a", "v", 7, 0), step(StepType.LOCK, "b", "v", 0, session));
            node.snapshot();
        }

        JsonNode diff = Json.mapper()
                .readTree(run("snapshot-diff", "--keys=9", "-o", "json", before, data)
                        .out());

        assertThat(diff.at("/changed/keys").asInt()).isEqualTo(2);
        assertThat(diff.path("keys").findValuesAsText("kind")).containsExactly("flags", "holder");
    }

    @Test
    void shouldRaiseBackupVersionOnlyIfTheArchivedWalNeedsIt() throws Exception {
        try (NodeIncarnation node = start()) {
            Path snapshot = node.write("a", 1).snapshot().directory();
            StateHeader before =
                    node.commitTogether(List.of(Command.Expire.TICK)).header();
            enableAndOpenSession(node);
            node.write("b", 1);

            assertThat(backupVersion(snapshot, before)).isEqualTo(2);
            assertThat(backupVersion(snapshot, node.header())).isEqualTo(3);
        }
    }

    private int backupVersion(Path snapshot, StateHeader end) throws IOException {
        ArchivedStateSummary state = new ArchivedStateSummary(
                end.applied().index(), end.keyCount(), end.hash().toHex());
        BackupSource source =
                new BackupSource(new BackupStart.Snapshot(snapshot), data, state, "test", null, null, null);
        return PreparedBackup.of(new LocalDisk(), source, Instant.EPOCH)
                .manifest()
                .formatVersion();
    }

    private NodeIncarnation start() throws Exception {
        return StoppedNodeFixture.node(data)
                .with("raft.bootstrap", "true")
                .startInTerm(StoppedNodeFixture.TERM)
                .members("node1=node1:7000");
    }

    private static long enableAndOpenSession(NodeIncarnation node) throws IOException {
        SessionOptions options = new SessionOptions(true, 15_000_000_000L, Bytes.EMPTY, Bytes.utf8("node1"));
        node.commitTogether(List.of(
                new Command.EnableConsul(Bytes.utf8("dc1")),
                new Command.OpenSession(0, Bytes.EMPTY, Bytes.EMPTY, options)));
        return node.header().revision();
    }

    private static void transact(NodeIncarnation node, TransactionStep... steps) throws IOException {
        node.commitTogether(List.of(new Command.Transaction(List.of(steps))));
    }

    private static TransactionStep step(StepType type, String key, String value, long flags, long session) {
        return new TransactionStep(type, Bytes.utf8(key), Bytes.utf8(value), flags, 0, session);
    }

    private static Mutation put(String key, String value) {
        return new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value));
    }
}
