package io.raftkv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.history.HistorySample;
import io.raftkv.metrics.HistogramCounts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the node history file, which consists of three ring buffers: 8 days of minute samples and 730 days of hour
 * samples in 29,040 slots of 128 bytes, followed by 4,096 events of 256 bytes.
 */
final class HistoryFileTest {
    /** A multiple of eight days, so that its minute sample is stored in the first slot. */
    private static final Instant START = Instant.ofEpochSecond(2550L * 8 * 86_400);

    @TempDir
    private Path directory;

    private HistoryFile historyFile;

    @BeforeEach
    void open() throws IOException {
        historyFile = HistoryFile.openForWriting(directory);
    }

    @AfterEach
    void close() throws IOException {
        historyFile.close();
    }

    /** A failure means that the format has changed, and that files from earlier versions would be misread. */
    @Test
    void shouldWriteAndReadTheBytesOfVersion1() throws IOException {
        HistorySample sample = HistorySample.of(START, historyMetric -> historyMetric.ordinal() + 1);
        HistoryEvent event = HistoryEvent.of(START, HistoryEvent.LEADER_WON, "term", 7);

        historyFile.put(HistoryResolution.MINUTE, sample);
        historyFile.add(event);

        String file = HexFormat.of().formatHex(Files.readAllBytes(directory.resolve("history")));
        assertThat(file).hasSize(2 * 4_765_696);
        assertThat(file.substring(0, 256))
                .isEqualTo("9d74c1b10101c03e0000010000000200000003000000040000000500000006000000070000000800000009"
                        + "000a000b000c0000000d0000000e0000000f00000010000000110000001200000000130000000000140000"
                        + "0000001500000000001600000000001700000000180000000019001a001b1c0000001d00000000000000");
        assertThat(file.substring(2 * (29_040 * 128 + 256), 2 * (29_040 * 128 + 256 + 36)))
                .isEqualTo("cbb399f401000000010000019a60c340004c45414445525f574f4e0a7465726d3d370000");
        assertThat(readAll(HistoryResolution.MINUTE, START).samples()).containsExactly(sample);
        assertThat(readAll(HistoryResolution.MINUTE, START).events()).containsExactly(event);
    }

    @Test
    void shouldKeepEightDaysOfMinuteSamplesInFixedSizeFile() throws IOException {
        long size = Files.size(directory.resolve("history"));
        for (int minute = 0; minute < 9 * 1440; minute++) {
            historyFile.put(HistoryResolution.MINUTE, puts(minute(minute), minute));
        }

        List<HistorySample> kept =
                readAll(HistoryResolution.MINUTE, minute(9 * 1440 - 1)).samples();

        assertThat(kept).hasSize(8 * 1440).startsWith(puts(minute(1440), 1440));
        assertThat(readAll(HistoryResolution.MINUTE, minute(17 * 1440 - 2)).samples())
                .as("after a long time without the agent")
                .hasSize(1);
        assertThat(directory.resolve("history")).hasSize(size);
    }

    @Test
    void shouldReturnSamplesThatOverlapRequestedRange() throws IOException {
        for (int minute = 0; minute < 5; minute++) {
            historyFile.put(HistoryResolution.MINUTE, puts(minute(minute), minute));
            historyFile.add(HistoryEvent.of(minute(minute), HistoryEvent.SNAPSHOT_FAILED));
        }

        HistoryResponse reported =
                historyFile.query(HistoryResolution.MINUTE, minute(1).plusSeconds(30), minute(3), minute(5));

        assertThat(reported.samples()).extracting(HistorySample::time).containsExactly(minute(1), minute(2));
        assertThat(reported.events()).extracting(HistoryEvent::time).containsExactly(minute(2));
    }

