package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.keys.KeySelection;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl kv diff}, which compares keys at two points in their history. */
@Command(
        name = "diff",
        description = {
            "Show which keys a period created, changed and deleted.",
            "The command compares the keys before and after the period, so a change that was reverted within the period"
                    + " is not shown. A key has changed if its value or flags differ, or if a TTL was added or removed.",
            "Both states are read from the revision history if it covers the period. Otherwise, or with --repo, they are"
                    + " read from the repository's backups and the nodes' WALs. This machine then needs raftkv-agent and"
                    + " disk space for one unpacked backup chain and two copies of the selected keys.",
            "Exits with code 0 whether or not keys differ, with code 3 if it omits keys that no --limit excludes, and"
                    + " with code 20 if the history does not cover the period's start or end."
        },
        footer = {
            "raftkvctl kv diff --prefix config/ --since 2h",
            "raftkvctl kv diff config/app --since-index 4811 --until-index 4865 --values"
        })
public final class KvDiffCommand extends CtlCommand {
    private static final int LIMIT_MAX = 1_000_000;

    @Mixin
    private KeyHistoryOptions options;

    @Mixin
    private PeriodOptions periodOptions;

    @Option(
            names = "--values",
            description = "Show a unified diff of each value. Binary and very large values get sizes and hashes.")
    private boolean values;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "List only the first N keys (default: 1000). The totals include all keys.")
    private int limit;

    private record Result(KeyPeriod period, KeyDiffReport diff, long selectedKeys) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        KeySelection selection = options.selection(invocation);
        PeriodBounds bounds = periodOptions.bounds();
        if (limit < 1 || limit > LIMIT_MAX) {
            throw CtlException.usage("--limit must be between 1 and " + LIMIT_MAX);
        }
        Result result;
        try (TemporaryRestoreDirectory workspace = options.createWorkspace(invocation)) {
            result = read(invocation, selection, bounds, workspace);
        }
        invocation.print(result.diff().report(result.period()));
        result.diff().truncationWarning().ifPresent(invocation::warn);
        if (result.selectedKeys() == 0) {
            invocation.warn("no selected key existed at the period's start or end; check the keys and prefixes");
        }
        return result.diff().isIncomplete(isGiven("--limit")) ? ExitCode.PARTIAL : ExitCode.OK;
    }

    private Result read(
            Invocation invocation, KeySelection selection, PeriodBounds bounds, TemporaryRestoreDirectory workspace)
            throws IOException {
        if (!options.namesRepository()) {
            Optional<Result> fromHistory = new RevisionPeriodReader(invocation, selection, bounds)
                    .tryCompare((period, recreated) -> {
                        Result result = compare(invocation, selection, period, workspace);
                        RevisionPeriodReader.requireNoTtl(result.diff().anyKeyWithTtl());
                        return result;
                    });
            if (fromHistory.isPresent()) {
                return fromHistory.get();
            }
        }
        try (PeriodReader reader =
                new PeriodReader(invocation, options.sources(invocation), selection, bounds, workspace)) {
            return compare(invocation, selection, reader.read(), workspace);
        }
    }

    private Result compare(
            Invocation invocation, KeySelection selection, KeyPeriod period, TemporaryRestoreDirectory workspace) {
        KeyDiffReport diff = new KeyDiffReport(limit, values);
        try (KeyCountProgress progress =
                new KeyCountProgress(invocation.output().waiting("compare"), workspace)) {
            return new Result(period, diff, period.compare(selection, progress, diff::add));
        }
    }
}
