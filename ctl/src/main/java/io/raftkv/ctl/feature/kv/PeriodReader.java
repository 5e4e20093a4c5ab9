package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationProgressPrinter;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.backup.ThrowawayAgent;
import io.raftkv.ctl.service.backup.UnrestorableException;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Reads one period from backups and a node's WAL, and serves its two states from temporary agents until closed. */
final class PeriodReader implements AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
    /** A time that no backup covers, so that the history always ends with a node's WAL. */
    private static final Instant UNBOUNDED = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final Invocation invocation;
    private final KeyHistorySources sources;
    private final KeySelection selection;
    private final PeriodBounds bounds;
    private final TemporaryRestoreDirectory workspace;
    private final PeriodLocator locator;
    private final LaterChangeTracker laterChanges;
    private final List<ThrowawayAgent> agents = new ArrayList<>();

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

    /** Reads the period's two ends. The history between them may have gaps. */
    KeyPeriod read() throws IOException {
        if (bounds.after().equals(RestoreTarget.LATEST)) {
            requireCurrentSource("raftkvctl status; to compare with an earlier point, use --until or --until-index");
        }
        readHistory(
                bounds.after() instanceof RestoreTarget.AtTime at ? at.wanted().plusMillis(1) : UNBOUNDED, locator);
        return open();
    }

    /** Reads the period and all later changes, and fails if that history has a gap. */
    KeyPeriod readWithLaterChanges() throws IOException {
        requireCurrentSource("raftkvctl status");
        Instant epochStart = KeyHistoryPlan.epochStart(sources.latestEpoch());
        if (bounds.before() instanceof RestoreTarget.AtTime at && at.wanted().isBefore(epochStart)) {
            throw LaterChangeTracker.gapError("the cluster was restored or recovered at " + epochStart);
        }
        readHistory(UNBOUNDED, laterChanges);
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

    private void readHistory(Instant until, KeyHistoryVisitor visitor) throws IOException {
        sources.unreachable().ifPresent(reason -> invocation.warn("the backups are not read: " + reason.getMessage()));
        KeyHistoryQuery query = new KeyHistoryQuery(
                selection,
                0,
                bounds.before() instanceof RestoreTarget.AtTime at ? at.wanted() : Instant.EPOCH,
                bounds.before() instanceof RestoreTarget.AtIndex at
                        ? OptionalLong.of(at.wanted())
                        : OptionalLong.empty(),
                until,
                true);
        KeyHistoryReader.run(invocation, sources, query, workspace, visitor);
    }

    private KeyPeriod open() throws IOException {
        locator.requireFound();
        return new KeyPeriod(
                locator.start().orElseThrow(),
                locator.end().orElseThrow(),
                serve(locator.startData(), "the state before the period"),
                serve(locator.endData(), "the state after the period"));
    }

    private KeyState serve(Path data, String name) throws IOException {
        ThrowawayAgent agent = ThrowawayAgent.start(AgentBinaryLocator.find(invocation.environment()), workspace, data);
        agents.add(agent);
        try (OperationProgressPrinter progress = new OperationProgressPrinter(invocation.output())) {
            progress.started(agents.size(), "load " + name);
            agent.awaitReady(invocation.explicitTimeout().orElse(READY_TIMEOUT));
        } catch (UnrestorableException e) {
            throw new CtlException(ExitCode.DAMAGED, "cannot load " + name + ": " + e.getMessage(), null, e);
        }
        return new AgentKeyState(agent.client());
    }

    @Override
    public void close() {
        agents.forEach(ThrowawayAgent::close);
    }
}