    @Test
    void shouldSkipOnlyCorruptRecord() throws IOException {
        for (int minute = 0; minute < 3; minute++) {
            historyFile.put(HistoryResolution.MINUTE, puts(minute(minute), 5));
        }
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("history").toFile(), "rw")) {
            // Corrupt the second sample, and truncate the file after the samples that were written.
            file.seek(128 + 20);
            file.write(1);
            file.setLength(1000);
        }

        HistoryResponse reported = readAll(HistoryResolution.MINUTE, minute(3));

        assertThat(reported.samples()).containsExactly(puts(minute(0), 5), puts(minute(2), 5));
        assertThat(reported.damaged()).isOne();
    }

    @Test
    void shouldClampValuesToUnsigned32BitRange() throws IOException {
        historyFile.put(
                HistoryResolution.HOUR,
                HistorySample.of(START, Map.of(HistoryMetric.PUTS, 1L << 40, HistoryMetric.LOAD_PERCENT, -50L)));

        assertThat(readAll(HistoryResolution.HOUR, START).samples()).containsExactly(puts(START, (1L << 32) - 1));
    }

    @Test
    void shouldEvictOldestEventsAcrossRestart() throws IOException {
        for (int i = 0; i < 4100; i++) {
            historyFile.add(HistoryEvent.of(START.plusSeconds(i), HistoryEvent.LEADER_WON));
        }
        historyFile.close();
        historyFile = HistoryFile.openForWriting(directory);
        historyFile.add(HistoryEvent.of(START.plusSeconds(4100), HistoryEvent.STOPPED));

        assertThat(readAll(HistoryResolution.HOUR, START).events())
                .hasSize(4096)
                .startsWith(HistoryEvent.of(START.plusSeconds(5), HistoryEvent.LEADER_WON))
                .endsWith(HistoryEvent.of(START.plusSeconds(4100), HistoryEvent.STOPPED));
    }

    @Test
    void shouldTruncateLongReasonAtCharacterBoundaryAndKeepOtherDetails() throws IOException {
        historyFile.add(
                HistoryEvent.of(START, HistoryEvent.FAILED, "reason", "a=b\nc" + "ü".repeat(300), "exit_code", 70));

        Map<String, String> details =
                readAll(HistoryResolution.HOUR, START).events().get(0).details();

        assertThat(details).containsOnlyKeys("reason", "exit_code").containsEntry("exit_code", "70");
        assertThat(details.get("reason")).matches("a=b cü{100,}");
    }

    @Test
    void shouldNeverDisplayPartOfATruncatedNumber() {
        for (int padding = 150; padding < 250; padding++) {
            String reason = "x".repeat(padding) + " offset 7501234";
            String shown = historyFile
                    .asStored(HistoryEvent.of(START, HistoryEvent.FAILED, "reason", reason, "exit_code", 70))
                    .displayText("reason");

            assertThat(shown).matches(padding < 190 ? "x+ offset 7501234" : "x+( offset 7501234|( | offset )?[.]{3})");
        }
    }

    @Test
    void shouldRollUpMinutesIntoHourAcrossRewritesAndRestarts() throws IOException {
        SampleAggregator first = new SampleAggregator(historyFile, START, reading(0, 0, 0));
        first.write(START.plusSeconds(10), reading(10, 3, 100));
        first.write(minute(1), reading(60, 10, 101));
        first.write(minute(1).plusSeconds(20), reading(80, 15, 102));
        SampleAggregator second = new SampleAggregator(historyFile, minute(1).plusSeconds(30), reading(0, 0, 0));
        second.write(minute(2), reading(30, 7, 103));

        assertThat(secondsPutsAndKeys(HistoryResolution.MINUTE))
                .containsExactly(List.of(60L, 10L, 101L), List.of(50L, 12L, 103L));
        assertThat(secondsPutsAndKeys(HistoryResolution.HOUR)).containsExactly(List.of(110L, 22L, 103L));
    }

    @Test
    void shouldUseLatencyOfSlowestMinuteForHour() {
        HistorySample slow = HistorySample.of(START, Map.of(HistoryMetric.PUT_P99_MICROS, 120_000L));
        HistorySample fast = HistorySample.of(minute(1), Map.of(HistoryMetric.PUT_P99_MICROS, 3_000L));

        assertThat(slow.merge(fast)).isEqualTo(slow);
    }

    private List<List<Long>> secondsPutsAndKeys(HistoryResolution historyResolution) throws IOException {
        return readAll(historyResolution, minute(2)).samples().stream()
                .map(sample -> List.of(
                        sample.get(HistoryMetric.SECONDS),
                        sample.get(HistoryMetric.PUTS),
                        sample.get(HistoryMetric.KEYS)))
                .toList();
    }

    private static MetricsReading reading(long seconds, long puts, long keys) {
        Map<HistoryMetric, Long> stats = new EnumMap<>(HistoryMetric.class);
        Map<HistoryMetric, HistogramCounts> times = new EnumMap<>(HistoryMetric.class);
        for (HistoryMetric historyMetric : HistoryMetric.values()) {
            stats.put(
                    historyMetric,
                    historyMetric == HistoryMetric.PUTS ? puts : historyMetric == HistoryMetric.KEYS ? keys : 0);
            times.put(historyMetric, HistogramCounts.NONE);
        }
        return new MetricsReading(Duration.ofSeconds(seconds).toNanos(), 0, stats, times, List.of());
    }

    private HistoryResponse readAll(HistoryResolution historyResolution, Instant now) throws IOException {
        return historyFile.query(historyResolution, Instant.MIN, Instant.MAX, now);
    }

    private static HistorySample puts(Instant time, long count) {
        return HistorySample.of(time, Map.of(HistoryMetric.PUTS, count));
    }

    private static Instant minute(int number) {
        return START.plusSeconds(60L * number);
    }
}
