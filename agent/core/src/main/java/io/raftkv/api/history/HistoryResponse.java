package io.raftkv.api.history;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The answer. Samples are rows of numbers, because there may be 17,520 of them.
 *
 * @param nowMillis by the node's clock
 * @param oldestMillis the start of the oldest hour that it remembers; {@code null} if there is none
 * @param columns {@code time} (seconds since 1970), and the names of the {@link HistoryMetric}s
 * @param rows the oldest first, like {@code events}
 * @param damaged number of records that were left out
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

    /** A measure that the node does not know is 0. */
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
