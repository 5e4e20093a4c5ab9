package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.BackupTransferException;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.OfflineRunResult;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationProgress;
import io.raftkv.ctl.cli.StepProgress;
import io.raftkv.ctl.feature.kv.KeyHistoryBuffer.Gap;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.repository.BackupChains;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.disk.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads one part of a history after the other. Each is unpacked on this machine, replayed by {@code raftkv-agent offline
 * history} and deleted again. That program keeps the state at the end, so that the next part can go on there, or be
 * compared with it.
 */
final class KeyHistoryReader {
    private static final int TOLD_EVERY = 1000;

    private final Output output;
    private final KeyHistorySources sources;
    private final KeyHistoryQuery query;
    private final KeyHistoryBuffer found;
    private final Map<String, String> damaged = new HashMap<>();
    private KeyHistoryPlan plan;
    private Optional<CtlException> nobody;
    private Optional<KeyHistoryPosition> known = Optional.empty();
    private Optional<Path> state = Optional.empty();
    private int parts;
    private boolean problems;
    /** Whether the node can give older states than that of now. */
    private boolean past = true;
    /** When the changes happened of which only the result is known. */
    private Gap unseen;

    private KeyHistoryReader(Output output, KeyHistorySources sources, KeyHistoryQuery query, KeyHistoryBuffer found) {
        this.output = output;
        this.sources = sources;
        this.query = query;
        this.found = found;
        this.nobody = sources.nobody();
        this.plan = new KeyHistoryPlan(
                sources.archives().map(ClusterArchives::present).orElse(List.of()),
                sources.living().map(LiveWalSource::log),
                query.since(),
                query.until());
    }

    /**
     * @param directory with room for all the data of a backup
     * @return whether everything that should be there could be read
     * @throws CtlException if there is nothing to read at all
     */
    static boolean run(
            Invocation invocation,
            KeyHistorySources sources,
            KeyHistoryQuery query,
            Path directory,
            KeyHistoryBuffer found)
            throws IOException {
        Path program = AgentBinaryLocator.find(invocation.environment());
        Output output = invocation.output();
        KeyHistoryReader reading = new KeyHistoryReader(output, sources, query, found);
        try (Closeable kept = kept(sources, output);
                TemporaryRestoreDirectory place = TemporaryRestoreDirectory.claim(
                        directory, left -> output.remark("removed temporary files left by a killed command: " + left));
                StepProgress progress = new StepProgress(output)) {
            OfflineAgentRunner agent =
                    new OfflineAgentRunner(invocation.hosts().thisMachine(), program.toString(), false);
            reading.run(agent.throwaway(), place, progress);
            place.requireUninterrupted();
        }
        return !reading.problems;
    }

    /** While this is open, nobody deletes the archives. */
    private static Closeable kept(KeyHistorySources sources, Output output) throws IOException {
        if (sources.archives().isEmpty()) {
            return () -> {};
        }
        RepositoryLock lock = sources.archives().get().repository().lockShared("kv history", output::remark);
        return lock::close;
    }

    private void run(OfflineAgentRunner agent, TemporaryRestoreDirectory place, StepProgress progress)
            throws IOException {
        boolean toTheEnd = false;
        for (Optional<KeyHistorySegment> next = plan.next(known);
                next.isPresent() && !toTheEnd;
                next = plan.next(known)) {
            KeyHistorySegment part = next.get();
            if (unpack(part, place, progress)) {
                progress.close();
                replay(agent, part, place);
                new LocalDisk().deleteTree(place.data());
                toTheEnd = part.last();
                if (part.living()) {
                    nobody = sources.living().flatMap(LiveWalSource::doubt);
                    toTheEnd &= nobody.isEmpty();
                    plan = plan.withoutLiving();
                }
            }
        }
        if (known.isEmpty()) {
            throw nothing();
        }
        if (!toTheEnd && known.get().stampMillis() < query.until().toEpochMilli()) {
            untold(query.until(), flaw(known.get(), Long.MAX_VALUE).or(() -> nobody.map(CtlException::getMessage)));
        }
    }

