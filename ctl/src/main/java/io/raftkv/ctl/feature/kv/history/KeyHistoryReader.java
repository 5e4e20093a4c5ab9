package io.raftkv.ctl.feature.kv.history;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.client.BackupTransferException;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationProgressPrinter;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads key history one segment at a time. Each segment is unpacked locally, replayed if necessary, and deleted. */
final class KeyHistoryReader {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    private final Output output;
    private final KeyHistorySources sources;
    private final KeyHistoryQuery query;
    private final KeyHistoryVisitor changes;
    private final Map<String, String> corruptArchives = new HashMap<>();
    private KeyHistoryPlan plan;
    private Optional<CtlException> nodeFailure;
    private Optional<KeyHistoryPosition> position = Optional.empty();
    private long reportedNanos = System.nanoTime();
    private boolean incomplete;
    /** The period that contains the changes of which only the result is known. */
    private KeyHistoryGap currentGap;

    private KeyHistoryReader(
            Output output, KeyHistorySources sources, KeyHistoryQuery query, KeyHistoryVisitor changes) {
        this.output = output;
        this.sources = sources;
        this.query = query;
        this.changes = changes;
        this.nodeFailure = sources.unavailableReason();
        this.plan = new KeyHistoryPlan(
                sources.archives().map(ClusterArchives::present).orElse(List.of()),
                sources.liveSource().map(LiveWalSource::log),
                query.since(),
                query.afterIndex(),
                query.until());
    }

    /**
     * @param workspace a directory with enough space for an unpacked backup
     * @return whether all expected sources could be read
     * @throws CtlException if there is nothing to read
     */
    static boolean run(
            Invocation invocation,
            KeyHistorySources sources,
            KeyHistoryQuery query,
            TemporaryRestoreDirectory workspace,
            KeyHistoryVisitor changes)
            throws IOException {
        SegmentReplayer replayer = new SegmentReplayer(invocation, query, workspace);
        Output output = invocation.output();
        KeyHistoryReader reader = new KeyHistoryReader(output, sources, query, changes);
        try (Closeable kept = kept(sources, output);
                StepProgressDisplay progress = new StepProgressDisplay(output)) {
            reader.run(replayer, workspace, progress);
            workspace.requireUninterrupted();
        }
        return !reader.incomplete;
    }

    /** Locks the repository, so that no archive is deleted until the result is closed. */
    private static Closeable kept(KeyHistorySources sources, Output output) throws IOException {
        if (sources.archives().isEmpty()) {
            return () -> {};
        }
        RepositoryLock lock = sources.archives().get().repository().lockShared("kv history", output::warnUnlessQuiet);
        return lock::close;
    }

    private void run(SegmentReplayer replayer, TemporaryRestoreDirectory workspace, StepProgressDisplay progress)
            throws IOException {
        boolean reachedEnd = false;
        for (Optional<KeyHistorySegment> next = plan.next(position);
                next.isPresent() && !reachedEnd;
                next = plan.next(position)) {
            KeyHistorySegment keyHistorySegment = next.get();
            if (unpack(keyHistorySegment, workspace, progress)) {
                progress.close();
                replay(replayer, keyHistorySegment, workspace.data());
                new LocalDisk().deleteTree(workspace.data());
                if (changes.tryFinish(() -> plan.continuesToLiveLog(position.orElseThrow()))) {
                    return;
                }
                reachedEnd = keyHistorySegment.last();
                if (keyHistorySegment.fromLiveWal()) {
                    nodeFailure = sources.liveSource().flatMap(LiveWalSource::stalenessWarning);
                    reachedEnd &= nodeFailure.isEmpty();
                    plan = plan.withoutLiveLog();
                }
            }
        }
        if (position.isEmpty()) {
            throw noHistoryError();
        }
        if (!reachedEnd && !position.get().reaches(query.until())) {
            recordUncovered(
                    query.until(),
                    defect(position.get(), Long.MAX_VALUE).or(() -> nodeFailure.map(CtlException::getMessage)));
        }
    }

    private long coveredUntilMillis(KeyHistorySegment segment) {
        if (segment.fromLiveWal() && sources.liveSource().orElseThrow().led()) {
            return UnpackedLog.CURRENT;
        }
        return segment.archives().isEmpty()
                ? 0
                : new BackupChain(segment.archives()).period().toMillis();
    }

