package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reconstructs the history of selected keys from one log. The log is replayed from a snapshot, because only the state
 * determines which writes take effect.
 *
 * <p>Several logs can be chained if each run saves its final state and the next run continues from it. Overlapping
 * entries are reported once. If one log does not continue into the next, the two states are compared.
 *
 * @param exports the files that receive the selected keys as the replay passes each index
 */
record KeyHistoryReplayer(
        Disk disk,
        DataDirectoryReport reading,
        Path workDirectory,
        HistoryKeyFilter selection,
        NavigableMap<Long, Path> exports,
        KeyHistoryListener listener) {
    private static final long PROGRESS_INTERVAL_ENTRIES = 10_000;

    /**
     * @param oldest the index of the oldest state that can be rebuilt
     * @param from the index of the first reported state
     */
    private record Span(long oldest, long from, long to) {
        Span within(ReplayPeriod period) {
            long last = Math.max(from, Math.min(to, period.untilIndex()));
            return new Span(oldest, period.sinceIndex() > from ? Math.min(last, period.sinceIndex() - 1) : from, last);
        }
    }

    /**
     * @param earlierState the state saved by an earlier run
     * @param savedState the directory in which to save the final state
     * @throws OfflineException if no state can be rebuilt from this directory
     */
    void replay(ReplayPeriod period, Optional<Path> earlierState, Optional<Path> savedState) throws IOException {
        RecoverableRange recoverable = RecoverableRange.of(reading);
        Span span = span(recoverable, period).within(period);
        for (long index : exports.keySet()) {
            if (index < span.oldest() || index > span.to()) {
                throw new OfflineException(
                        AgentExitCode.NOT_FOUND,
                        "cannot export the keys at index " + index,
                        "--export with an index from " + span.oldest() + " to " + span.to());
            }
        }
        try {
            if (earlierState.isEmpty()) {
                try (RebuiltState state = state(recoverable, span.from(), span)) {
                    StateHeader begin = state.header();
                    listener.onStart(begin, false, begin.applied().index() == 0);
                    reportExistingKeys(state.reader());
                    replay(state, span.to(), savedState);
                }
                return;
            }
            try (KeySpaceView earlier = RocksKeySpace.openReadOnly(earlierState.get())) {
                continueFrom(recoverable, span, earlier, savedState);
            }
        } catch (KeySpaceException e) {
            throw RebuiltState.corruptionError(reading, e.getMessage());
        }
    }

    private void continueFrom(
            RecoverableRange recoverable, Span span, KeySpaceReader earlier, Optional<Path> savedState)
            throws IOException {
        StateHeader earlierHeader = earlier.header();
        long index = earlierHeader.applied().index();
        boolean mayContinue = recoverable
                .positionOf(index)
                .filter(epochLogPosition ->
                        epochLogPosition.term() == earlierHeader.applied().term())
                .isPresent();
        if (mayContinue && recoverable.baseOf(index).isPresent()) {
            try (RebuiltState state = state(recoverable, index, span)) {
                if (state.header().equals(earlierHeader)) {
                    listener.onStart(earlierHeader, true, true);
                    replay(state, Math.max(span.to(), index), savedState);
                    return;
                }
            }
        }
        try (RebuiltState state = state(recoverable, span.from(), span)) {
            listener.onStart(state.header(), false, isUnchanged(earlier, state.reader()));
            for (Bytes key : selection.single()) {
                compare(earlier, state.reader(), KeyRange.only(key));
            }
            for (KeyRange range : selection.ranges()) {
                compare(earlier, state.reader(), range);
            }
            replay(state, span.to(), savedState);
        }
    }

    private void compare(KeySpaceReader before, KeySpaceReader after, KeyRange range) {
        StateDiff.walk(before, after, KeyNamespace.DATA, range, listener::onDifference);
    }

    /**
     * Returns whether the selected keys are certain to be unchanged. Revisions are unique within an epoch, so a key
     * with the same revision in both states was not written in between.
     */
    private boolean isUnchanged(KeySpaceReader before, KeySpaceReader after) {
        if (before.header().epoch() != after.header().epoch()) {
            return false;
        }
        boolean nothingWritten = before.header().revision() == after.header().revision();
        return nothingWritten
                || selection.ranges().isEmpty()
                        && selection.single().stream()
                                .allMatch(key -> before.get(KeyNamespace.DATA, key) != null
                                        && Objects.equals(
                                                before.get(KeyNamespace.DATA, key), after.get(KeyNamespace.DATA, key)));
    }

    /** Reports initial values only for individually specified keys, because a prefix may match millions. */
    private void reportExistingKeys(KeySpaceReader state) {
        for (Bytes key : selection.single()) {
            StoredValue present = state.get(KeyNamespace.DATA, key);
            if (present != null) {
                listener.onDifference(key, null, present);
            }
        }
    }

    private void replay(RebuiltState state, long upTo, Optional<Path> savedState) throws IOException {
        advance(state, upTo, upTo, change -> {
            if (change.space() == KeyNamespace.DATA && selection.contains(change.key())) {
                listener.onChange(change);
            }
        });
        savedState.ifPresent(state::copyTo);
        listener.onEnd(state.header());
    }

    /** Rebuilds the state at an index, and writes the exports up to that index. */
    private RebuiltState state(RecoverableRange recoverable, long index, Span span) throws IOException {
        ReplayBase base = recoverable
                .baseOf(exports.isEmpty() ? index : Math.min(index, exports.firstKey()))
                .orElseThrow();
        RebuiltState state = RebuiltState.of(disk, reading, base, base.index(), workDirectory);
        try {
            if (exports.containsKey(base.index())) {
                KeyExportWriter.write(state.reader(), selection, exports.get(base.index()));
            }
            advance(state, index, Math.max(index, span.to()), change -> {});
            return state;
        } catch (IOException | RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /**
     * Applies the log up to an index, pausing for each export.
     *
     * @param lastIndex the end of the whole replay, for progress reports
     */
    private void advance(RebuiltState state, long upTo, long lastIndex, Consumer<KeyChange> changes)
            throws IOException {
        long applied = state.header().applied().index();
        long[] reported = {applied};
        Consumer<KeyChange> withProgress = changes.andThen(change -> {
            if (change.position().index() >= reported[0] + PROGRESS_INTERVAL_ENTRIES) {
                reported[0] = change.position().index();
                listener.onProgress(reported[0], lastIndex);
            }
        });
        for (Map.Entry<Long, Path> export :
                exports.subMap(applied, false, upTo, true).entrySet()) {
            state.replay(reading, export.getKey(), withProgress);
            KeyExportWriter.write(state.reader(), selection, export.getValue());
        }
        state.replay(reading, upTo, withProgress);
    }

    /**
     * Returns the index range to replay. It starts at the oldest state from which the end of the log is reachable, or
     * later if the period allows.
     */
    private Span span(RecoverableRange recoverable, ReplayPeriod period) throws IOException {
        long end = recoverable
                .highest()
                .orElseThrow(
                        () -> RebuiltState.corruptionError(reading, "no state can be rebuilt from " + reading.path()));
        ReplayBase first = recoverable.lastIndexByBase().entrySet().stream()
                .filter(base -> base.getValue() == end)
                .map(Map.Entry::getKey)
                .min(Comparator.comparingLong(ReplayBase::index))
                .orElseThrow();
        if (period.since().isEmpty() && period.until().isEmpty()) {
            return new Span(first.index(), first.index(), end);
        }
        long[] bounds = {first.index(), first.index()};
        long[] stamp = {
            first.snapshot()
                    .map(PublishedSnapshot::manifest)
                    .map(manifest -> manifest.stampMillis())
                    .orElse(0L)
        };
        new WalScanner(disk, reading.path()).from(first.index()).upTo(end).run((entry, file, offset, length) -> {
            if (entry.index() <= first.index()) {
                return;
            }
            // Timestamps can decrease, so the span runs from the first entry in the period to the last.
            stamp[0] = entry.stampMillis() == 0 ? stamp[0] : entry.stampMillis();
            if (period.isBefore(stamp[0]) && bounds[0] == entry.index() - 1) {
                bounds[0] = entry.index();
            }
            if (!period.isOver(stamp[0])) {
                bounds[1] = entry.index();
            }
        });
        return new Span(first.index(), bounds[0], Math.max(bounds[0], bounds[1]));
    }
}
