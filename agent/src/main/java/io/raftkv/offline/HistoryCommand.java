package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.statemachine.ExpiryCause;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code raftkv-agent offline history}, which lists the key changes in a stopped node's WAL or an unpacked
 * backup.
 */
@Command(
        name = "history",
        description = {
            "Show the key history of a stopped node or an unpacked backup.",
            "Lists the puts and deletes that are still in the WAL, oldest first. With -o json, prints"
                    + " one object per line.",
            "The WAL is replayed, so conditional writes that failed are not shown. The WAL does not"
                    + " record who made a change."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent offline history --key config/db /var/lib/raftkv",
            "  raftkv-agent offline history --prefix config/ --values 80 /var/lib/raftkv"
        })
final class HistoryCommand extends OfflineSubcommand {
    @Mixin
    private WorkDirOption workDirectory;

    @Option(names = "--key", paramLabel = "KEY", description = "Show only this key. Can be repeated.")
    private List<String> keys = List.of();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Show only keys that begin with PREFIX. Can be repeated.")
    private List<String> prefixes = List.of();

    @Option(names = "--base64", description = "KEY and PREFIX are base64, for keys that are not text.")
    private boolean base64;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show changes since this time, for example 2026-01-09T12:30:45Z.")
    private Instant since;

    @Option(names = "--until", paramLabel = "TIME", description = "Show changes up to this time.")
    private Instant until;

    @Option(names = "--since-index", paramLabel = "N", description = "Show changes from this log entry on.")
    private long sinceIndex;

    @Option(names = "--until-index", paramLabel = "N", description = "Show changes up to this log entry.")
    private long untilIndex = Long.MAX_VALUE;

    @Option(
            names = "--export",
            paramLabel = "N=FILE",
            description = "Also write the selected keys as of entry N to FILE, as JSON lines. Can be repeated.")
    private Map<Long, Path> exports = new TreeMap<>();

