package io.raftkv.ctl.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.context.HomePath;
import io.raftkv.ctl.kv.CheckedFile.TimedKeys;
import io.raftkv.ctl.kv.ExportedRecords.Store;
import io.raftkv.ctl.kv.ExportedRecords.Told;
import io.raftkv.ctl.kv.KeyImport.ImportSummary;
import io.raftkv.ctl.kv.RecordSource.DirectorySource;
import io.raftkv.ctl.kv.RecordSource.TransferRecord;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.HumanSize;
import io.raftkv.ctl.output.Progress;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.StopRequest.Interruption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl kv import}. */
@Command(
        name = "import",
        description = {
            "Import many keys: from JSON objects {\"key\",\"value\",\"encoding\"}, from CSV with the heading key,value,"
                    + " from a directory tree, or from what etcdctl get \"\" --prefix --write-out=json or, with"
                    + " --from=consul, consul kv export printed.",
            "A key with ttl_ms or expires_in_ms (in CSV: a column ttl_ms) expires that long after its import, after a second at"
                    + " the earliest. Keys that belong to a session of RaftKV are left out.",
            "The format of the whole input is checked before anything is written. --dry-run also names the keys that exceed"
                    + " the cluster's size limits, and then exits 3.",
            "An import is safe to repeat: it sets each key to the same value again. Exit 3 if only part of it was done, 6"
                    + " if keys have a ttl and an agent is too old for that."
        })
final class KvImportCommand extends CtlCommand {
    private static final int FAILURES_SHOWN_MAX = 10;

    @Parameters(arity = "0..1", paramLabel = "FILE", description = "JSON or CSV file to read (default: -, for stdin).")
    private String file;