    private CtlException noHistoryError() {
        String backups = defect(entry -> true)
                .orElse(sources.archives().isEmpty() ? "no repository is configured" : "no backup covers that time");
        return nodeFailure
                .map(node -> new CtlException(
                        node.exitCode(),
                        node.getMessage() + "; " + backups,
                        node.remedy().orElse(null)))
                .orElseGet(() -> new CtlException(ExitCode.NOT_COVERED, backups, "raftkvctl backup list"));
    }

    /** @return false if a source could not be read, in which case the plan has been updated */
    private boolean unpack(
            KeyHistorySegment keyHistorySegment, TemporaryRestoreDirectory workspace, StepProgressDisplay progress)
            throws IOException {
        Path log = workspace.path().resolve("log.tar.gz");
        if (keyHistorySegment.fromLiveWal() && !fetch(keyHistorySegment, log, workspace, progress)) {
            return false;
        }
        Map<Path, CatalogEntry> entries = new HashMap<>();
        List<Path> files = new ArrayList<>();
        for (CatalogEntry entry : keyHistorySegment.archives()) {
            Path file = sources.archives()
                    .orElseThrow()
                    .file(entry)
                    .toAbsolutePath()
                    .normalize();
            entries.put(file, entry);
            files.add(file);
        }
        if (keyHistorySegment.fromLiveWal()) {
            files.add(log);
        }
        try {
            unpack(files, workspace, progress);
            return true;
        } catch (BackupInvalidException e) {
            CatalogEntry entry = entries.get(e.archive());
            if (entry == null) {
                return dropLiveLog(new CtlException(
                        ExitCode.DAMAGED, "cannot read the WAL fetched from a node: " + e.reason(), null, e));
            }
            corruptArchives.put(entry.id(), entry.id() + " cannot be read: " + e.reason());
            output.warnUnlessQuiet(corruptArchives.get(entry.id()));
            plan = plan.without(entry);
            return false;
        } finally {
            Files.deleteIfExists(log);
            for (CatalogEntry entry : keyHistorySegment.archives()) {
                sources.archives().orElseThrow().repository().release(entry);
            }
        }
    }

    private void unpack(List<Path> files, TemporaryRestoreDirectory workspace, StepProgressDisplay progress)
            throws IOException {
        Optional<BackupKey> key = sources.archives().flatMap(ClusterArchives::key);
        if (files.size() == 1) {
            new BackupExtractor(new LocalDisk(), key)
                    .extractVerbatim(files.get(0), workspace.data(), workspace.interruptible(progress.step("unpack")));
            return;
        }
        RestorePoint end = new RestorePointSearch(new LocalDisk(), key)
                .find(files, RestoreTarget.LATEST, workspace.interruptible(progress.step("verify")));
        workspace.unpack(end, key, progress.step("unpack"));
    }

    private boolean fetch(
            KeyHistorySegment keyHistorySegment,
            Path log,
            TemporaryRestoreDirectory workspace,
            StepProgressDisplay progress)
            throws IOException {
        LiveWalSource node = sources.liveSource().orElseThrow();
        List<CatalogEntry> archives = keyHistorySegment.archives();
        try {
            node.fetch(
                    archives.isEmpty()
                            ? Optional.empty()
                            : Optional.of(archives.get(archives.size() - 1).continuation()),
                    log,
                    workspace.interruptible(progress.step("WAL of " + node.id())));
            return true;
        } catch (CtlException e) {
            workspace.requireUninterrupted();
            return dropLiveLog(e);
        } catch (BackupTransferException e) {
            workspace.requireUninterrupted();
            return dropLiveLog(new CtlException(ExitCode.FAILURE, e.getMessage(), "run the command again", e));
        }
    }

    private boolean dropLiveLog(CtlException reason) {
        nodeFailure = Optional.of(reason);
        plan = plan.withoutLiveLog();
        return false;
    }