    @Option(names = "--progress", description = "Also print the current index during a long replay.")
    private boolean progress;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--values",
            paramLabel = "N",
            defaultValue = "0",
            description = "Also show the first N bytes of each value.")
    private int valueBytes;

    @Option(
            names = "--keep-state",
            paramLabel = "DIR",
            description = "Save the final state in this new directory, for use with --after-state.")
    private Path keptState;

    @Option(
            names = "--after-state",
            paramLabel = "DIR",
            description = "Continue from a state saved by --keep-state. If the WAL does not continue from that"
                    + " state, first show the keys that differ.")
    private Path earlierState;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node, or an unpacked backup.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        requireNotNegative("--values", valueBytes, 100);
        HistoryKeyFilter selection = selection();
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            DataDirectoryReport report = stopped.inspectWithoutDigests(disk);
            warnIfCorrupt(report);
            new KeyHistoryReplayer(
                            disk,
                            report,
                            workDirectory.path(),
                            selection,
                            new TreeMap<>(exports),
                            new PrintingListener())
                    .replay(
                            new ReplayPeriod(
                                    Optional.ofNullable(since), Optional.ofNullable(until), sinceIndex, untilIndex),
                            Optional.ofNullable(earlierState),
                            Optional.ofNullable(keptState));
            return AgentExitCode.OK;
        }
    }

    private HistoryKeyFilter selection() throws OfflineException {
        List<Bytes> single = new ArrayList<>();
        for (String key : keys) {
            single.add(bytes(key));
        }
        List<KeyRange> ranges = new ArrayList<>();
        for (String prefix : prefixes) {
            ranges.add(KeyRange.prefix(bytes(prefix)));
        }
        return single.isEmpty() && ranges.isEmpty()
                ? HistoryKeyFilter.of(List.of(), List.of(KeyRange.ALL))
                : HistoryKeyFilter.of(single, ranges);
    }

    private Bytes bytes(String text) throws OfflineException {
        try {
            return base64 ? Bytes.wrap(Base64.getDecoder().decode(text)) : Bytes.utf8(text);
        } catch (IllegalArgumentException e) {
            throw new OfflineException(AgentExitCode.USAGE, "'" + text + "' is not base64", "omit --base64");
        }
    }

    private record HistoryProgress(long index, long lastIndex) {}

    /** Prints one line per event. */
    private final class PrintingListener implements KeyHistoryListener {
        @Override
        public void onStart(StateHeader state, boolean continues, boolean complete) {
            printLine(
                    "HistoryStart",
                    HistoryPoint.of(state, continues, complete),
                    new TextOutputBuilder().line("from " + HistoryPoint.describe(state)));
        }

        @Override
        public void onChange(KeyChange change) {
            show(PrintedChange.of(
                    change.position().index(),
                    change.stampMillis(),
                    change.revision(),
                    change.key(),
                    change.before(),
                    change.after(),
                    change.cause(),
                    valueBytes));
        }

        @Override
        public void onDifference(Bytes key, StoredValue before, StoredValue after) {
            Long revision = after == null ? null : after.revision();
            show(PrintedChange.of(null, null, revision, key, before, after, null, valueBytes));
        }

        private void show(PrintedChange change) {
            printLine("KeyChange", change, new TextOutputBuilder().line(change.text()));
        }

        @Override
        public void onProgress(long index, long lastIndex) {
            if (progress) {
                printLine(
                        "HistoryProgress",
                        new HistoryProgress(index, lastIndex),
                        new TextOutputBuilder().line("replayed to index " + index + " of " + lastIndex));
                spec.commandLine().getOut().flush();
            }
        }

        @Override
        public void onEnd(StateHeader state) {
            printLine(
                    "HistoryEnd",
                    HistoryPoint.of(state, null, null),
                    new TextOutputBuilder().line("to " + HistoryPoint.describe(state)));
        }
    }

    /**
     * The start or end of a history.
     *
     * @param stampMillis the leader's timestamp at this entry in Unix milliseconds, or 0 before the first entry
     * @param continues whether the log continues from the earlier state; set only for a start
     * @param complete whether it is certain that no earlier change is missing; set only for a start
     */
    private record HistoryPoint(
            long index, long term, long stampMillis, long epoch, long revision, Boolean continues, Boolean complete) {
        static HistoryPoint of(StateHeader state, Boolean continues, Boolean complete) {
            return new HistoryPoint(
                    state.applied().index(),
                    state.applied().term(),
                    state.stampMillis(),
                    state.epoch(),
                    state.revision(),
                    continues,
                    complete);
        }

        static String describe(StateHeader state) {
            String time = state.stampMillis() == 0 ? "the beginning" : TextOutputBuilder.time(state.stampMillis());
            return time + ", index " + state.applied().index();
        }
    }

    /**
     * A change to one key.
     *
     * @param change {@code put} or {@code deleted}
     * @param index the entry's index; like {@code stampMillis}, {@code null} if only the states before and after are
     *     known
     * @param revision the revision after the change, or {@code null} if unknown
     * @param replaced whether the key already existed
     * @param sizeBytes the size of a put's value
     * @param value the value's first bytes, if requested
     * @param cause {@code expired} or {@code session} if the key was not deleted by a client
     * @param flags a put's flags, unless they are 0
     * @param holder the session that holds a Consul lock on the key after a put
     */
    private record PrintedChange(
            String change,
            Long index,
            Long stampMillis,
            Long revision,
            PrintableBytes key,
            boolean replaced,
            Integer sizeBytes,
            PrintableBytes value,
            String cause,
            String flags,
            String holder) {
        static PrintedChange of(
                Long index,
                Long stampMillis,
                Long revision,
                Bytes key,
                StoredValue before,
                StoredValue after,
                ExpiryCause cause,
                int valueBytes) {
            return new PrintedChange(
                    after == null ? "deleted" : "put",
                    index,
                    stampMillis,
                    revision,
                    PrintableBytes.of(key),
                    before != null,
                    after == null ? null : after.value().length(),
                    after == null || valueBytes == 0 ? null : PrintableBytes.of(truncate(after.value(), valueBytes)),
                    cause == null ? null : cause.name().toLowerCase(Locale.ROOT),
                    after == null ? null : KeyFlags.format(after.flags()),
                    after == null || after.lockCount() == 0 || after.holder() == 0
                            ? null
                            : Long.toString(after.holder()));
        }

        /** Truncates at a UTF-8 character boundary, so that text remains valid. */
        private static Bytes truncate(Bytes value, int maxBytes) {
            if (value.length() <= maxBytes) {
                return value;
            }
            byte[] all = value.unsafeArray();
            int end = maxBytes;
            while (end > 0 && (all[end] & 0xc0) == 0x80) {
                end--;
            }
            return Bytes.wrap(Arrays.copyOf(all, end == 0 ? maxBytes : end));
        }

        String text() {
            String when = stampMillis == null
                    ? "at an unknown time"
                    : TextOutputBuilder.time(stampMillis) + "  index " + index;
            return when + (revision == null ? "" : "  revision " + revision) + "  " + change + "  " + key.text()
                    + (sizeBytes == null ? "" : "  " + sizeBytes + " bytes") + (flags == null ? "" : "  flags " + flags)
                    + (holder == null ? "" : "  holder " + holder)
                    + (value == null ? "" : "  " + value.text())
                    + (cause == null ? "" : "  (" + cause + ")");
        }
    }
}
