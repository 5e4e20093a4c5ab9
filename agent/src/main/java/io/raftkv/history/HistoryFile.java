package io.raftkv.history;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.history.HistorySample;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores a node's history in one file with three ring buffers: minute samples, hour samples and events. Not
 * thread-safe.
 */
public final class HistoryFile implements Closeable {
    public static final String FILE_NAME = "history";
    /** Name of a detail of {@link HistoryEvent#STARTED}. */
    public static final String DATA_DIRECTORY = "data_dir";

    private static final int SAMPLE_BYTES = 128;
    private static final int EVENT_BYTES = 256;
    private static final int EVENTS_MAX = 4096;
    /** With less free space, the file is not preallocated, because the WAL takes priority. */
    private static final long PREALLOCATION_MIN_FREE_BYTES = 64L << 20;

    private static final char SEPARATOR = '\n';

    private final RandomAccessFile file;
    private final FileRingBuffer minutes;
    private final FileRingBuffer hours;
    private final FileRingBuffer events;
    /** -1 until the first event is added. */
    private long lastEvent = -1;

    private HistoryFile(RandomAccessFile file) {
        this.file = file;
        this.minutes = new FileRingBuffer(file, 0, slots(HistoryResolution.MINUTE), SAMPLE_BYTES);
        this.hours = new FileRingBuffer(file, minutes.end(), slots(HistoryResolution.HOUR), SAMPLE_BYTES);
        this.events = new FileRingBuffer(file, hours.end(), EVENTS_MAX, EVENT_BYTES);
    }

    /** Opens or creates the file and preallocates it, so that a full disk can still be recorded later. */
    public static HistoryFile openForWriting(Path directory) throws IOException {
        HistoryFile historyFile = new HistoryFile(
                new RandomAccessFile(directory.resolve(FILE_NAME).toFile(), "rw"));
        try {
            long missing = historyFile.events.end() - historyFile.file.length();
            if (missing > 0 && directory.toFile().getUsableSpace() > PREALLOCATION_MIN_FREE_BYTES) {
                historyFile.file.seek(historyFile.file.length());
                byte[] zeros = new byte[64 << 10];
                for (; missing > 0; missing -= zeros.length) {
                    historyFile.file.write(zeros, 0, (int) Math.min(missing, zeros.length));
                }
            }
            return historyFile;
        } catch (IOException e) {
            historyFile.close();
            throw e;
        }
    }

    public static HistoryFile openForReading(Path directory) throws IOException {
        Path path = directory.resolve(FILE_NAME);
        Files.newInputStream(path).close(); // Unlike RandomAccessFile, distinguishes a missing file from denied access.
        return new HistoryFile(new RandomAccessFile(path.toFile(), "r"));
    }

    /** Overwrites the sample for a minute or hour. A value that is too large for its field is clamped. */
    public void put(HistoryResolution historyResolution, HistorySample sample) throws IOException {
        ByteBuffer content = ring(historyResolution).emptyContent();
        for (HistoryMetric historyMetric : HistoryMetric.values()) {
            int bits = Byte.SIZE * fieldWidth(historyMetric);
            long value = Math.max(0, Math.min(sample.get(historyMetric), (1L << bits) - 1));
            for (int shift = bits - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
                content.put((byte) (value >> shift));
            }
        }
        ring(historyResolution).put(number(historyResolution, sample.time()), content);
    }

    Optional<HistorySample> get(HistoryResolution historyResolution, Instant time) throws IOException {
        return ring(historyResolution)
                .get(number(historyResolution, time))
                .map(entry -> sample(historyResolution, entry));
    }

    /** Appends an event, truncating its longest detail if it does not fit in a record. */
    public void add(HistoryEvent event) throws IOException {
        if (lastEvent < 0) {
            LongSummaryStatistics numbers = new LongSummaryStatistics();
            events.forEach(entry -> numbers.accept(entry.number()));
            lastEvent = Math.max(0, numbers.getMax());
        }
        events.put(++lastEvent, encode(event));
    }

    /** Returns the event as it would be read back from the file. Performs no I/O. */
    HistoryEvent asStored(HistoryEvent event) {
        return event(new RingBufferEntry(0, encode(event).rewind()));
    }

    private ByteBuffer encode(HistoryEvent event) {
        StringBuilder text = new StringBuilder(event.code());
        event.details().entrySet().stream()
                .sorted(Comparator.comparing(detail -> detail.getValue().length()))
                .forEach(detail -> text.append(SEPARATOR)
                        .append(detail.getKey())
                        .append('=')
                        .append(detail.getValue().replaceAll("\\p{Cntrl}", " ")));
        ByteBuffer content = events.emptyContent().putLong(event.timeMillis());
        StandardCharsets.UTF_8
                .newEncoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .encode(CharBuffer.wrap(text), content, true);
        return content;
    }

