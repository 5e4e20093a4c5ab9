package io.raftkv.offline;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.FileSegmentSink;
import io.raftkv.wal.WalExporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the key history that is replayed from WALs with the changes that were written. */
class KeyHistoryReplayerTest {
    private static final long FIRST_STAMP = 1_700_000_000_000L;
    private static final int ROUNDS = 4;

    @TempDir
    Path home;

    private final Disk disk = new LocalDisk();

    /** A change in the reference model. The value is {@code null} for a deletion. */
    private record ModelChange(long index, long revision, String key, String value) {}

    /**
     * Replays random ranges of one long log, each starting with a snapshot as a backup does. Some ranges overlap and
     * some leave gaps. Each change in a range must be reported exactly once. Changes in a gap must appear as the
     * difference between the states before and after the gap.
     */
    @Test
    void shouldReportEachChangeOnceFromAnyRemainingLogParts() throws Exception {
        long seed = Long.getLong("raftkv.history.seed", new Random().nextLong());
        System.out.println("KeyHistoryReplayerTest: -Draftkv.history.seed=" + seed);
        for (int round = 0; round < ROUNDS; round++) {
            Random random = new Random(seed + round);
            WrittenLog log = new WrittenLog(home.resolve("node" + round), random);
            Path parts = Files.createDirectory(home.resolve("parts" + round));

            VerifyingListener received = new VerifyingListener(log);
            Optional<Path> state = Optional.empty();
            for (LogRange part : parts(log, random)) {
                Path data = log.extract(part, parts.resolve("data-" + part.from() + "-" + part.to()));
                Path savedState = parts.resolve("state-" + part.from() + "-" + part.to());
                NavigableMap<Long, Path> exports = new TreeMap<>();
                for (long index : List.of(part.from(), random.nextLong(part.from(), part.to() + 1), part.to())) {
                    exports.put(index, parts.resolve("keys-" + part.from() + "-" + index));
                }
                history(data, exports, received)
                        .replay(
                                new ReplayPeriod(Optional.empty(), Optional.empty(), 0, Long.MAX_VALUE),
                                state,
                                Optional.of(savedState));
                state = Optional.of(savedState);
                received.assertReported(part);
                for (Map.Entry<Long, Path> export : exports.entrySet()) {
                    assertThat(Files.readAllLines(export.getValue()))
                            .map(line -> Json.mapper().readTree(line))
                            .map(key ->
                                    key.path("key").asText() + key.path("value").asText() + "@" + key.path("revision"))
                            .isEqualTo(log.at(export.getKey()).values().stream()
                                    .map(key -> key.key() + key.value() + "@" + key.revision())
                                    .sorted()
                                    .toList());
                }
            }
        }
    }

    /**
     * @param from the index of the snapshot at which the range starts
     */
    private record LogRange(long from, long to) {}

    /** Returns random log ranges in the order in which raftkvctl replays them: each ends after its predecessor. */
    private static List<LogRange> parts(WrittenLog log, Random random) {
        List<LogRange> parts = new ArrayList<>();
        List<Long> snapshotIndexes = new ArrayList<>(log.snapshots.keySet());
        for (int i = 0; i < snapshotIndexes.size(); i++) {
            long from = snapshotIndexes.get(i);
            parts.add(new LogRange(from, Math.min(log.end, from + random.nextInt(60))));
        }
        parts.sort(Comparator.comparingLong(LogRange::from));
        List<LogRange> advancing = new ArrayList<>();
        for (LogRange part : parts) {
            if (advancing.isEmpty()
                    || part.to() > advancing.get(advancing.size() - 1).to()) {
                advancing.add(part);
            }
        }
        return advancing;
    }

    private KeyHistoryReplayer history(Path data, NavigableMap<Long, Path> exports, KeyHistoryListener listener)
            throws IOException {
        return new KeyHistoryReplayer(
                disk,
                DataDirectoryReport.withoutDigests(disk, data),
                home,
                HistoryKeyFilter.of(List.of(), List.of(KeyRange.ALL)),
                exports,
                listener);
    }

    /** A log of random writes and its reference model. The writes use so few keys that their conditions often fail. */
    private final class WrittenLog {
        final TreeMap<Long, SnapshotManifest> snapshots = new TreeMap<>();
        final List<ModelChange> modelChanges = new ArrayList<>();
        final long end;
        private final Map<String, ModelChange> currentState = new TreeMap<>();
        private final Path data;
        private final Random random;
        private long revision;

