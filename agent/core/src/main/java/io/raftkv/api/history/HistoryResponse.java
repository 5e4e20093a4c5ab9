package io.raftkv.api.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The response to {@code GET /admin/history}. Samples are encoded as rows of numbers because there can be 17,520 of
 * them.
 *
 * @param nowMillis the current time on the node's clock
 * @param oldestMillis the start of the oldest recorded hour; {@code null} if there is none
 * @param columns {@code time} (in epoch seconds), followed by the {@link HistoryMetric} names
 * @param rows the samples, oldest first like {@code events}
 * @param damaged the number of corrupt records that were skipped
 */
public record HistoryResponse(
        long nowMillis,
        Long oldestMillis,
        String step,
        List<String> columns,
        List<long[]> rows,
        List<HistoryEvent> events,
        int damaged) {
    public HistoryResponse {
        columns = List.copyOf(columns);
        rows = List.copyOf(rows);
        events = List.copyOf(events);
    }

    public static HistoryResponse of(
            Instant now,
            Instant oldest,
            HistoryResolution historyResolution,
            List<HistorySample> samples,
            List<HistoryEvent> events,
            int damaged) {
        List<String> columns = new ArrayList<>(List.of("time"));
        Arrays.stream(HistoryMetric.values()).map(HistoryMetric::toString).forEach(columns::add);
        List<long[]> rows = new ArrayList<>();
        for (HistorySample sample : samples) {
            long[] row = new long[columns.size()];
            row[0] = sample.time.getEpochSecond();
            System.arraycopy(sample.values, 0, row, 1, sample.values.length);
            rows.add(row);
        }
        Long oldestMillis = oldest == null ? null : oldest.toEpochMilli();
        return new HistoryResponse(
                now.toEpochMilli(), oldestMillis, historyResolution.toString(), columns, rows, events, damaged);
    }

    /** Decodes the rows. Metrics that the node does not report are 0. */
    public List<HistorySample> samples() {
        int[] columnIndexes = Arrays.stream(HistoryMetric.values())
                .mapToInt(historyMetric -> columns.indexOf(historyMetric.toString()))
                .toArray();
        return rows.stream()
                .map(row -> HistorySample.of(Instant.ofEpochSecond(row[0]), historyMetric -> {
                    int columnIndex = columnIndexes[historyMetric.ordinal()];
                    return columnIndex < 0 ? 0 : row[columnIndex];
                }))
                .toList();
    }
}