    @Option(names = "--dir", paramLabel = "DIR", description = "Directory tree: key = relative path, value = content.")
    private Path directory;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "With --dir: put this before each key.")
    private String prefix = "";

    @Option(names = "--include", paramLabel = "GLOB", description = "With --dir: only files that match, e.g. '*.pom'.")
    private String include;

    @Option(
            names = "--from",
            paramLabel = "STORE",
            description = "Whose export the file is: raftkv, etcd or consul. Only needed where the file does not tell.")
    private Store from;

    @Option(
            names = "--lease-ttl",
            paramLabel = "TIME",
            description =
                    "Give this ttl to keys that have a lease of etcd or a session of Consul: long enough for their owners"
                            + " to write them again, after which the others go away (default: they stay).")
    private String leaseTtl;

    @Option(names = "--skip-existing", description = "Skip keys that already exist, e.g. after an interruption.")
    private boolean skipExisting;

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        try (RecordSource source = source(invocation)) {
            if (source instanceof CheckedFile checked) {
                checked.losses().forEach(invocation::warn);
            }
            if (change.dryRun()) {
                source.skipped().forEach(reason -> invocation.warn("skipped " + reason));
            }
            if (count(source) == 0) {
                invocation.warn(
                        include == null ? name() + " has no keys" : "no file in " + name() + " matches " + include);
            }
            TimedKeys expiring = source instanceof CheckedFile checked ? checked.timed() : TimedKeys.NONE;
            TimedWrites timed = new TimedWrites(invocation, expiring.first());
            List<String> consequences = new ArrayList<>();
            consequences.add("existing keys are " + (skipExisting ? "left alone" : "overwritten"));
            if (expiring.count() > 0) {
                consequences.add(LifeWords.keys(expiring.count(), "gets", "get") + " a ttl, counted from the import");
            }
            consequences.addAll(timed.consequences());
            Plan plan = new Plan(
                    "Import into " + invocation.context().name(),
                    List.of("write what is in " + name() + contents(source)),
                    consequences);
            if (!new Confirmation(invocation, change).permitsEveryday(plan)) {
                checkSizes(invocation, source);
                return ExitCode.OK;
            }
            timed.begin();
            try (Progress progress = invocation.output().progress("import", source.totalBytes());
                    KeyImport copy = new KeyImport(invocation.client(), progress, skipExisting);
                    Interruption ignored = Interruption.tell(
                            invocation.output(),
                            () -> "interrupted after " + copy.written()
                                    + " keys; to continue, repeat the command with --skip-existing")) {
                ImportSummary summary = copy.run(source);
                progress.close();
                return conclude(invocation, summary, copy.stopped());
            }
        }
    }

    /** Completes a dry run by naming the records that the cluster would refuse. */
    private static void checkSizes(Invocation invocation, RecordSource source) throws IOException {
        SizeLimits limits = SizeLimits.of(invocation);
        long oversized = 0;
        for (TransferRecord next = source.next(); next != null; next = source.next()) {
            Optional<String> violation = limits.violation(next);
            if (violation.isPresent() && ++oversized <= FAILURES_SHOWN_MAX) {
                invocation.warn(violation.get());
            }
        }
        if (oversized > FAILURES_SHOWN_MAX) {
            invocation.warn("and " + (oversized - FAILURES_SHOWN_MAX) + " more");
        }
        if (oversized > 0 && limits.confirmed()) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    LifeWords.keys(oversized, "is", "are") + " too large to be imported",
                    "raise the limit on all nodes, or remove these keys from the input");
        }
    }

    private RecordSource source(Invocation invocation) throws IOException {
        if (directory != null) {
            if (file != null) {
                throw new CtlException(ExitCode.USAGE, "give a file or --dir, not both");
            }
            if (from != null || leaseTtl != null) {
                String option = from != null ? "--from" : "--lease-ttl";
                throw new CtlException(ExitCode.USAGE, option + " is for a file, not for --dir");
            }
            return new DirectorySource(directory, prefix, Optional.ofNullable(include));
        }
        if (include != null || !prefix.isEmpty()) {
            throw new CtlException(ExitCode.USAGE, "--prefix and --include need --dir");
        }
        Told told = new Told(Optional.ofNullable(from), TimedWrites.option("--lease-ttl", leaseTtl));
        if (file == null || file.equals("-")) {
            if (file == null && invocation.output().console().inTerminal()) {
                throw new CtlException(ExitCode.USAGE, "nothing to import", "name a file, --dir DIR, or - for stdin");
            }
            return CheckedFile.keep("stdin", invocation.output().console().in(), told);
        }
        return CheckedFile.open(HomePath.of(file), told);
    }

    private String name() {
        return directory != null ? directory.toString() : file == null || file.equals("-") ? "stdin" : file;
    }

    private static long count(RecordSource source) {
        return source instanceof DirectorySource tree ? tree.fileCount() : ((CheckedFile) source).count();
    }

    private static String contents(RecordSource source) {
        return ": " + count(source) + (source instanceof DirectorySource ? " files, " : " keys, ")
                + HumanSize.of(source.totalBytes());
    }

    private static ExitCode conclude(Invocation invocation, ImportSummary summary, CtlException stopped) {
        summary.skipped().forEach(reason -> invocation.warn("skipped " + reason));
        summary.failed().stream()
                .limit(FAILURES_SHOWN_MAX)
                .forEach(each -> invocation.warn(each.origin() + ": " + each.reason() + " (key "
                        + KeyRecord.displayName(each.key().getBytes(StandardCharsets.UTF_8)) + ")"));
        if (summary.failed().size() > FAILURES_SHOWN_MAX) {
            invocation.warn("and " + (summary.failed().size() - FAILURES_SHOWN_MAX) + " more");
        }
        if (stopped != null && summary.written() == 0) {
            throw stopped;
        }
        invocation.print(report(summary));
        if (stopped != null) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    "the import stopped after " + summary.written() + " keys: " + stopped.getMessage(),
                    "repeat the command: it sets the same values again, or skips existing keys with --skip-existing",
                    stopped);
        }
        return summary.failed().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private static Report report(ImportSummary summary) {
        double seconds = Math.max(summary.durationMs(), 1) / 1000.0;
        return Report.of("ImportSummary", summary)
                .line(
                        "imported " + summary.written() + " keys",
                        summary.existing() > 0 ? ", " + summary.existing() + " left alone" : "",
                        summary.failed().isEmpty()
                                ? ""
                                : ", " + summary.failed().size() + " failed",
                        "  " + HumanSize.of(summary.bytes()),
                        " in " + HumanDuration.of(Duration.ofMillis(summary.durationMs())),
                        "  " + Math.round(summary.written() / seconds) + " keys/s")
                .name(String.valueOf(summary.written()));
    }
}