        WrittenLog(Path data, Random random) throws Exception {
            this.data = data;
            this.random = random;
            try (NodeIncarnation nodeIncarnation =
                    StoppedNodeFixture.node(data).with("raft.bootstrap", "true").startInTerm(StoppedNodeFixture.TERM)) {
                revision = nodeIncarnation.header().revision();
                for (int i = 0; i < 150; i++) {
                    if (i % 30 == 20) {
                        SnapshotManifest manifest = nodeIncarnation.snapshot().manifest();
                        snapshots.put(manifest.index(), manifest);
                    }
                    List<Command> commands = new ArrayList<>();
                    for (int count = random.nextInt(3); count >= 0; count--) {
                        commands.add(write(nodeIncarnation.appliedIndex() + 1));
                    }
                    nodeIncarnation.commitTogether(commands);
                }
                end = nodeIncarnation.appliedIndex();
            }
        }

        private Command write(long index) {
            String conditionKey = key();
            boolean absent = random.nextBoolean();
            boolean conditional = random.nextInt(3) == 0;
            List<Condition> conditions = !conditional
                    ? List.of()
                    : List.of(
                            absent
                                    ? new Condition.RevisionIs(Bytes.utf8(conditionKey), 0)
                                    : new Condition.Exists(Bytes.utf8(conditionKey)));
            boolean conditionMet = !conditional || currentState.containsKey(conditionKey) != absent;
            List<Mutation> mutations = new ArrayList<>();
            for (int count = random.nextInt(3); count >= 0; count--) {
                String key = key();
                if (random.nextInt(3) == 0) {
                    mutations.add(new Mutation.Delete(Bytes.utf8(key)));
                    if (conditionMet && currentState.remove(key) != null) {
                        modelChanges.add(new ModelChange(index, ++revision, key, null));
                    }
                } else {
                    String value = "v" + random.nextInt(3);
                    mutations.add(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value)));
                    if (conditionMet) {
                        modelChanges.add(new ModelChange(index, ++revision, key, value));
                        currentState.put(key, modelChanges.get(modelChanges.size() - 1));
                    }
                }
            }
            return new Command.Write(KeyNamespace.DATA, conditions, mutations);
        }

        private String key() {
            return "key" + random.nextInt(6);
        }

        /** Creates a directory with the range's snapshot and WAL, like an extracted backup. */
        Path extract(LogRange part, Path target) throws IOException {
            SnapshotManifest manifest = snapshots.get(part.from());
            Files.createDirectories(target.resolve("snapshots"));
            String name = "snapshots/snapshot-" + part.from();
            StoppedNodeFixture.copy(data.resolve(name), target.resolve(name));
            try (FileSegmentSink files = new FileSegmentSink(disk, target)) {
                new WalExporter(disk, data, manifest.clusterId())
                        .export(part.from(), manifest.term(), part.to(), 16 << 10, files);
            }
            return target;
        }

        Map<String, ModelChange> at(long index) {
            Map<String, ModelChange> state = new HashMap<>();
            modelChanges.stream().filter(each -> each.index() <= index).forEach(each -> {
                if (each.value() == null) {
                    state.remove(each.key());
                } else {
                    state.put(each.key(), each);
                }
            });
            return state;
        }

        List<ModelChange> between(long after, long upTo) {
            return modelChanges.stream()
                    .filter(each -> each.index() > after && each.index() <= upTo)
                    .toList();
        }
    }

    private static final class VerifyingListener implements KeyHistoryListener {
        private final WrittenLog log;
        private final List<ModelChange> changes = new ArrayList<>();
        private final Map<String, ModelChange> differences = new HashMap<>();
        private long lastReplayedIndex = -1;
        private long startIndex;
        private boolean continued;

        VerifyingListener(WrittenLog log) {
            this.log = log;
        }

        @Override
        public void onStart(StateHeader state, boolean continues, boolean complete) {
            startIndex = state.applied().index();
            continued = continues;
            if (complete) {
                assertThat(log.between(lastReplayedIndex, startIndex)).isEmpty();
            }
        }

        @Override
        public void onDifference(Bytes key, StoredValue before, StoredValue after) {
            differences.put(key.toUtf8(), after == null ? null : toModelChange(0, after.revision(), key, after));
        }

        @Override
        public void onChange(KeyChange change) {
            assertThat(change.stampMillis())
                    .isEqualTo(FIRST_STAMP + change.position().index());
            changes.add(toModelChange(change.position().index(), change.revision(), change.key(), change.after()));
        }

        private static ModelChange toModelChange(long index, long revision, Bytes key, StoredValue value) {
            return new ModelChange(
                    index,
                    revision,
                    key.toUtf8(),
                    value == null ? null : value.value().toUtf8());
        }

        @Override
        public void onEnd(StateHeader state) {
            assertThat(state.applied().index()).isGreaterThanOrEqualTo(startIndex);
        }

        void assertReported(LogRange part) {
            boolean overlaps = lastReplayedIndex >= part.from();
            assertThat(continued).isEqualTo(overlaps);
            assertThat(startIndex).isEqualTo(overlaps ? lastReplayedIndex : part.from());
            assertThat(changes).isEqualTo(log.between(startIndex, part.to()));
            if (lastReplayedIndex >= 0 && !overlaps) {
                Map<String, ModelChange> before = log.at(lastReplayedIndex);
                Map<String, ModelChange> after = log.at(startIndex);
                Map<String, ModelChange> expected = new HashMap<>();
                before.forEach((key, value) -> {
                    if (!after.containsKey(key)) {
                        expected.put(key, null);
                    }
                });
                after.forEach((key, value) -> {
                    if (!value.equals(before.get(key))) {
                        expected.put(key, new ModelChange(0, value.revision(), key, value.value()));
                    }
                });
                assertThat(differences).isEqualTo(expected);
            } else {
                assertThat(differences).isEmpty();
            }
            changes.clear();
            differences.clear();
            lastReplayedIndex = part.to();
        }
    }

    /** Runs the offline {@code history} command on a stopped node's data directory. */
    @Test
    void shouldPrintHistoryOfRequestedKeys() throws Exception {
        Path data = home.resolve("node1");
        long before;
        try (NodeIncarnation nodeIncarnation =
                StoppedNodeFixture.node(data).with("raft.bootstrap", "true").startInTerm(StoppedNodeFixture.TERM)) {
            nodeIncarnation.write("other", 3).commit(List.of(put("app/é", "älter")));
            nodeIncarnation.snapshot();
            before = nodeIncarnation.appliedIndex();
            nodeIncarnation.commit(List.of(put("app/é", "newer"), put("application", "x")));
            nodeIncarnation.commit(List.of(new Mutation.Delete(Bytes.utf8("app/é"))));
        }
        Instant since = Instant.ofEpochMilli(FIRST_STAMP + before + 1);

        CommandOutput byKey = StoppedNodeFixture.run(
                "history", "--key", "app/é", "--values", "2", "--since", since, "-o", "json", "--work-dir", home, data);

        List<JsonNode> lines = new ArrayList<>();
        for (String line : byKey.out().lines().toList()) {
            lines.add(Json.mapper().readTree(line));
        }
        assertThat(lines)
                .extracting(line -> line.path("kind").asText())
                .containsExactly("HistoryStart", "KeyChange", "KeyChange", "KeyChange", "HistoryEnd");
        assertThat(lines.get(1).has("stamp_millis")).isFalse();
        assertThat(lines.get(1).at("/value/data").asText()).isEqualTo("ä");
        assertThat(lines.get(2).path("stamp_millis").asLong()).isEqualTo(since.toEpochMilli());
        assertThat(lines.get(2).path("replaced").asBoolean()).isTrue();
        assertThat(lines.get(2).path("size_bytes").asInt()).isEqualTo(5);
        assertThat(lines.get(3).path("change").asText()).isEqualTo("deleted");
        CommandOutput byPrefix = StoppedNodeFixture.run(
                "history", "--prefix", "app", "--prefix", "app/", "--until", since, "--work-dir", home, data);
        assertThat(byPrefix.out().lines().filter(line -> line.contains("  put  ")))
                .hasSize(3);
        assertThat(byPrefix.out()).contains("from the beginning, index 0").doesNotContain("deleted", "other", "newer");
        assertThat(StoppedNodeFixture.run("history", "--key", "!", "--base64", data)
                        .exitCode())
                .isEqualTo(AgentExitCode.USAGE.value());
    }

    private static Mutation put(String key, String value) {
        return new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value));
    }
}
