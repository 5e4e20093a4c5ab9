package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Follows the history from a period's start to the present. A later change normally shows in a key's revision, but a
 * deleted key has no revision, so this class records the keys that the period deleted and a later write recreated.
 */
final class LaterChangeTracker implements KeyHistoryVisitor {
    private final PeriodLocator period;
    private final Set<Bytes> deleted = new HashSet<>();
    private final Set<Bytes> recreated = new HashSet<>();
    /** Whether the period started in an earlier log, so that a gap before the current log matters. */
    private boolean startedEarlier;

    private boolean reachesPresent;
    private Optional<KeyHistoryGap> lastGap = Optional.empty();
    private boolean hasGap;

    LaterChangeTracker(PeriodLocator period) {
        this.period = period;
    }

    @Override
    public ReplayRequest visit(UnpackedLog log) throws IOException {
        startedEarlier = period.start().isPresent();
        reachesPresent = log.isCurrent();
        ReplayRequest request = period.visit(log);
        return period.start()
                .map(start -> request.withChangesAfter(start.index()))
                .orElse(request);
    }

    /** After the period, the history matters only while a key that the period deleted has not been written again. */
    @Override
    public boolean tryFinish(BooleanSupplier restIsContiguous) {
        if (!reachesPresent && period.end().isPresent() && deleted.isEmpty()) {
            reachesPresent = restIsContiguous.getAsBoolean();
        }
        return hasGap || reachesPresent;
    }

    @Override
    public void add(KeyHistoryGap gap) {
        lastGap = Optional.of(gap);
        hasGap |= startedEarlier;
    }

    @Override
    public void add(String line, KeyHistoryGap unseen, long epoch, Optional<KeyHistoryPosition> previousEnd) {
        KeyEvent event = KeyEvent.of(line, unseen);
        if (isAfter(event, period.end())) {
            if (deleted.remove(event.keyBytes())) {
                recreated.add(event.keyBytes());
            }
        } else if (event.isDeletion() && isAfter(event, period.start())) {
            deleted.add(event.keyBytes());
        } else {
            deleted.remove(event.keyBytes());
        }
    }

    private static boolean isAfter(KeyEvent event, Optional<KeyHistoryPosition> point) {
        return event.index() != null
                && point.isPresent()
                && event.index() > point.get().index();
    }

    boolean wasRecreated(Bytes key) {
        return recreated.contains(key);
    }

    /** @throws CtlException if any change since the period's start may be missing */
    void requireNoGap() {
        if (hasGap || !reachesPresent) {
            KeyHistoryGap gap = lastGap.orElseThrow();
            throw gapError("the history has a gap after " + gap.from()
                    + (gap.reason() == null ? "" : " (" + gap.reason() + ")"));
        }
    }

    static CtlException gapError(String gap) {
        return new CtlException(
                ExitCode.NOT_COVERED,
                gap + ", so not all changes since the period's start are known; nothing was changed",
                "choose a later start, or use raftkvctl restore keys, which does not check for later changes");
    }
}
