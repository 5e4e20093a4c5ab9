package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.RevisionPoint;
import io.raftkv.api.kv.StoredChange;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Finds a period's two revisions among the changes in the revision history. */
final class RevisionPeriodLocator {
    private final Boundary start;
    private final Boundary end;
    private final KeySelection selection;
    private final Set<Bytes> deleted = new HashSet<>();
    private final Set<Bytes> recreated = new HashSet<>();

    private RevisionPeriodLocator(PeriodBounds bounds, KeySelection selection, ChangesResponse first) {
        this.start = new Boundary(bounds.before(), first.oldest(), first.current());
        this.end = new Boundary(bounds.after(), first.oldest(), first.current());
        this.selection = selection;
    }

    /**
     * @param pages must include the changes to all selected keys; see {@link io.raftkv.ctl.base.client.RevisionsClient#changes}
     * @throws CtlException unless the history has every change from the period's start to the present
     */
    static RevisionPeriodLocator locate(
            PeriodBounds bounds, KeySelection selection, Function<Optional<Long>, ChangesResponse> pages) {
        ChangesResponse page = pages.apply(Optional.empty());
        long present = page.current().revision();
        RevisionPeriodLocator locator = new RevisionPeriodLocator(bounds, selection, page);
        page.changes().forEach(locator::add);
        while (page.nextAfter() < present) {
            page = pages.apply(Optional.of(page.nextAfter()));
            page.changes().stream()
                    .filter(change -> change.revision() <= present)
                    .forEach(locator::add);
        }
        require(locator.start.index <= locator.end.index, "the period's start is after its end");
        return locator;
    }

    private void add(StoredChange change) {
        start.add(change);
        end.add(change);
        Bytes key = keyOf(change);
        if (end.passed) {
            if (deleted.remove(key)) {
                recreated.add(key);
            }
        } else if (start.passed && change.op().equals("delete") && selection.contains(key)) {
            deleted.add(key);
        }
    }

    static Bytes keyOf(StoredChange change) {
        return change.keyEncoding() == null ? Bytes.utf8(change.key()) : Bytes.wrap(KeyRecord.base64(change.key()));
    }

    /** @param stateAt returns the keys at a revision */
    KeyPeriod period(long epoch, LongFunction<KeyState> stateAt) {
        return new KeyPeriod(
                start.position(epoch), end.position(epoch), stateAt.apply(start.revision), stateAt.apply(end.revision));
    }

    /** Returns whether a key that the period deleted was written later. */
    boolean wasRecreated(Bytes key) {
        return recreated.contains(key);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new CtlException(ExitCode.NOT_COVERED, problem);
        }
    }

    /** One end of the period: the state just before the first change that passes a target, or else the current state. */
    private static final class Boundary {
        private final RestoreTarget target;
        private long revision;
        private long index;
        private long stampMillis;
        private long highestStampMillis;
        private StoredChange previous;
        private boolean passed;

        Boundary(RestoreTarget target, RevisionPoint oldest, RevisionPoint current) {
            require(
                    !target.isPassedBy(oldest.index(), oldest.timeMs()),
                    "it starts at index " + (oldest.index() + 1) + ", after " + Instant.ofEpochMilli(oldest.timeMs()));
            this.target = target;
            this.revision = current.revision();
            this.index = target instanceof RestoreTarget.AtIndex at ? at.wanted() : current.index();
            this.stampMillis = index == current.index() ? current.timeMs() : 0;
            this.highestStampMillis = oldest.timeMs();
            require(index <= current.index(), "it ends at index " + current.index());
        }

        void add(StoredChange change) {
            if (!target.isPassedBy(change.index(), change.timeMs())) {
                boolean clockWentBack =
                        passed || change.timeMs() + UnpackedLog.CLOCK_SKEW_MILLIS_MAX < highestStampMillis;
                require(!(clockWentBack && target instanceof RestoreTarget.AtTime), "its timestamps are out of order");
                highestStampMillis = Math.max(highestStampMillis, change.timeMs());
                previous = change;
            } else if (!passed) {
                passed = true;
                revision = change.revision() - 1;
                index = Math.min(index, change.index() - 1);
                stampMillis = 0;
            }
        }

        KeyHistoryPosition position(long epoch) {
            return new KeyHistoryPosition(
                    epoch, index, previous != null && previous.index() == index ? previous.timeMs() : stampMillis);
        }
    }
}