    private CtlException nothing() {
        String backups = flaw(entry -> true)
                .orElse(sources.archives().isEmpty() ? "no repository is configured" : "no backup covers that time");
        return nobody.map(node -> new CtlException(
                        node.exitCode(),
                        node.getMessage() + "; " + backups,
                        node.remedy().orElse(null)))
                .orElseGet(() -> new CtlException(ExitCode.NOT_COVERED, backups, "raftkvctl backup list"));
    }

    /** @return false if something could not be read: then the plan is another one */
    private boolean unpack(KeyHistorySegment part, TemporaryRestoreDirectory place, StepProgress progress)
            throws IOException {
        Path log = place.path().resolve("log.tar.gz");
        if (part.living() && !fetch(part, log, place, progress)) {
            return false;
        }
        Map<Path, CatalogEntry> entries = new HashMap<>();
        List<Path> files = new ArrayList<>();
        for (CatalogEntry entry : part.archives()) {
            Path file = sources.archives()
                    .orElseThrow()
                    .file(entry)
                    .toAbsolutePath()
                    .normalize();
            entries.put(file, entry);
            files.add(file);
        }
        if (part.living()) {
            files.add(log);
        }
        try {
            unpack(files, place, progress);
            return true;
        } catch (BackupInvalidException e) {
            CatalogEntry entry = entries.get(e.archive());
            if (entry == null) {
                return withoutLiving(new CtlException(
                        ExitCode.DAMAGED, "cannot read the WAL fetched from a node: " + e.reason(), null, e));
            }
            damaged.put(entry.id(), entry.id() + " cannot be read: " + e.reason());
            output.remark(damaged.get(entry.id()));
            plan = plan.without(entry);
            return false;
        } finally {
            Files.deleteIfExists(log);
            for (CatalogEntry entry : part.archives()) {
                sources.archives().orElseThrow().repository().release(entry);
            }
        }
    }

    private void unpack(List<Path> files, TemporaryRestoreDirectory place, StepProgress progress) throws IOException {
        Optional<BackupKey> key = sources.archives().flatMap(ClusterArchives::key);
        if (files.size() == 1) {
            new BackupExtractor(new LocalDisk(), key)
                    .extractAsItIs(files.get(0), place.data(), place.watched(progress.step("unpack")));
            return;
        }
        RestorePoint end = new RestorePointSearch(new LocalDisk(), key)
                .find(files, RestoreTarget.LATEST, place.watched(progress.step("verify")));
        place.unpack(end, key, progress.step("unpack"));
    }

    private boolean fetch(KeyHistorySegment part, Path log, TemporaryRestoreDirectory place, StepProgress progress)
            throws IOException {
        LiveWalSource node = sources.living().orElseThrow();
        List<CatalogEntry> archives = part.archives();
        try {
            node.fetch(
                    archives.isEmpty()
                            ? Optional.empty()
                            : Optional.of(archives.get(archives.size() - 1).continuation()),
                    past,
                    log,
                    place.watched(progress.step("WAL of " + node.id())));
            return true;
        } catch (CtlException e) {
            place.requireUninterrupted();
            if (past && e instanceof AgentException old && old.errorCode() == ErrorCode.BAD_REQUEST) {
                past = false;
                plan = plan.withoutPast();
                return false;
            }
            return withoutLiving(e);
        } catch (BackupTransferException e) {
            place.requireUninterrupted();
            return withoutLiving(new CtlException(ExitCode.FAILURE, e.getMessage(), "run the command again", e));
        }
    }

    private boolean withoutLiving(CtlException reason) {
        nobody = Optional.of(reason);
        plan = plan.withoutLiving();
        return false;
    }

