package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import io.raftkv.ctl.service.keys.KeyWritePlan;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import io.raftkv.ctl.testing.FakeCluster;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares {@code kv diff} and {@code kv undo} with a model: a list of changes, one for each log entry. An undo reverts
 * the keys that a period changed, except for keys that were changed again later.
 */
@Tag("seeded")
final class UndoPlanTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final List<String> KEYS = IntStream.range(0, 36)
            .mapToObj(i -> "abé".charAt(i % 3) + "/" + i)
            .sorted()
            .toList();
    private static final KeySelection SELECTION =
            new KeySelection(List.of(Bytes.utf8("b/1"), Bytes.utf8("a/3")), List.of("é/", "a/1", "a/"));

    @TempDir
    private Path directory;

    /** @param value {@code null} for a deletion */
    private record Change(String key, String value) {}

    private final List<ExportedKeyState> exports = new ArrayList<>();

    @AfterEach
    void closeExports() throws IOException {
        for (ExportedKeyState export : exports) {
            export.close();
        }
    }

    private KeyState export(KeyState live) throws IOException {
        List<String> lines = Stream.generate(live.list("")::next)
                .takeWhile(Optional::isPresent)
                .map(key -> Json.text(key.orElseThrow().toJson()))
                .toList();
        ExportedKeyState export = new ExportedKeyState(Files.write(directory.resolve("keys-" + exports.size()), lines));
        exports.add(export);
        return export;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReadLaterLogsOnlyIfThePeriodDeletedAKey(boolean deletes) throws IOException {
        LaterChangeTracker tracker = new LaterChangeTracker(locator(timeOf(1), timeOf(2)));

        assertThat(tracker.visit(log(3, 0)).exports()).containsOnlyKeys(1L, 2L);
        replay(List.of(new Change("a", "good"), new Change("a", deletes ? null : "bad")), 0, 2, tracker);

        assertThat(tracker.tryFinish(() -> true)).isEqualTo(!deletes);
    }

    @Test
    void shouldMatchTheModel() throws Exception {
        Campaign.of("diff and undo", 30, 1_000).forEachSeed(seed -> {
            try (FakeCluster cluster = FakeCluster.of(1);
                    AgentClient client = client(cluster)) {
                run(new Random(seed), cluster, client);
            }
        });
    }

    private void run(Random random, FakeCluster cluster, AgentClient client) throws IOException {
        KeyState live = new AgentKeyState(client);
        List<Change> log = new ArrayList<>();
        int start = writeRandomly(random, client, log);
        KeyState before = export(live);
        int end = writeRandomly(random, client, log);
        KeyState after = export(live);
        int now = writeRandomly(random, client, log);

        PeriodLocator locator = locator(
                random.nextBoolean() ? new RestoreTarget.AtIndex(start) : timeOf(start),
                random.nextBoolean() ? new RestoreTarget.AtIndex(end) : timeOf(end));
        LaterChangeTracker tracker = new LaterChangeTracker(locator);
        int backedUp = 1 + random.nextInt(now);
        tracker.visit(log(backedUp, 0));
        replay(log, 0, backedUp, tracker);
        assertThat(tracker.tryFinish(() -> false)).isFalse();
        if (!tracker.tryFinish(() -> true)) {
            tracker.visit(log(now, UnpackedLog.CURRENT));
            replay(log, backedUp, now, tracker);
        }
        tracker.requireNoGap();
        KeyPeriod period =
                new KeyPeriod(locator.start().orElseThrow(), locator.end().orElseThrow(), before, after);
        assertThat(period.start().index()).isEqualTo(start);
        assertThat(period.end().index()).isEqualTo(end);

        List<String> differences = new ArrayList<>();
        List<String> conflicts = new ArrayList<>();
        Map<String, String> expected = new HashMap<>();
        for (String key : KEYS) {
            String old = valueAt(log, start, key);
            String bad = valueAt(log, end, key);
            expected.put(key, valueAt(log, now, key));
            if ((!key.startsWith("b/") || key.equals("b/1")) && !Objects.equals(old, bad)) {
                differences.add(key + (old == null ? "CREATED" : bad == null ? "DELETED" : "CHANGED"));
                if (log.subList(end, now).stream()
                        .noneMatch(change -> change.key().equals(key))) {
                    expected.put(key, old);
                } else if (!Objects.equals(old, expected.get(key))) {
                    conflicts.add(key);
                }
            }
        }
        List<String> found = new ArrayList<>();
        period.compare(
                SELECTION,
                count -> {},
                pair -> found.add(KeyRecord.text(pair.key()) + pair.difference().orElseThrow()));
        assertThat(found).isEqualTo(differences);

        // The first run stops partway, and another client writes between the second run's plan and its writes.
        plan(period, live, tracker::wasRecreated).writes().write(client, kind -> random.nextBoolean(), count -> {});
        UndoPlan resumed = plan(period, live, tracker::wasRecreated);
        String concurrent = KEYS.get(random.nextInt(KEYS.size()));
        cluster.put(Bytes.utf8(concurrent), new byte[] {'x'});
        expected.put(concurrent, "x");
        resumed.writes().write(client, kind -> true, count -> {});

        assertThat(resumed.conflicts().shown()).isEqualTo(conflicts);
        expected.forEach((key, value) -> assertThat(cluster.value(key)).as(key).isEqualTo(value));
        assertThat(plan(period, live, tracker::wasRecreated).writes().count(kind -> true))
                .isZero();
    }

    @Test
    void shouldRevertTtlsAndFlagsButNotLocks() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1);
                AgentClient client = client(cluster)) {
            KeyState live = new AgentKeyState(client);
            cluster.enableConsul();
            cluster.put(Bytes.utf8("a/cached"), new byte[1], new KeyTtl.Timed(9_000), 7);
            KeyState before = export(live);
            cluster.put(Bytes.utf8("a/cached"), new byte[1]);
            cluster.put(Bytes.utf8("a/lock\n\033[2J"), new byte[1], new KeyTtl.OfSession("58"));
            KeyPeriod period =
                    new KeyPeriod(new KeyHistoryPosition(1, 1, 0), new KeyHistoryPosition(1, 3, 0), before, live);

            KeyWritePlan writes = plan(period, live, key -> false).writes();

            assertThat(writes.write(client, kind -> true, count -> {}).count()).isEqualTo(1);
            assertThat(cluster.life("a/cached")).isEqualTo(new KeyTtl.Timed(9_000));
            assertThat(cluster.flags("a/cached")).isEqualTo(7);
            assertThat(writes.sessionKeys().names()).isEqualTo("a/lock\\n\\u001B[2J");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRefuseAGapAfterThePeriod(boolean historyResumes) throws IOException {
        LaterChangeTracker tracker = new LaterChangeTracker(locator(timeOf(1), timeOf(2)));
        tracker.visit(log(3, 0));
        if (historyResumes) {
            tracker.visit(log(9, UnpackedLog.CURRENT));
        }
        tracker.add(new KeyHistoryGap(timeOf(3).wanted(), timeOf(6).wanted(), null));

        assertThatThrownBy(tracker::requireNoGap)
                .isInstanceOfSatisfying(
                        CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.NOT_COVERED));
    }

    private UndoPlan plan(KeyPeriod period, KeyState live, Predicate<Bytes> recreated) throws IOException {
        return UndoPlan.of(period, SELECTION, live, recreated, directory.resolve("writes"), count -> {});
    }

    private PeriodLocator locator(RestoreTarget before, RestoreTarget after) throws IOException {
        return new PeriodLocator(new PeriodBounds(before, after), 1, Files.createTempDirectory(directory, "period"));
    }

    private static RestoreTarget.AtTime timeOf(int index) {
        return new RestoreTarget.AtTime(Instant.ofEpochSecond(100L + index));
    }

    private UnpackedLog log(int lastIndex, long coveredUntilMillis) throws IOException {
        Path data = Files.createTempDirectory(directory, "log");
        try (Wal wal = WalRecovery.open(new LocalDisk(), data, new WalOptions(1 << 20, CLUSTER, 1), WalListener.NONE)
                .wal()) {
            wal.append(IntStream.rangeClosed(1, lastIndex)
                    .mapToObj(i -> new WalEntry(
                            1, i, WalEntryType.DATA, timeOf(i).wanted().toEpochMilli(), new byte[1]))
                    .toList());
        }
        return new UnpackedLog(data, 1, coveredUntilMillis);
    }

    private static void replay(List<Change> log, int from, int to, KeyHistoryVisitor visitor) {
        for (int index = from + 1; index <= to; index++) {
            Change change = log.get(index - 1);
            visitor.add(
                    Json.text(Map.of(
                            "stamp_millis",
                            timeOf(index).wanted().toEpochMilli(),
                            "index",
                            index,
                            "change",
                            change.value() == null ? "deleted" : "put",
                            "key",
                            Map.of("data", change.key(), "encoding", "utf8"))),
                    null,
                    1,
                    Optional.empty());
        }
    }

    /** Returns the last change's index. */
    private static int writeRandomly(Random random, AgentClient client, List<Change> log) {
        for (int remaining = 1 + random.nextInt(80); remaining > 0; remaining--) {
            String key = KEYS.get(random.nextInt(KEYS.size()));
            String value =
                    valueAt(log, log.size(), key) != null && random.nextBoolean() ? null : "v" + random.nextInt(3);
            if (value == null) {
                client.delete(LosslessUtf8.encode(key), WriteCondition.ALWAYS);
            } else {
                client.put(LosslessUtf8.encode(key), LosslessUtf8.encode(value), WriteCondition.ALWAYS);
            }
            log.add(new Change(key, value));
        }
        return log.size();
    }

    private static String valueAt(List<Change> log, int index, String key) {
        return log.subList(0, index).stream()
                .filter(change -> change.key().equals(key))
                .reduce((earlier, later) -> later)
                .map(Change::value)
                .orElse(null);
    }

    private static AgentClient client(FakeCluster cluster) {
        return AgentClient.of(
                Context.of("fake", List.of(cluster.node(1).url())), Optional.empty(), Duration.ofSeconds(30));
    }
}