    /** Returns the events in insertion order, which may differ from timestamp order. */
    List<HistoryEvent> events() throws IOException {
        Map<Long, HistoryEvent> byNumber = new TreeMap<>();
        events.forEach(entry -> byNumber.put(entry.number(), event(entry)));
        return List.copyOf(byNumber.values());
    }

    /** Returns the data directory recorded at the node's last start. */
    public Optional<Path> dataDirectory() throws IOException {
        return events().stream()
                .map(event -> event.details().get(DATA_DIRECTORY))
                .filter(Objects::nonNull)
                .reduce((earlier, later) -> later)
                .map(Path::of);
    }

    /**
     * Returns the samples that overlap a time range and the events within it.
     *
     * @param until the end of the range, exclusive
     */
    public HistoryResponse query(HistoryResolution historyResolution, Instant since, Instant until, Instant now)
            throws IOException {
        List<HistorySample> samples = new ArrayList<>();
        List<HistoryEvent> matchingEvents = new ArrayList<>();
        if (!since.isBefore(until)) {
            return HistoryResponse.of(now, null, historyResolution, samples, matchingEvents, 0);
        }
        long first = Math.max(number(historyResolution, since), firstRetained(historyResolution, now));
        int damaged = ring(historyResolution).forEach(entry -> {
            if (entry.number() >= first
                    && time(historyResolution, entry.number()).isBefore(until)) {
                samples.add(sample(historyResolution, entry));
            }
        });
        damaged += events.forEach(entry -> matchingEvents.add(event(entry)));
        matchingEvents.removeIf(
                event -> event.time().isBefore(since) || !event.time().isBefore(until));
        samples.sort(Comparator.comparing(HistorySample::time));
        matchingEvents.sort(Comparator.comparing(HistoryEvent::timeMillis));
        return HistoryResponse.of(now, oldest(now), historyResolution, samples, matchingEvents, damaged);
    }

    private Instant oldest(Instant now) throws IOException {
        LongSummaryStatistics numbers = new LongSummaryStatistics();
        long first = firstRetained(HistoryResolution.HOUR, now);
        hours.forEach(entry -> numbers.accept(entry.number() >= first ? entry.number() : Long.MAX_VALUE));
        return numbers.getMin() == Long.MAX_VALUE ? null : time(HistoryResolution.HOUR, numbers.getMin());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Returns a measure's width in bytes. The widths and the order of the measures are part of the file format. */
    private static int fieldWidth(HistoryMetric historyMetric) {
        return switch (historyMetric) {
            case ROLE -> 1;
            case SECONDS, LEADER_CHANGES, STARTS, SNAPSHOTS, CPU_PERCENT, LOAD_PERCENT -> 2;
            case GETS, PUTS, DELETES, LISTS, REFUSALS, ERRORS, DENIALS, CACHE_HITS, LAG, TERM -> 4;
            case PUT_P99_MICROS, GET_P99_MICROS, FORCE_P99_MICROS, COMMIT_P99_MICROS, ROUND_TRIP_MICROS -> 4;
            case KEYS, HEAP_BYTES, HEAP_MAX_BYTES -> 5;
            case DATA_BYTES, LOG_BYTES, FREE_BYTES, DISK_BYTES -> 6;
        };
    }

    private static HistorySample sample(HistoryResolution historyResolution, RingBufferEntry entry) {
        return HistorySample.of(time(historyResolution, entry.number()), historyMetric -> {
            long value = 0;
            for (int i = 0; i < fieldWidth(historyMetric); i++) {
                value = value << Byte.SIZE | Byte.toUnsignedLong(entry.content().get());
            }
            return value;
        });
    }

    private static HistoryEvent event(RingBufferEntry entry) {
        long timeMillis = entry.content().getLong();
        List<String> lines = StandardCharsets.UTF_8
                .decode(entry.content())
                .toString()
                .replace("\0", "")
                .lines()
                .toList();
        Map<String, String> details = new HashMap<>();
        for (String line : lines.subList(1, lines.size())) {
            String[] detail = line.split("=", 2);
            details.put(detail[0], detail.length == 2 ? detail[1] : "");
        }
        return new HistoryEvent(timeMillis, lines.get(0), details);
    }

    private FileRingBuffer ring(HistoryResolution historyResolution) {
        return historyResolution == HistoryResolution.MINUTE ? minutes : hours;
    }

    private static int slots(HistoryResolution historyResolution) {
        return (int) historyResolution.retention().dividedBy(historyResolution.length());
    }

    /**
     * Returns the number of the oldest retained sample. A slot holds an even older sample if the agent was down when
     * the slot was due for reuse.
     */
    private static long firstRetained(HistoryResolution historyResolution, Instant now) {
        return number(historyResolution, now) - slots(historyResolution) + 1;
    }

    private static long number(HistoryResolution historyResolution, Instant time) {
        return Math.floorDiv(time.getEpochSecond(), historyResolution.length().toSeconds());
    }

    private static Instant time(HistoryResolution historyResolution, long number) {
        return Instant.ofEpochSecond(number * historyResolution.length().toSeconds());
    }
}
