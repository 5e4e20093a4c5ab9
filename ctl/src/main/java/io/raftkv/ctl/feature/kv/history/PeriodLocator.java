package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.backup.TimeCoverage;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Finds a period's two ends in a key history, and requests an export of the selected keys at each end. */
final class PeriodLocator implements KeyHistoryVisitor {
    private final PeriodBounds bounds;
    private final long latestEpoch;
    private final Path directory;
    private Optional<KeyHistoryPosition> start = Optional.empty();
    private Optional<KeyHistoryPosition> end = Optional.empty();
    private Optional<String> lastGapReason = Optional.empty();
    private boolean foundInLastLog;

    PeriodLocator(PeriodBounds bounds, long latestEpoch, Path directory) {
        this.bounds = bounds;
        this.latestEpoch = latestEpoch;
        this.directory = directory;
    }

    @Override
    public ReplayRequest visit(UnpackedLog log) throws IOException {
        Map<Long, Path> exports = new TreeMap<>();
        if (start.isEmpty()) {
            start = find(log, bounds.before(), "start");
            start.ifPresent(point -> exports.put(point.index(), exportFile(point)));
        }
        if (end.isEmpty()) {
            end = find(log, bounds.after(), "end");
            end.ifPresent(point -> exports.put(point.index(), exportFile(point)));
            if (end.isPresent()
                    && (start.isEmpty()
                            || start.get().epoch() == log.epoch()
                                    && start.get().index() > end.get().index())) {
                throw CtlException.usage("the period's start is after its end, index "
                        + end.get().index());
            }
        }
        foundInLastLog = !exports.isEmpty();
        return ReplayRequest.ofExports(exports);
    }

    /** Stops at each end, so that the caller can skip the logs between the two. */
    @Override
    public boolean tryFinish(BooleanSupplier restIsContiguous) {
        return foundInLastLog;
    }

    private Optional<KeyHistoryPosition> find(UnpackedLog log, RestoreTarget target, String side) throws IOException {
        if (target instanceof RestoreTarget.AtIndex && log.epoch() != latestEpoch) {
            return Optional.empty();
        }
        KeyHistoryPosition oldest = log.start();
        if (target instanceof RestoreTarget.AtTime
                && TimeCoverage.isAhead(oldest.stampMillis(), System.currentTimeMillis())) {
            throw UnpackedLog.wrongClockError(target);
        }
        if (target.isPassedBy(oldest.index(), oldest.stampMillis())) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "no readable backup or WAL covers the period's " + side
                            + "; the next available history starts at index " + (oldest.index() + 1) + ", after "
                            + Instant.ofEpochMilli(oldest.stampMillis()),
                    "choose a later " + side + "; raftkvctl kv history shows the gaps");
        }
        Optional<KeyHistoryPosition> found = log.locate(target);
        if (found.isEmpty() && log.isCurrent()) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "the period's " + side + " is after the last log entry, index "
                            + log.end().index(),
                    "use an INDEX, not a REVISION, from: raftkvctl kv history KEY -o wide");
        }
        return found;
    }

    @Override
    public void add(KeyHistoryGap gap) {
        lastGapReason = Optional.ofNullable(gap.reason());
    }

    @Override
    public void add(String line, KeyHistoryGap unseen, long epoch, Optional<KeyHistoryPosition> previousEnd) {
        // The two states do not depend on individual changes.
    }

    /** @throws CtlException if the history ended before the period did */
    void requireFound() {
        if (end.isEmpty()) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "no readable backup or WAL covers the period's end"
                            + lastGapReason.map(reason -> ": " + reason).orElse(""),
                    "choose an earlier end with --until; raftkvctl kv history shows the gaps");
        }
    }

    /** Returns the last entry before the period, once a visited log has contained that entry. */
    Optional<KeyHistoryPosition> start() {
        return start;
    }

    Optional<KeyHistoryPosition> end() {
        return end;
    }

    Path exportFile(KeyHistoryPosition point) {
        return directory.resolve("keys-" + point.epoch() + "-" + point.index());
    }
}
