package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.keys.KeySelection;
import java.io.IOException;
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
            "Both states are read from the repository's backups and the nodes' WALs. This machine needs raftkv-agent"
                    + " and enough disk space for three copies of the cluster's data.",
            "Exits with code 0 whether or not keys differ, and with code 20 if the history does not cover the period's"
                    + " start or end."
        },
        footer = {
            "raftkvctl kv diff --prefix config/ --since 2h",
            "raftkvctl kv diff config/app --since-index 4811 --until-index 4865 --values"
        })
final class KvDiffCommand extends CtlCommand {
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

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        KeySelection selection = options.selection(invocation);
        PeriodBounds bounds = periodOptions.bounds();
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new CtlException(ExitCode.USAGE, "--limit must be between 1 and " + LIMIT_MAX);
        }
        KeyHistorySources sources = options.sources(invocation);
        KeyDiffReport diff = new KeyDiffReport(limit, values);
        KeyPeriod period;
        long selectedKeys;
        try (TemporaryRestoreDirectory workspace = options.createWorkspace(invocation);
                PeriodReader reader = new PeriodReader(invocation, sources, selection, bounds, workspace)) {
            period = reader.read();
            try (KeyCountProgress progress =
                    new KeyCountProgress(invocation.output().waiting("compare"), workspace)) {
                selectedKeys = period.compare(selection, progress, diff::add);
            }
        }
        invocation.print(diff.report(period));
        diff.truncationWarning().ifPresent(invocation::warn);
        if (selectedKeys == 0) {
            invocation.warn("no selected key existed at the period's start or end; check the keys and prefixes");
        }
        return ExitCode.OK;
    }
}
