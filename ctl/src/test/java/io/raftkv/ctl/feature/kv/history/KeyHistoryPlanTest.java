package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.backup.ArchiveTimes;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests which backups {@code kv history} reads, and in which order. Log entry N was written in second N. */
final class KeyHistoryPlanTest {
    private static final DateTimeFormatter ID =
            DateTimeFormatter.ofPattern("'b-'yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final long SIZE = 1_000_000;

    private final Map<String, CatalogEntry> entries = new TreeMap<>();
    private Optional<LiveWalRange> liveWal = Optional.empty();
    private ArchiveTimes times;

    @Test
    void shouldStartASegmentAtItsBackupIfAClockDatedTheSnapshotInTheFuture() {
        times = new ArchiveTimes(null, null, 0, 100_000L, 100_000L);
        CatalogEntry backup = entries.get(full(1, 9_000, 9_000));

        assertThat(new KeyHistorySegment(1, List.of(backup), false, true).startTime(9_000_000))
                .isEqualTo(Instant.ofEpochSecond(100));
    }

    private String full(long epoch, long from, long to) {
        return add(epoch, from, to, null);
    }

    private String incremental(String parent, long to) {
        CatalogEntry before = entries.get(parent);
        return add(before.epoch(), before.last().index(), to, parent);
    }

    private String add(long epoch, long from, long to, String parent) {
        Instant made = Instant.ofEpochSecond(to + entries.size());
        String id = ID.format(made);
        entries.put(
                id,
                new CatalogEntry(
                        id,
                        id + ".tar.gz",
                        SIZE,
                        "0".repeat(64),
                        null,
                        parent,
                        "one",
                        epoch,
                        new LogPosition(1, from),
                        parent == null ? 1000 * from : null,
                        new LogPosition(1, to),
                        1000 * to,
                        7,
                        "00112233445566778899aabbccddeeff",
                        to,
                        100,
                        made.toEpochMilli(),
                        "test",
                        BackupCheckResult.good(made.toEpochMilli(), VerificationLevel.CONTENTS),
                        null,
                        null,
                        null,
                        null,
                        null,
                        times,
                        null,
                        null,
                        null));
        return id;
    }

    private KeyHistoryPlan plan(long since, long until) {
        return new KeyHistoryPlan(
                List.copyOf(entries.values()),
                liveWal,
                Instant.ofEpochSecond(since),
                OptionalLong.empty(),
                Instant.ofEpochSecond(until));
    }

    /** Returns the plan's segments, assuming that each is read to its end. {@code log} is the live node's WAL. */
    private List<String> segments(KeyHistoryPlan plan) {
        List<String> read = new ArrayList<>();
        Optional<KeyHistoryPosition> known = Optional.empty();
        for (Optional<KeyHistorySegment> next = plan.next(known); next.isPresent(); next = plan.next(known)) {
            KeyHistorySegment segment = next.get();
            List<String> words = new ArrayList<>(
                    segment.archives().stream().map(CatalogEntry::id).toList());
            if (segment.fromLiveWal()) {
                words.add("log");
            }
            read.add(words.stream().map(this::name).collect(Collectors.joining(" ")));
            if (segment.last()) {
                break;
            }
            CatalogEntry end = segment.archives().get(segment.archives().size() - 1);
            known = Optional.of(
                    new KeyHistoryPosition(segment.epoch(), end.last().index(), end.lastStampMillis()));
        }
        return read;
    }

    /** Names a full backup by its snapshot's index and last index, and an incremental backup by its last index. */
    private String name(String id) {
        CatalogEntry entry = entries.get(id);
        if (entry == null) {
            return id;
        }
        String end = Long.toString(entry.last().index());
        return entry.parent() == null ? entry.snapshot().index() + "-" + end : end;
    }

    @Test
    void shouldFetchFromTheNodeOnlyWhatTheChainLacks() {
        String last = full(1, 100, 110);
        for (long to = 200; to <= 900; to += 100) {
            last = incremental(last, to);
        }
        full(1, 950, 960);
        liveWal = Optional.of(new LiveWalRange(1, 250, SIZE));

        assertThat(segments(plan(150, 1000))).containsExactly("100-110 200 300 400 500 600 700 800 900 log");
    }

    @Test
    void shouldSkipBackupsWhenNodeHasCompleteWal() {
        full(1, 100, 110);
        liveWal = Optional.of(new LiveWalRange(1, 1, SIZE / 2));
        assertThat(segments(plan(150, 1000))).containsExactly("log");
        assertThat(segments(plan(50, 1000))).containsExactly("log");
        entries.clear();
        assertThat(segments(plan(50, 1000))).containsExactly("log");
    }

    /** No log covers the time between the full backups, but each backup contains the resulting state. */
    @Test
    void shouldReadEachFullBackupWhenNoIncrementalsExist() {
        full(1, 100, 110);
        full(1, 200, 210);
        full(1, 300, 310);
        liveWal = Optional.of(new LiveWalRange(1, 305, SIZE));
        assertThat(segments(plan(150, 1000))).containsExactly("100-110", "200-210", "300-310 log");
        liveWal = Optional.of(new LiveWalRange(1, 400, SIZE));
        assertThat(segments(plan(250, 1000))).containsExactly("200-210", "300-310", "log");
        liveWal = Optional.empty();
        assertThat(segments(plan(50, 1000))).containsExactly("100-110", "200-210", "300-310");
    }

    @Test
    void shouldReadOnlyArchivesThatCoverTimeRange() {
        incremental(incremental(incremental(full(1, 100, 110), 200), 300), 400);
        incremental(incremental(full(1, 350, 500), 600), 700);
        assertThat(segments(plan(150, 250))).containsExactly("100-110 200 300");
        assertThat(segments(plan(400, 550))).containsExactly("350-500 600");
        assertThat(segments(plan(150, 450))).containsExactly("100-110 200 300 400", "350-500");
        assertThat(segments(plan(20, 50))).isEmpty();
    }

    @Test
    void shouldSkipDamagedArchive() {
        String full = full(1, 100, 110);
        String damaged = incremental(full, 200);
        incremental(damaged, 300);
        full(1, 250, 400);
        assertThat(segments(plan(105, 1000).without(entries.get(damaged)))).containsExactly("100-110", "250-400");
    }

    /** A restore reuses log indexes. The new epoch's number is the second in which it began. */
    @Test
    void shouldReadEpochsInOrder() {
        full(1, 100, 500);
        full(600, 300, 700);
        liveWal = Optional.of(new LiveWalRange(600, 650, SIZE));
        assertThat(segments(plan(150, 1000))).containsExactly("100-500", "300-700 log");
        assertThat(segments(plan(650, 1000))).containsExactly("300-700 log");
        assertThat(segments(plan(150, 550))).containsExactly("100-500");
        assertThat(segments(plan(150, 1000).withoutLiveLog())).containsExactly("100-500", "300-700");
    }

    @Test
    void shouldReadOnlyThePeriodsChainsAlthoughTheNodeHasALongWal() {
        for (long start = 100; start <= 900; start += 100) {
            incremental(full(1, start, start + 5), start + 102);
        }
        liveWal = Optional.of(new LiveWalRange(1, 1, 100 * SIZE));

        assertThat(segments(plan(950, 2000))).containsExactly("900-905 1002 log");
        assertThat(segments(plan(850, 2000))).containsExactly("800-805 902", "900-905 1002 log");
        assertThat(segments(plan(250, 350))).containsExactly("200-205 302", "300-305 402");
    }

    @Test
    void shouldDetectAGapWithoutReadingArchives() {
        full(1, 100, 200);
        CatalogEntry middle = entries.get(full(1, 200, 300));
        full(1, 290, 400);
        liveWal = Optional.of(new LiveWalRange(1, 400, SIZE));
        KeyHistoryPosition position = new KeyHistoryPosition(1, 200, 0);

        assertThat(plan(150, 1000).continuesToLiveLog(position)).isTrue();
        assertThat(plan(150, 1000).without(middle).continuesToLiveLog(position)).isFalse();
        liveWal = Optional.of(new LiveWalRange(600, 1, SIZE));
        assertThat(plan(150, 1000).continuesToLiveLog(position)).isFalse();
    }
}