    private void replay(OfflineAgentRunner agent, KeyHistorySegment part, TemporaryRestoreDirectory place)
            throws IOException {
        Path kept = place.path().resolve("state-" + ++parts);
        List<String> arguments = new ArrayList<>(List.of("history", "-o", "json"));
        arguments.addAll(query.words());
        arguments.addAll(List.of("--since", query.since().toString()));
        if (!query.untilNow()) {
            arguments.addAll(List.of("--until", query.until().toString()));
        }
        state.ifPresent(earlier -> arguments.addAll(List.of("--after-state", earlier.toString())));
        arguments.addAll(List.of(
                "--keep-state", kept.toString(), "--work-dir", place.path().toString(), "--"));
        arguments.add(place.data().toString());
        OfflineRunResult result;
        try (OperationProgress waiting = new OperationProgress(output)) {
            ProgressListener listener = waiting.started(parts, "replay");
            result = agent.run(arguments, line -> {
                hear(part, line);
                if (found.total() > 0 && found.total() % TOLD_EVERY == 0) {
                    listener.note(found.total() + " changes");
                }
            });
        } catch (CtlException e) {
            place.requireUninterrupted();
            throw e.exitCode() != ExitCode.USAGE
                    ? e
                    : new CtlException(
                            ExitCode.REFUSED,
                            "the raftkv-agent on this machine is too old to read key history",
                            "install the agent version that matches this CLI: raftkvctl version",
                            e);
        }
        if (result.exitCode() != ExitCode.OK) {
            throw new CtlException(result.exitCode(), String.join("; ", result.remarks()));
        }
        if (state.isPresent()) {
            new LocalDisk().deleteTree(state.get());
        }
        state = Optional.of(kept);
    }

    private void hear(KeyHistorySegment part, String line) {
        if (line.startsWith("{\"kind\":\"KeyChange\"")) {
            found.add(line, unseen);
            return;
        }
        JsonNode point;
        try {
            point = Json.mapper().readTree(line);
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "raftkv-agent did not return JSON",
                    "check that both programs have the same version: raftkv-agent --version",
                    e);
        }
        KeyHistoryPosition here = new KeyHistoryPosition(
                part.epoch(),
                point.path("index").asLong(),
                point.path("stamp_millis").asLong());
        if (point.path("kind").asText().equals("HistoryEnd")) {
            known = Optional.of(here);
        } else if (!point.path("complete").asBoolean() || isOfAnotherEpoch(here)) {
            unseen = begin(here);
        }
    }

    /** A restore goes on from a state that is known, and loses what was written since. */
    private boolean isOfAnotherEpoch(KeyHistoryPosition here) {
        return known.filter(end -> end.epoch() != here.epoch()).isPresent();
    }

    /** @return the time before this log, of which only the state at its end is known */
    private Gap begin(KeyHistoryPosition here) {
        Instant to = Instant.ofEpochMilli(here.stampMillis());
        if (isOfAnotherEpoch(here)) {
            Instant opened = KeyHistoryPlan.opened(here.epoch());
            return gap(opened.isAfter(to) ? opened : to, "the cluster was restored or recovered at " + opened);
        }
        if (known.isPresent()) {
            return untold(to, flaw(known.get(), here.index()));
        }
        if (to.isAfter(query.since())) {
            untold(to, flaw(new KeyHistoryPosition(here.epoch(), -1, 0), here.index()));
        }
        return new Gap(null, to, null);
    }

    /** @param flaw of what should have told; empty if no backup was made */
    private Gap untold(Instant to, Optional<String> flaw) {
        problems |= flaw.isPresent();
        return gap(to, flaw.orElse(null));
    }

    /** From what is known, or else from the beginning of what is asked. */
    private Gap gap(Instant to, String reason) {
        Instant from = known.map(end -> Instant.ofEpochMilli(end.stampMillis())).orElse(query.since());
        Gap gap = new Gap(from, to, reason);
        found.add(gap);
        return gap;
    }

    /** Of the first backup that should tell what came after one entry and before another. */
    private Optional<String> flaw(KeyHistoryPosition after, long before) {
        return flaw(entry -> entry.epoch() == after.epoch()
                && entry.last().index() > after.index()
                && entry.snapshot().index() < before);
    }

    private Optional<String> flaw(Predicate<CatalogEntry> wanted) {
        BackupChains chains = BackupChains.of(plan.entries());
        return sources.unreachable()
                .map(CtlException::getMessage)
                .or(() -> sources.archives().map(ClusterArchives::all).orElse(List.of()).stream()
                        .filter(wanted)
                        .flatMap(entry -> flaw(entry, chains).stream())
                        .findFirst());
    }

    private Optional<String> flaw(CatalogEntry entry, BackupChains chains) {
        if (damaged.containsKey(entry.id())) {
            return Optional.of(damaged.get(entry.id()));
        }
        return plan.entries().contains(entry)
                ? chains.flaw(entry.id())
                : Optional.of("the archive of " + entry.id() + " is missing, or its size has changed");
    }
}
