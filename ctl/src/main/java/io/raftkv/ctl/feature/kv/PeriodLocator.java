package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** Finds a period's two ends in a key history, and saves a data directory for each end. */
final class PeriodLocator implements KeyHistoryVisitor {
    private final PeriodBounds bounds;
    private final long latestEpoch;
    private final Path directory;
    private Optional<KeyHistoryPosition> start = Optional.empty();
    private Optional<KeyHistoryPosition> end = Optional.empty();
    private Optional<String> lastGapReason = Optional.empty();

    PeriodLocator(PeriodBounds bounds, long latestEpoch, Path directory) {
        this.bounds = bounds;
        this.latestEpoch = latestEpoch;
        this.directory = directory;
    }

    @Override
    public boolean visit(UnpackedLog log) throws IOException {
        if (start.isEmpty()) {
            start = save(log, bounds.before(), "start", startData());
        }
        if (end.isEmpty()) {
            end = save(log, bounds.after(), "end", endData());
            if (end.isPresent()
                    && (start.isEmpty()
                            || start.get().epoch() == log.epoch()
                                    && start.get().index() > end.get().index())) {
                throw new CtlException(
                        ExitCode.USAGE,
                        "the period's start is after its end, index "
                                + end.get().index());
            }
        }
        return end.isEmpty();
    }

    private Optional<KeyHistoryPosition> save(UnpackedLog log, RestoreTarget target, String side, Path data)
            throws IOException {
        if (target instanceof RestoreTarget.AtIndex && log.epoch() != latestEpoch) {
            return Optional.empty();
        }
        KeyHistoryPosition oldest = log.start();
        if (target.isPassedBy(oldest.index(), oldest.stampMillis())) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "no readable backup or WAL covers the period's " + side
                            + "; the next available history starts at index " + (oldest.index() + 1) + ", after "
                            + Instant.ofEpochMilli(oldest.stampMillis()),
                    "choose a later " + side + "; raftkvctl kv history shows the gaps");
        }
        Optional<KeyHistoryPosition> found = log.locate(target);
        if (found.isPresent()) {
            log.copyUpTo(found.get().index(), data);
        } else if (log.isCurrent()) {
            throw new CtlException(
                    ExitCode.NOT_COVERED,
                    "the period's " + side + " is after the last log entry, index "
                            + log.locate(RestoreTarget.LATEST).orElseThrow().index(),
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

    Path startData() {
        return directory.resolve("start/data");
    }

    Path endData() {
        return directory.resolve("end/data");
    }
}