    private void replay(SegmentReplayer replayer, KeyHistorySegment segment, Path data) throws IOException {
        UnpackedLog log = new UnpackedLog(data, segment.epoch(), coveredUntilMillis(segment));
        ReplayRequest request = changes.visit(log);
        if (request.isEmpty()) {
            position = Optional.of(log.end());
            return;
        }
        try (OperationProgressPrinter waiting = new OperationProgressPrinter(output)) {
            replayer.replay(log, request, waiting.started(1, "replay"), line -> onLine(segment, line));
        }
        // Outside a terminal, a short replay prints no progress, but a period can span many short replays.
        if (request.changes() && !segment.last() && System.nanoTime() - reportedNanos > PROGRESS_INTERVAL.toNanos()) {
            reportedNanos = System.nanoTime();
            output.done("replay up to "
                    + Instant.ofEpochMilli(position.orElseThrow().stampMillis()));
        }
    }

    private void onLine(KeyHistorySegment keyHistorySegment, String line) {
        if (line.startsWith("{\"kind\":\"KeyChange\"")) {
            changes.add(line, currentGap, keyHistorySegment.epoch(), position);
            return;
        }
        JsonNode point = SegmentReplayer.parse(line);
        KeyHistoryPosition current = new KeyHistoryPosition(
                keyHistorySegment.epoch(),
                point.path("index").asLong(),
                point.path("stamp_millis").asLong());
        if (point.path("kind").asText().equals("HistoryEnd")) {
            position = Optional.of(current);
        } else if (!point.path("complete").asBoolean() || isNewEpoch(current)) {
            currentGap = gapBefore(current, keyHistorySegment.startTime(current.stampMillis()));
        }
    }

    /**
     * Returns whether the epoch has changed. A restore continues from a known state, but loses the writes after that
     * state.
     */
    private boolean isNewEpoch(KeyHistoryPosition current) {
        return position.filter(end -> end.epoch() != current.epoch()).isPresent();
    }

    /** Returns the period before this log, for which only the final state is known. */
    private KeyHistoryGap gapBefore(KeyHistoryPosition current, Instant to) {
        if (isNewEpoch(current)) {
            Instant epochStart = KeyHistoryPlan.epochStart(current.epoch());
            return gap(
                    epochStart.isAfter(to) ? epochStart : to, "the cluster was restored or recovered at " + epochStart);
        }
        if (position.isPresent()) {
            return recordUncovered(to, defect(position.get(), current.index()));
        }
        if (to.isAfter(query.since())) {
            recordUncovered(to, defect(new KeyHistoryPosition(current.epoch(), -1, 0), current.index()));
        }
        return new KeyHistoryGap(null, to, null);
    }

    /** @param defect the defect in the source that should cover the period, or empty if no backup was taken */
    private KeyHistoryGap recordUncovered(Instant to, Optional<String> defect) {
        incomplete |= defect.isPresent();
        return gap(to, defect.orElse(null));
    }

    /** Records a gap that starts at the current position, or else at the start of the requested period. */
    private KeyHistoryGap gap(Instant to, String reason) {
        Instant from =
                position.map(end -> Instant.ofEpochMilli(end.stampMillis())).orElse(query.since());
        KeyHistoryGap gap = new KeyHistoryGap(from, to, reason);
        changes.add(gap);
        return gap;
    }

    /** Returns the first defect among the backups that should cover the range between two entries. */
    private Optional<String> defect(KeyHistoryPosition after, long before) {
        return defect(entry -> entry.epoch() == after.epoch()
                && entry.last().index() > after.index()
                && entry.snapshot().index() < before);
    }

    private Optional<String> defect(Predicate<CatalogEntry> wanted) {
        BackupChainResolver chains = BackupChainResolver.of(plan.entries());
        return sources.unreachable()
                .map(CtlException::getMessage)
                .or(() -> sources.archives().map(ClusterArchives::all).orElse(List.of()).stream()
                        .filter(wanted)
                        .flatMap(entry -> defect(entry, chains).stream())
                        .findFirst());
    }

    private Optional<String> defect(CatalogEntry entry, BackupChainResolver chains) {
        if (corruptArchives.containsKey(entry.id())) {
            return Optional.of(corruptArchives.get(entry.id()));
        }
        return plan.entries().contains(entry)
                ? chains.problem(entry.id())
                : Optional.of("the archive of " + entry.id() + " is missing, or its size has changed");
    }
}
