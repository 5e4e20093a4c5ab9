package io.raftkv.offline;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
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
import io.raftkv.offline.StoppedNodeFixture.Ended;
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

/** What some logs tell of their keys, compared with what was written. */
class KeyHistoryReplayerTest {
    private static final long FIRST_STAMP = 1_700_000_000_000L;
    private static final int ROUNDS = 4;

    @TempDir
    Path home;

    private final Disk disk = new LocalDisk();

    /** A change as a simple map sees it. */
    private record Seen(long index, long revision, String key, String value) {}

    /**
     * Logs with a snapshot at their beginning, cut at random out of one long log, as backups are: some overlap, some
     * leave a gap. In any case each change that one of them has is told once, and what was written in a gap shows in the
     * difference of the states around it.
     */
    @Test
    void shouldReportEachChangeOnceFromAnyRemainingLogParts() throws Exception {
        long seed = Long.getLong("raftkv.history.seed", new Random().nextLong());
        System.out.println("KeyHistoryReplayerTest: -Draftkv.history.seed=" + seed);
        for (int round = 0; round < ROUNDS; round++) {
            Random random = new Random(seed + round);
            WrittenLog log = new WrittenLog(home.resolve("node" + round), random);
            Path parts = Files.createDirectory(home.resolve("parts" + round));

            Heard received = new Heard(log);
            Optional<Path> state = Optional.empty();
            for (Part part : parts(log, random)) {
                Path data = log.cut(part, parts.resolve("data-" + part.from() + "-" + part.to()));
                Path kept = parts.resolve("state-" + part.from() + "-" + part.to());
                NavigableMap<Long, Path> exports = new TreeMap<>();
                for (long index : List.of(part.from(), random.nextLong(part.from(), part.to() + 1), part.to())) {
                    exports.put(index, parts.resolve("keys-" + part.from() + "-" + index));
                }
                history(data, exports, received)
                        .replay(
                                new ReplayPeriod(Optional.empty(), Optional.empty(), 0, Long.MAX_VALUE),
                                state,
                                Optional.of(kept));
                state = Optional.of(kept);
                received.requireAll(part);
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

    /** @param from index of its snapshot */
    private record Part(long from, long to) {}

    /** In the order in which raftkvctl takes them: each reaches further than the one before. */
    private static List<Part> parts(WrittenLog log, Random random) {
        List<Part> parts = new ArrayList<>();
        List<Long> begins = new ArrayList<>(log.snapshots.keySet());
        for (int i = 0; i < begins.size(); i++) {
            long from = begins.get(i);
            parts.add(new Part(from, Math.min(log.end, from + random.nextInt(60))));
        }
        parts.sort(Comparator.comparingLong(Part::from));
        List<Part> further = new ArrayList<>();
        for (Part part : parts) {
            if (further.isEmpty() || part.to() > further.get(further.size() - 1).to()) {
                further.add(part);
            }
        }
        return further;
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

    /** Writes at random, over so few keys that conditions often fail, and what a map makes of them. */
    private final class WrittenLog {
        final TreeMap<Long, SnapshotManifest> snapshots = new TreeMap<>();
        final List<Seen> seen = new ArrayList<>();
        final long end;
        private final Map<String, Seen> present = new TreeMap<>();
        private final Path data;
        private final Random random;
        private long revision;

        WrittenLog(Path data, Random random) throws Exception {
            this.data = data;
            this.random = random;
            try (NodeIncarnation nodeIncarnation =
                    StoppedNodeFixture.node(data).with("raft.bootstrap", "true").live(StoppedNodeFixture.TERM)) {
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
            String guard = key();
            boolean absent = random.nextBoolean();
            boolean conditional = random.nextInt(3) == 0;
            List<Condition> conditions = !conditional
                    ? List.of()
                    : List.of(
                            absent
                                    ? new Condition.RevisionIs(Bytes.utf8(guard), 0)
                                    : new Condition.Exists(Bytes.utf8(guard)));
            boolean holds = !conditional || present.containsKey(guard) != absent;
            List<Mutation> mutations = new ArrayList<>();
            for (int count = random.nextInt(3); count >= 0; count--) {
                String key = key();
                if (random.nextInt(3) == 0) {
                    mutations.add(new Mutation.Delete(Bytes.utf8(key)));
                    if (holds && present.remove(key) != null) {
                        seen.add(new Seen(index, ++revision, key, null));
                    }
                } else {
                    String value = "v" + random.nextInt(3);
                    mutations.add(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value)));
                    if (holds) {
                        seen.add(new Seen(index, ++revision, key, value));
                        present.put(key, seen.get(seen.size() - 1));
                    }
                }
            }
            return new Command.Write(KeyNamespace.DATA, conditions, mutations);
        }

        private String key() {
            return "key" + random.nextInt(6);
        }

        /** What a backup unpacks to. */
        Path cut(Part part, Path target) throws IOException {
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

        Map<String, Seen> at(long index) {
            Map<String, Seen> state = new HashMap<>();
            seen.stream().filter(each -> each.index() <= index).forEach(each -> {
                if (each.value() == null) {
                    state.remove(each.key());
                } else {
                    state.put(each.key(), each);
                }
            });
            return state;
        }

        List<Seen> between(long after, long upTo) {
            return seen.stream()
                    .filter(each -> each.index() > after && each.index() <= upTo)
                    .toList();
        }
    }

    private static final class Heard implements KeyHistoryListener {
        private final WrittenLog log;
        private final List<Seen> changes = new ArrayList<>();
        private final Map<String, Seen> differences = new HashMap<>();
        private long known = -1;
        private long begun;
        private boolean continued;

        Heard(WrittenLog log) {
            this.log = log;
        }

        @Override
        public void onStart(StateHeader state, boolean continues, boolean complete) {
            begun = state.applied().index();
            continued = continues;
            if (complete) {
                assertThat(log.between(known, begun)).isEmpty();
            }
        }

        @Override
        public void onDifference(Bytes key, StoredValue before, StoredValue after) {
            differences.put(key.toUtf8(), after == null ? null : seen(0, after.revision(), key, after));
        }

        @Override
        public void onChange(KeyChange change) {
            assertThat(change.stampMillis())
                    .isEqualTo(FIRST_STAMP + change.position().index());
            changes.add(seen(change.position().index(), change.revision(), change.key(), change.after()));
        }

        private static Seen seen(long index, long revision, Bytes key, StoredValue value) {
            return new Seen(
                    index,
                    revision,
                    key.toUtf8(),
                    value == null ? null : value.value().toUtf8());
        }

        @Override
        public void onEnd(StateHeader state) {
            assertThat(state.applied().index()).isGreaterThanOrEqualTo(begun);
        }

        void requireAll(Part part) {
            boolean overlaps = known >= part.from();
            assertThat(continued).isEqualTo(overlaps);
            assertThat(begun).isEqualTo(overlaps ? known : part.from());
            assertThat(changes).isEqualTo(log.between(begun, part.to()));
            if (known >= 0 && !overlaps) {
                Map<String, Seen> before = log.at(known);
                Map<String, Seen> after = log.at(begun);
                Map<String, Seen> expected = new HashMap<>();
                before.forEach((key, value) -> {
                    if (!after.containsKey(key)) {
                        expected.put(key, null);
                    }
                });
                after.forEach((key, value) -> {
                    if (!value.equals(before.get(key))) {
                        expected.put(key, new Seen(0, value.revision(), key, value.value()));
                    }
                });
                assertThat(differences).isEqualTo(expected);
            } else {
                assertThat(differences).isEmpty();
            }
            changes.clear();
            differences.clear();
            known = part.to();
        }
    }

    /** What somebody sees who looks into a stopped node. */
    @Test
    void shouldPrintHistoryOfRequestedKeys() throws Exception {
        Path data = home.resolve("node1");
        long before;
        try (NodeIncarnation nodeIncarnation =
                StoppedNodeFixture.node(data).with("raft.bootstrap", "true").live(StoppedNodeFixture.TERM)) {
            nodeIncarnation.write("other", 3).commit(List.of(put("app/é", "älter")));
            nodeIncarnation.snapshot();
            before = nodeIncarnation.appliedIndex();
            nodeIncarnation.commit(List.of(put("app/é", "newer"), put("application", "x")));
            nodeIncarnation.commit(List.of(new Mutation.Delete(Bytes.utf8("app/é"))));
        }
        Instant since = Instant.ofEpochMilli(FIRST_STAMP + before + 1);

        Ended named = StoppedNodeFixture.run(
                "history", "--key", "app/é", "--values", "2", "--since", since, "-o", "json", "--work-dir", home, data);

        List<JsonNode> lines = new ArrayList<>();
        for (String line : named.out().lines().toList()) {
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
        Ended below = StoppedNodeFixture.run(
                "history", "--prefix", "app", "--prefix", "app/", "--until", since, "--work-dir", home, data);
        assertThat(below.out().lines().filter(line -> line.contains("  put  "))).hasSize(3);
        assertThat(below.out()).contains("from the beginning, index 0").doesNotContain("deleted", "other", "newer");
        assertThat(StoppedNodeFixture.run("history", "--key", "!", "--base64", data)
                        .exitCode())
                .isEqualTo(2);
    }

    private static Mutation put(String key, String value) {
        return new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value));
    }
}
