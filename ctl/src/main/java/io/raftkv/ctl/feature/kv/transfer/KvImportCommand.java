package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import io.raftkv.ctl.feature.kv.syntax.KeyArgument;
import io.raftkv.ctl.feature.kv.syntax.TtlOption;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyWrite;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl kv import}, which imports keys from a file or a directory tree. */
@Command(
        name = "import",
        description = {
            "Import keys from JSON, CSV, a directory tree, or an etcd or Consul export.",
            "JSON input consists of objects with the fields 'key', 'value' and, optionally, 'encoding'. CSV input"
                    + " needs the header 'key,value'. For etcd, import the output of 'etcdctl get \"\" --prefix"
                    + " --write-out=json'. For Consul, import the output of 'consul kv export' with '--from=consul'.",
            "The field 'ttl_ms' or 'expires_in_ms' (in CSV, the column 'ttl_ms') sets a key's TTL. The TTL starts"
                    + " when the key is imported and is at least one second. Keys that are attached to a RaftKV"
                    + " session are skipped. Keys with an etcd lease or a Consul session need --skip-leased,"
                    + " --lease-ttl or --drop-ttl.",
            "The JSON field 'flags' needs the Consul API ('raftkvctl consul enable'). With --dir, symbolic links must"
                    + " lead to files in the directory, '.git' and editors' temporary files are skipped, and a"
                    + " checkout with a missing submodule, a Git LFS pointer or a locked git-crypt file is refused.",
            "The format of the whole input is validated before anything is written. --dry-run also lists"
                    + " keys that exceed the cluster's size limits, and exits with code 3 if there are any.",
            "An import is safe to repeat, because it sets each key to the same value again. A key that a session"
                    + " holds is left alone, and counts as failed if it differs from the input.",
            "With --prune, the keys under --prefix become equal to the source, which must not be empty. A key is written"
                    + " only if its value, flags or presence of a TTL differ. Keys that a session holds, or whose"
                    + " files would be skipped, are never deleted. A pipe must contain one JSON array or etcd response,"
                    + " because other formats do not show whether they are complete. After writing, the command"
                    + " lists the keys again, and exits with code 3 if they differ from the source.",
            KeyWrite.VALUE_LIMIT_HELP
                    + " A JSON or CSV record is limited to half of that, and to 20 million characters.",
            KeyUpdate.HELP,
            "Exits with code 3 if only some keys were imported."
        },
        footer = {
            "raftkvctl kv import keys.ndjson",
            "raftkvctl kv import --dir ./config --prefix config/ --dry-run",
            "raftkvctl kv import --dir ./config --prefix config/ --prune --dry-run --diff",
            "raftkvctl kv import etcd-export.json --from etcd --lease-ttl 5m",
            "raftkvctl kv import etcd-export.json --skip-leased --strip-prefix /"
        })
