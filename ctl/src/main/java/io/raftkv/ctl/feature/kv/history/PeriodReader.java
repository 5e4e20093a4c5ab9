package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Reads one period from backups and a node's WAL, and serves its two states from temporary files until closed. */
final class PeriodReader implements AutoCloseable {
    /** A time that no backup covers, so that the history always ends with a node's WAL. */
    private static final Instant UNBOUNDED = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final Invocation invocation;
    private final KeyHistorySources sources;
    private final KeySelection selection;
    private final PeriodBounds bounds;
    private final TemporaryRestoreDirectory workspace;
    private final PeriodLocator locator;
    private final LaterChangeTracker laterChanges;
    private final List<ExportedKeyState> states = new ArrayList<>();

    PeriodReader(
            Invocation invocation,
            KeyHistorySources sources,
            KeySelection selection,
            PeriodBounds bounds,
            TemporaryRestoreDirectory workspace) {
        this.invocation = invocation;
        this.sources = sources;
        this.selection = selection;
        this.bounds = bounds;
        this.workspace = workspace;
        this.locator = new PeriodLocator(bounds, sources.latestEpoch(), workspace.path());
        this.laterChanges = new LaterChangeTracker(locator);
    }

    /** Reads the period's two ends. The backups between them are not read, and may have gaps. */
    KeyPeriod read() throws IOException {
        if (bounds.after().equals(RestoreTarget.LATEST)) {
            requireCurrentSource("raftkvctl status; to compare with an earlier point, use --until or --until-index");
        }
        warnIfBackupsAreUnreachable();
        Instant until =
                bounds.after() instanceof RestoreTarget.AtTime at ? at.wanted().plusMillis(1) : UNBOUNDED;
        readHistory(bounds.before(), until, locator);
        if (locator.start().isPresent() && locator.end().isEmpty()) {
            readHistory(bounds.after(), until, locator);
        }
        return open();
    }

    /** Reads the period and the later changes that matter, and fails if the history since then has a gap. */
    KeyPeriod readWithLaterChanges() throws IOException {
        requireCurrentSource("raftkvctl status");
        Instant epochStart = KeyHistoryPlan.epochStart(sources.latestEpoch());
        if (bounds.before() instanceof RestoreTarget.AtTime at && at.wanted().isBefore(epochStart)) {
            throw LaterChangeTracker.gapError("the cluster was restored or recovered at " + epochStart);
        }
        warnIfBackupsAreUnreachable();
        readHistory(bounds.before(), UNBOUNDED, laterChanges);
        laterChanges.requireNoGap();
        return open();
    }

    /** Returns whether a key that the period deleted was written later. Requires {@link #readWithLaterChanges}. */
    boolean wasRecreated(Bytes key) {
        return laterChanges.wasRecreated(key);
    }

    private void requireCurrentSource(String remedy) {
        sources.stalenessReason().ifPresent(reason -> {
            throw new CtlException(
                    reason.exitCode(), reason.getMessage(), reason.remedy().orElse(remedy), reason);
        });
    }

    private void warnIfBackupsAreUnreachable() {
        sources.unreachable().ifPresent(reason -> invocation.warn("the backups are not read: " + reason.getMessage()));
    }

    private void readHistory(RestoreTarget from, Instant until, KeyHistoryVisitor visitor) throws IOException {
        KeyHistoryQuery query = from instanceof RestoreTarget.AtTime time
                ? new KeyHistoryQuery(selection, 0, time.wanted(), OptionalLong.empty(), until, true)
                : new KeyHistoryQuery(
                        selection,
                        0,
                        Instant.EPOCH,
                        OptionalLong.of(from instanceof RestoreTarget.AtIndex at ? at.wanted() : Long.MAX_VALUE),
                        until,
                        true);
        KeyHistoryReader.run(invocation, sources, query, workspace, visitor);
    }

    private KeyPeriod open() {
        locator.requireFound();
        KeyHistoryPosition start = locator.start().orElseThrow();
        KeyHistoryPosition end = locator.end().orElseThrow();
        return new KeyPeriod(start, end, stateAt(start), stateAt(end));
    }

    private KeyState stateAt(KeyHistoryPosition point) {
        ExportedKeyState state = new ExportedKeyState(locator.exportFile(point));
        states.add(state);
        return state;
    }

    @Override
    public void close() throws IOException {
        for (ExportedKeyState state : states) {
            state.close();
        }
    }
}
