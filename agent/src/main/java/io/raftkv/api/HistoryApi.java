package io.raftkv.api;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/** What a node remembers of itself, as {@code GET /admin/history} and {@code raftkv-agent offline past} tell it. */
public final class HistoryApi {
    private HistoryApi() {}

    /** How long the time of one {@link Sample} is, and for how long samples of that length are kept. */
    public enum Step {
        MINUTE(Duration.ofMinutes(1), Duration.ofDays(8)),
        HOUR(Duration.ofHours(1), Duration.ofDays(730));

        private final long seconds;
        private final long keptSeconds;

        Step(Duration length, Duration kept) {
            this.seconds = length.toSeconds();
            this.keptSeconds = kept.toSeconds();
        }

        public Duration length() {
            return Duration.ofSeconds(seconds);
        }

        public Duration kept() {
            return Duration.ofSeconds(keptSeconds);
        }

        /** The start of the minute or hour that {@code time} is in. */
        public Instant startOf(Instant time) {
            return Instant.ofEpochSecond(Math.floorDiv(time.getEpochSecond(), seconds) * seconds);
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** How the figures of two times, one after the other, become that of both. */
    public enum Kind {
        /** Their sum. */
        COUNT,
        /** The higher one, because percentiles have no average. 0 means that there was nothing to measure. */
        TIME,
        /** The later one. */
        STATE;

        public long of(long earlier, long later) {
            return switch (this) {
                case COUNT -> earlier + later;
                case TIME -> Math.max(earlier, later);
                case STATE -> later;
            };
        }
    }

    /** The figures of a {@link Sample}. Their names are promised; new ones may follow. */
    public enum Measure {
        /** For how many seconds of the minute or hour the agent ran. */
        SECONDS(Kind.COUNT),
        /** Keys that this node read for clients. */
        GETS(Kind.COUNT),
        /** Keys that clients wrote, those of batches included. Only the leader counts them, so the nodes add up. */
        PUTS(Kind.COUNT),
        /** Like {@link #PUTS}. Keys that expire are not counted. */
        DELETES(Kind.COUNT),
        LISTS(Kind.COUNT),
        /** Requests for keys that had no effect because the cluster could not serve: no leader, no room, overload. */
        REFUSALS(Kind.COUNT),
        /** Requests for keys that failed otherwise, or whose outcome is unknown. */
        ERRORS(Kind.COUNT),
        /** Requests that were answered with 401 or 403. */
        DENIALS(Kind.COUNT),
        /** Gets that the cache answered. */
        CACHE_HITS(Kind.COUNT),
        /** How often this node learnt of a new leader. Each node counts the same change. */
        LEADER_CHANGES(Kind.COUNT),
        STARTS(Kind.COUNT),
        SNAPSHOTS(Kind.COUNT),
        PUT_P99_MICROS(Kind.TIME),
        GET_P99_MICROS(Kind.TIME),
        /** Of forcing the log to this node's disk. */
        FORCE_P99_MICROS(Kind.TIME),
        /** From a proposal to its result, on the leader. */
        COMMIT_P99_MICROS(Kind.TIME),
        /** From the leader to its slowest member and back. */
        ROUND_TRIP_MICROS(Kind.TIME),
        /** Entries that are committed and not yet applied here; on the leader, those that its slowest member lacks. */
        LAG(Kind.STATE),
        KEYS(Kind.STATE),
        /** Of keys and values. */
        DATA_BYTES(Kind.STATE),
        LOG_BYTES(Kind.STATE),
        /** Of the file system of the data directory. */
        FREE_BYTES(Kind.STATE),
        /** The size of that file system. */
        DISK_BYTES(Kind.STATE),
        /** What the last collections have left on the heap. */
        HEAP_BYTES(Kind.STATE),
        HEAP_MAX_BYTES(Kind.STATE),
        /** Of the agent's process; 100 is one processor. */
        CPU_PERCENT(Kind.STATE),
        /** The machine's load average for each processor; 100 is one task for each. */
        LOAD_PERCENT(Kind.STATE),
        /** {@link #FOLLOWS}, {@link #LEADS}, or 0 if it knows no leader. */
        ROLE(Kind.STATE),
        TERM(Kind.STATE);

        public static final long FOLLOWS = 1;
        public static final long LEADS = 2;

        private final Kind kind;

        Measure(Kind kind) {
            this.kind = kind;
        }

        public Kind kind() {
            return kind;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One minute or hour of one node. A time in which its agent did not run has none. */
    public static final class Sample {
        private static final Measure[] MEASURES = Measure.values();

        private final Instant time;
        private final long[] figures;

        private Sample(Instant time, long[] figures) {
            this.time = time;
            this.figures = figures;
        }

        /** @param figures asked once for each measure, in their order */
        public static Sample of(Instant time, ToLongFunction<Measure> figures) {
            long[] all = new long[MEASURES.length];
            for (Measure measure : MEASURES) {
                all[measure.ordinal()] = figures.applyAsLong(measure);
            }
            return new Sample(time, all);
        }

        /** @param figures those that are not 0 */
        public static Sample of(Instant time, Map<Measure, Long> figures) {
            return of(time, measure -> figures.getOrDefault(measure, 0L));
        }

        /** When its minute or hour began. */
        public Instant time() {
            return time;
        }

        public long get(Measure measure) {
            return figures[measure.ordinal()];
        }

        public Sample at(Instant other) {
            return new Sample(other, figures);
        }

        /** This time and a later one as one, which begins when this one does. */
        public Sample and(Sample later) {
            return of(time, measure -> measure.kind().of(get(measure), later.get(measure)));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Sample sample && time.equals(sample.time) && Arrays.equals(figures, sample.figures);
        }

        @Override
        public int hashCode() {
            return time.hashCode();
        }

        @Override
        public String toString() {
            return time + " " + Arrays.toString(figures);
        }
    }

    /**
     * Something that happened to a node. It never names a key or a value.
     *
     * @param code one of the constants here; later versions may have more
     * @param details as the constant says; any of them may be missing
     */
    public record Event(long timeMillis, String code, Map<String, String> details) {
        /** It serves. {@code version}, {@code epoch}, {@code data_dir}. */
        public static final String STARTED = "STARTED";
        /** It ended because it was told to. {@code reason}: the signal. */
        public static final String STOPPED = "STOPPED";
        /** It ended by itself. {@code exit_code}, {@code reason}. */
        public static final String FAILED = "FAILED";
        /**
         * Its process ended without a word: killed, or the machine went down. The next start writes this, with the time
         * of the last sign of life, which is at most a minute early. {@code rebooted}: {@code true} if the machine has
         * started anew since.
         */
        public static final String VANISHED = "VANISHED";
        /** It could not start. {@code exit_code}, {@code reason}. Attempts that fail alike are written once. */
        public static final String NOT_STARTED = "NOT_STARTED";
        /** {@code term}. */
        public static final String LEADER_WON = "LEADER_WON";
        /** {@code term} in which it led. */
        public static final String LEADER_LOST = "LEADER_LOST";
        /** It leads, and {@code member} does not answer it any more. */
        public static final String MEMBER_SILENT = "MEMBER_SILENT";
        /** {@code member} answers again, after this process has seen it silent. */
        public static final String MEMBER_BACK = "MEMBER_BACK";
        /** Free space is below {@code storage.reserve}. {@code free_bytes}, {@code reserve_bytes}. */
        public static final String ROOM_LOW = "ROOM_LOW";
        /** There is room again. {@code free_bytes}. */
        public static final String ROOM_BACK = "ROOM_BACK";
        /** Written once, until a snapshot has been made again. */
        public static final String SNAPSHOT_FAILED = "SNAPSHOT_FAILED";
        /** The newest snapshot did not pass its check. */
        public static final String SNAPSHOT_DAMAGED = "SNAPSHOT_DAMAGED";
        /** It was so far behind that the leader sent it the whole state. */
        public static final String SNAPSHOT_INSTALLED = "SNAPSHOT_INSTALLED";
        /** Files of its data directory were deleted or moved while it ran. */
        public static final String FILES_GONE = "FILES_GONE";
        /** It has seen two state hashes for one index. */
        public static final String DATA_DIFFERS = "DATA_DIFFERS";
        /** It serves nobody any more. {@code problem}: the code that {@code /health} names. */
        public static final String FENCED = "FENCED";

        public Event {
            details = Map.copyOf(details);
        }

        /** @param details names and values in turn */
        public static Event of(Instant time, String code, Object... details) {
            Map<String, String> named = new HashMap<>();
            for (int i = 0; i < details.length; i += 2) {
                named.put(details[i].toString(), String.valueOf(details[i + 1]));
            }
            return new Event(time.toEpochMilli(), code, named);
        }

        public Instant time() {
            return Instant.ofEpochMilli(timeMillis);
        }
    }

    /**
     * The answer. Samples are rows of numbers, because there may be 17,520 of them.
     *
     * @param nowMillis by the node's clock
     * @param oldestMillis the start of the oldest hour that it remembers; {@code null} if there is none
     * @param columns {@code time} (seconds since 1970), and the names of the {@link Measure}s
     * @param rows the oldest first, like {@code events}
     * @param damaged number of records that were left out
     */
    public record HistoryResponse(
            long nowMillis,
            Long oldestMillis,
            String step,
            List<String> columns,
            List<long[]> rows,
            List<Event> events,
            int damaged) {
        public HistoryResponse {
            columns = List.copyOf(columns);
            rows = List.copyOf(rows);
            events = List.copyOf(events);
        }

        public static HistoryResponse of(
                Instant now, Instant oldest, Step step, List<Sample> samples, List<Event> events, int damaged) {
            List<String> columns = new ArrayList<>(List.of("time"));
            Arrays.stream(Measure.values()).map(Measure::toString).forEach(columns::add);
            List<long[]> rows = new ArrayList<>();
            for (Sample sample : samples) {
                long[] row = new long[columns.size()];
                row[0] = sample.time.getEpochSecond();
                System.arraycopy(sample.figures, 0, row, 1, sample.figures.length);
                rows.add(row);
            }
            Long oldestMillis = oldest == null ? null : oldest.toEpochMilli();
            return new HistoryResponse(
                    now.toEpochMilli(), oldestMillis, step.toString(), columns, rows, events, damaged);
        }

        /** A measure that the node does not know is 0. */
        public List<Sample> samples() {
            int[] places = Arrays.stream(Measure.values())
                    .mapToInt(measure -> columns.indexOf(measure.toString()))
                    .toArray();
            return rows.stream()
                    .map(row -> Sample.of(Instant.ofEpochSecond(row[0]), measure -> {
                        int place = places[measure.ordinal()];
                        return place < 0 ? 0 : row[place];
                    }))
                    .toList();
        }
    }
}