public final class KvImportCommand extends SetupCommand {
    private static final int FAILURES_SHOWN_MAX = 10;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "JSON or CSV file to read (default: '-', for" + " stdin).")
    private String file;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Import each file under this directory, using its relative path as the key.")
    private Path directory;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "With --dir, add this prefix to each key. With --prune and a file, every key in the"
                    + " file must have this prefix.")
    private String prefix = "";

    @Option(names = "--prune", description = "Also delete the keys under --prefix that are not in the source.")
    private boolean prune;

    @Option(names = "--diff", description = "With --prune and --dry-run, show a unified diff of each value.")
    private boolean diff;

    @Option(names = "--exit-code", description = "With --prune and --dry-run, exit with code 21 if a key would change.")
    private boolean exitOnDrift;

    @Option(
            names = "--max-delete",
            paramLabel = "N",
            description = "With --prune, refuse to delete more than N keys (default: half of the selected keys, but at"
                    + " least 10).")
    private Long deletionsMax;

    @Option(
            names = "--include",
            paramLabel = "GLOB",
            description = "With --dir, import only matching files, such as '*.pom'.")
    private String include;

    @Option(
            names = "--exclude",
            paramLabel = "GLOB",
            description = "With --dir, skip matching files and directories, and keep their keys. Can be repeated.")
    private List<String> excludes = new ArrayList<>();

    @Option(
            names = "--from",
            paramLabel = "STORE",
            description = "Store that the file was exported from: 'raftkv', 'etcd' or 'consul'. Needed only if the"
                    + " format cannot be detected.")
    private SourceStoreKind from;

    @Option(
            names = "--lease-ttl",
            paramLabel = "TIME",
            description = "TTL for keys that have an etcd lease or a Consul session."
                    + " Allow enough time for the applications to rewrite the keys that they still use.")
    private String leaseTtl;

    @Option(
            names = "--skip-leased",
            description = "Skip keys that have an etcd lease or a Consul session, such as locks.")
    private boolean skipLeased;

    @Option(names = "--drop-ttl", description = "Import keys whose expiry is unknown as permanent keys.")
    private boolean dropTtl;

    @Option(
            names = "--accept-incomplete",
            description = "Continue without the flags, keys or links that cannot be imported, and split an atomic"
                    + " change if the agent rejects it as too large.")
    private boolean acceptIncomplete;

    @Option(
            names = "--strip-prefix",
            paramLabel = "TEXT",
            description = "Remove this prefix from each key in the file that has it, such as the leading '/' of"
                    + " etcd keys.")
    private String stripPrefix = "";

    @Option(names = "--skip-existing", description = "Skip keys that already exist, whatever their values.")
    private boolean skipExisting;

    @Option(
            names = "--allow-empty-values",
            description = "Accept an etcd export in which every value is empty. By default, such a file is refused,"
                    + " because 'etcdctl get --keys-only' produces the same output.")
    private boolean allowEmptyValues;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        checkOptions();
        RecordSource source = hold(source(invocation));
        if (source instanceof ValidatedImportFile checked) {
            checked.warnings().forEach(invocation::warn);
        }
        if (isDryRun() || prune) {
            source.skipped().forEach(reason -> invocation.warn("skipped " + reason));
        }
        if (source.count() == 0) {
            String problem = include == null ? name() + " has no keys" : "no file in " + name() + " matches " + include;
            if (prune) {
                throw CtlException.usage(
                        problem + ", so --prune would only delete keys",
                        "check the source; to delete all keys with a prefix, use raftkvctl kv delete --prefix");
            }
            if (include != null) {
                throw CtlException.usage(problem, "check the glob, which matches a file's name or relative path");
            }
            invocation.warn(problem);
        }
        boolean withFlags =
                source instanceof ValidatedImportFile checked && checkFlags(invocation, checked.flaggedKeys());
        if (prune) {
            return sync(invocation, source, withFlags);
        }
        List<String> consequences = new ArrayList<>();
        consequences.add(
                "existing keys are " + (skipExisting ? "skipped" : "overwritten, unless a session holds them"));
        if (source instanceof ValidatedImportFile checked && checked.ttlKeys() > 0) {
            consequences.add(ExpiryFormat.keys(checked.ttlKeys(), "gets", "get") + " a TTL, counted from the import");
        }
        Plan plan = new Plan(
                "Import into " + invocation.context().displayName(),
                List.of("write the contents of " + name() + contents(source)),
                consequences);
        return Change.printing(invocation, plan, Consent.IF_PROTECTED, () -> write(invocation, source, withFlags))
                .afterPreview(() -> checkSizes(invocation, source));
    }

    private void checkOptions() {
        if ((diff || exitOnDrift) && !(prune && isDryRun())) {
            throw CtlException.usage((diff ? "--diff" : "--exit-code") + " needs --prune and --dry-run");
        }
        if (deletionsMax != null && (!prune || deletionsMax < 0)) {
            throw CtlException.usage("--max-delete needs --prune, and must not be negative");
        }
        if (prune && (skipExisting || skipLeased)) {
            throw CtlException.usage("--skip-existing and --skip-leased cannot be combined with --prune");
        }
        if (skipLeased && leaseTtl != null) {
            throw CtlException.usage("--skip-leased cannot be combined with --lease-ttl");
        }
        if (prune) {
            KeyArgument.requireDelimitedPrefix(prefix);
        }
    }

    private Change sync(Invocation invocation, RecordSource source, boolean withFlags) throws IOException {
        PruningImport pruning = new PruningImport(
                invocation,
                prefix,
                directory == null ? key -> true : selection()::selects,
                PruningImport.load(invocation, prefix, source, withFlags, acceptIncomplete));
        KeyUpdate update = pruning.plan(diff, Optional.ofNullable(deletionsMax));
        return update.toChange(
                        "Import " + name() + " and prune " + prefix,
                        true,
                        () -> pruning.write(update, acceptIncomplete))
                .afterPreview(() -> {
                    ExitCode code = update.predictExitCode();
                    return code == ExitCode.OK && exitOnDrift && update.count() > 0 ? ExitCode.DIFFERENT : code;
                });
    }

    private ExitCode write(Invocation invocation, RecordSource source, boolean withFlags) {
        try (ProgressBar progress = invocation.output().progress("import", source.totalBytes());
                KeyImporter importer = new KeyImporter(invocation.client(), progress, skipExisting, withFlags);
                InterruptHook ignored = InterruptHook.withMessage(
                        invocation.output(),
                        () -> "interrupted after " + importer.written() + " keys; to continue, repeat the command")) {
            ImportSummary summary = importer.run(source);
            progress.close();
            return reportResult(invocation, summary, importer);
        }
    }

    /** Returns whether there are flags that the cluster will store. */
    private boolean checkFlags(Invocation invocation, long flaggedKeys) {
        if (flaggedKeys == 0) {
            return false;
        }
        String subject = ExpiryFormat.keys(flaggedKeys, "has", "have") + " flags: ";
        boolean stored;
        try {
            stored = invocation.client().consulSettings().enabled();
        } catch (CtlException e) {
            if (!isDryRun() || prune || e.exitCode() == ExitCode.ACCESS_DENIED) {
                throw e;
            }
            // A dry run validates a file even without a cluster.
            invocation.warn(subject + "cannot check whether the cluster stores flags: " + e.getMessage());
            return false;
        }
        if (!stored && !acceptIncomplete) {
            throw Hazard.INCOMPLETE.refusal(
                    subject + "the cluster cannot store them, because the Consul API is not enabled",
                    "run 'raftkvctl consul enable'; Vault and other programs that use Consul's locks need the flags");
        }
        return stored;
    }

    /** Completes a dry run by listing the records that the cluster would reject. */
    private static ExitCode checkSizes(Invocation invocation, RecordSource source) throws IOException {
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
                    ExpiryFormat.keys(oversized, "is", "are") + " too large to be imported",
                    "raise the limit on all nodes, or remove these keys from the input");
        }
        return ExitCode.OK;
    }

    private FileSelection selection() {
        return new FileSelection(Optional.ofNullable(include), excludes);
    }

    private RecordSource source(Invocation invocation) throws IOException {
        if (directory != null) {
            if (file != null) {
                throw CtlException.usage("specify a file or --dir, not both");
            }
            if (from != null || leaseTtl != null || !stripPrefix.isEmpty()) {
                String option = from != null ? "--from" : leaseTtl != null ? "--lease-ttl" : "--strip-prefix";
                throw CtlException.usage(option + " cannot be combined with --dir");
            }
            return new DirectorySource(directory, prefix, selection(), prune, acceptIncomplete);
        }
        if (include != null || !excludes.isEmpty() || (!prefix.isEmpty() && !prune)) {
            throw CtlException.usage((prune ? "" : "--prefix, ") + "--include and --exclude need --dir");
        }
        Set<Hazard> accepted = EnumSet.noneOf(Hazard.class);
        Map.of(Hazard.EMPTY_VALUES, allowEmptyValues, Hazard.LOST_TTL, dropTtl, Hazard.INCOMPLETE, acceptIncomplete)
                .forEach((hazard, given) -> {
                    if (given) {
                        accepted.add(hazard);
                    }
                });
        boolean fromStdin = file == null || UserPath.isStandardInput(Path.of(file));
        Path path = fromStdin ? Path.of("/dev/stdin") : TildeExpander.of(file);
        ImportFileOptions fileOptions = new ImportFileOptions(
                Optional.ofNullable(from),
                TtlOption.parse("--lease-ttl", leaseTtl),
                skipLeased,
                stripPrefix,
                prune,
                !Files.isRegularFile(path),
                accepted);
        if (fromStdin) {
            if (file == null && invocation.output().console().inTerminal()) {
                throw CtlException.usage("nothing to import", "specify a file, --dir DIR, or - for stdin");
            }
            return ValidatedImportFile.spool(
                    "stdin", invocation.output().console().in(), fileOptions);
        }
        return ValidatedImportFile.open(path, fileOptions);
    }

    private String name() {
        return directory != null ? directory.toString() : file == null || file.equals("-") ? "stdin" : file;
    }

    private static String contents(RecordSource source) {
        return ": " + source.count() + (source instanceof DirectorySource ? " files, " : " keys, ")
                + HumanSize.format(source.totalBytes());
    }

    private static ExitCode reportResult(Invocation invocation, ImportSummary summary, KeyImporter importer) {
        CtlException fatalError = importer.fatalError();
        summary.skipped().forEach(reason -> invocation.warn("skipped " + reason));
        summary.failed().stream()
                .limit(FAILURES_SHOWN_MAX)
                .forEach(each -> invocation.warn(each.origin() + ": " + each.reason() + " (key "
                        + KeyRecord.displayName(each.key().getBytes(StandardCharsets.UTF_8)) + ")"));
        if (summary.failed().size() > FAILURES_SHOWN_MAX) {
            invocation.warn("and " + (summary.failed().size() - FAILURES_SHOWN_MAX) + " more");
        }
        if (fatalError != null && summary.written() == 0) {
            throw fatalError;
        }
        invocation.setChanged(summary.written() > 0);
        invocation.print(report(summary));
        if (fatalError != null) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    "the import stopped after " + summary.written() + " keys: " + fatalError.getMessage(),
                    "repeat the command: it sets the same values again",
                    fatalError);
        }
        boolean refused = summary.written() == 0 && importer.held() > 0;
        return summary.failed().isEmpty() ? ExitCode.OK : refused ? ExitCode.REFUSED : ExitCode.PARTIAL;
    }

    private static CommandReport report(ImportSummary summary) {
        double seconds = Math.max(summary.durationMs(), 1) / 1000.0;
        return CommandReport.of("ImportSummary", summary)
                .line(
                        "imported " + summary.written() + " keys",
                        summary.existing() > 0 ? ", " + summary.existing() + " already existed" : "",
                        summary.failed().isEmpty()
                                ? ""
                                : ", " + summary.failed().size() + " failed",
                        "  " + HumanSize.format(summary.bytes()),
                        " in " + HumanDuration.format(Duration.ofMillis(summary.durationMs())),
                        "  " + Math.round(summary.written() / seconds) + " keys/s")
                .name(String.valueOf(summary.written()));
    }
}
