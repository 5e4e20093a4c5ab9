package io.raftkv.ctl.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.check.Check;
import io.raftkv.check.ProblemWords;
import io.raftkv.ctl.backup.BackupDestination.Continuing;
import io.raftkv.ctl.backup.BackupDestination.PathDestination;
import io.raftkv.ctl.backup.BackupDestination.RepositoryDestination;
import io.raftkv.ctl.backup.BackupOrigin.StoppedOrigin;
import io.raftkv.ctl.backup.BackupOrigin.StreamOrigin;
import io.raftkv.ctl.backup.ScheduleAccess.ScheduleRefusedException;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument.StoppedNode;
import io.raftkv.ctl.cli.OperationProgress.StepProgress;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.client.BackupStream.BackupTerms;
import io.raftkv.ctl.client.Deadline;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.ClusterSurvey;
import io.raftkv.ctl.cluster.SourceNode;
import io.raftkv.ctl.context.Context;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.context.HomePath;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.HumanSize;
import io.raftkv.ctl.output.Output;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.StopRequest.Interruption;
import io.raftkv.ctl.repository.BackupChain.ChainLimit;
import io.raftkv.ctl.repository.BackupChains.ParentChoice;
import io.raftkv.ctl.repository.CatalogueEntry;
import io.raftkv.ctl.repository.FreshnessFile;
import io.raftkv.ctl.repository.Repository;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl backup create}. */
@Command(
        name = "create",
        description = {
            "Back up the cluster to a verified archive.",
            "The archive contains a snapshot, taken on a follower if possible, and the log up to the"
                    + " last committed entry. The archive is written under a temporary name, verified, and"
                    + " then renamed.",
            "With --repo, the backup is added to the repository's catalog. You can omit both TARGET and"
                    + " --repo if the context file defines exactly one repository.",
            "With --incremental, only the changes since the newest backup in the repository are"
                    + " transferred. A restore finds the required archives automatically.",
            "To back up a stopped node, use --offline.",
            "Exit code 0 means that the backup is written and verified. To replace an existing TARGET, confirm at"
                    + " the prompt or pass --yes."
        },
        footer = {
            "raftkvctl backup create /var/backups/raftkv",
            "raftkvctl backup create --repo main --incremental",
            "# Back up a stopped node",
            "raftkvctl backup create node1.tar.gz --offline /var/lib/raftkv"
        })
public final class BackupCreateCommand extends CtlCommand {
    /** An election, or a machine that is busy for a moment, must not cost the backup of a night. */
    private static final Duration SOURCE_WITHIN = Duration.ofSeconds(10);

    private static final Duration LOOK = Duration.ofMillis(500);

    @Parameters(
            arity = "0..1",
            paramLabel = "TARGET",
            description = "Path of the archive, or a directory in which to create it.")
    private String target;

    @Option(names = "--to", paramLabel = "TARGET", description = "Alternative way to specify TARGET.")
    private String to;

    @Option(names = "--node", paramLabel = "ID", description = "Take the backup from this node.")
    private String node;

    @Option(
            names = "--stale",
            description = "Back up one node's local data, even without a leader. Recently acknowledged writes may be"
                    + " missing.")
    private boolean stale;

    @Option(
            names = "--no-overlap",
            description = "For scheduled backups: exit with code 9 if this context's previous scheduled backup"
                    + " is still running on this machine.")
    private boolean noOverlap;

    @Mixin
    private RateOption rate;

    @Mixin
    private MetricsOption metrics;

    @Mixin
    private IncrementalOptions incremental;

    @Mixin
    private StoppedSource stopped;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private KeyFileOption keyFile;

    @Mixin
    private ChangeOptions change;

    private String used = "";

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        BackupDestination destination = destination(invocation);
        if (change.dryRun()) {
            return make(invocation, destination);
        }
        long startedNanos = System.nanoTime();
        ExitCode code;
        try {
            code = make(invocation, destination);
        } catch (IOException | RuntimeException e) {
            writeDown(invocation, destination, CtlException.exitCodeOf(e), Optional.of(e), startedNanos);
            if (noOverlap && e instanceof CtlException refusal && ScheduleAccess.isRefused(invocation, refusal)) {
                throw new ScheduleRefusedException(refusal);
            }
            throw e;
        }
        writeDown(invocation, destination, code, Optional.empty(), startedNanos);
        if (noOverlap && !stopped.isGiven()) {
            ScheduleAccess.warnOfLogin(invocation);
        }
        return code;
    }

    /** The result of the run counts, whether it can be recorded or not. */
    private void writeDown(
            Invocation invocation,
            BackupDestination destination,
            ExitCode code,
            Optional<Exception> failure,
            long startedNanos) {
        try {
            destination.ended(code, failure.map(ProblemWords::of));
        } catch (IOException | RuntimeException e) {
            // What prevents the backup often prevents this record too: that should be one message, not two.
            failure.ifPresentOrElse(
                    problem -> problem.addSuppressed(e),
                    () -> invocation.warn(
                            "the result of this run was not recorded in the repository: " + ProblemWords.of(e)));
        }
        long tookMillis = (System.nanoTime() - startedNanos) / 1_000_000;
        metrics.leave(
                invocation.output(),
                into -> destination.measure(
                        into, invocation.context().name(), incremental.isGiven(), code, tookMillis));
        try {
            if (metrics.directory == null) {
                destination.tellSchedules(
                        invocation.environment(), invocation.context().name());
            }
        } catch (IOException | RuntimeException e) {
            invocation.warn("the backup metrics will not include this backup until the next scheduled run: "
                    + ProblemWords.of(e));
        }
    }

    private ExitCode make(Invocation invocation, BackupDestination destination) throws IOException {
        destination.requireReady();
        if (stopped.isGiven()) {
            return makeOffline(invocation, destination);
        }
        BackupTerms terms = new BackupTerms(stale, rate.kibibytesPerSecond());
        Context context = invocation.context();
        ClusterStatus status = awaitSource(invocation);
        List<SourceNode> sources = sources(status);
        Optional<Continuing> continuing = continuing(status);
        SourceNode source = sources.get(0);
        Plan plan = plan(context, source, destination, continuing);
        return carryOut(invocation, destination, plan, continuing, () -> origin(invocation, sources, terms));
    }

    /** The cluster as soon as it has a usable node; when time runs out, the cluster as it is. */
    private ClusterStatus awaitSource(Invocation invocation) {
        ClusterSurvey survey = invocation.survey();
        Deadline deadline = Deadline.in(SOURCE_WITHIN);
        ClusterStatus status = survey.take();
        while (node == null && !stale && !SourceNode.isAnyIn(status) && !deadline.isOver()) {
            deadline.pause(LOOK);
            status = survey.take();
        }
        return status;
    }

    private ExitCode makeOffline(Invocation invocation, BackupDestination destination) throws IOException {
        if (stale || rate.isGiven() || incremental.limit().isPresent()) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "--stale, --rate and --incremental require a running node and cannot be used with --offline");
        }
        StoppedOrigin origin = stopped.origin(invocation, node);
        used = stopped.words(node);
        String words = origin.choose().words();
        invocation.say("Source " + used + " (stopped), " + words);
        Plan plan = stopped.plan(used, words, destination);
        return carryOut(invocation, destination, plan, Optional.empty(), () -> origin);
    }

    private ExitCode carryOut(
            Invocation invocation,
            BackupDestination destination,
            Plan plan,
            Optional<Continuing> continuing,
            Supplier<BackupOrigin> origin)
            throws IOException {
        Confirmation confirmation = new Confirmation(invocation, change);
        if (!(destination.replaces() ? confirmation.permits(plan, null) : confirmation.permitsUnasked(plan))) {
            return ExitCode.OK;
        }
        Report report;
        try (StepProgress progress = new StepProgress(invocation.output());
                Interruption ignored = Interruption.tell(
                        invocation.output(), () -> "interrupted: no backup was created; run the command again")) {
            report = destination.make(origin.get(), continuing, () -> used, progress);
        }
        invocation.print(report);
        return ExitCode.OK;
    }

    private BackupDestination destination(Invocation invocation) throws IOException {
        String given = target == null ? to : target;
        boolean twice = given != null && (repository.isGiven() || (target != null && to != null));
        if (twice) {
            throw new CtlException(ExitCode.USAGE, "specify only one destination: a path, or --repo");
        }
        if (given != null && noOverlap) {
            throw new CtlException(ExitCode.USAGE, "--no-overlap works only with a repository", "--repo DIR or NAME");
        }
        if (given != null) {
            return PathDestination.of(
                    file(invocation, given), keyFile.key(invocation, Optional.empty()), invocation.output());
        }
        NamedRepository location = repository.location(invocation);
        return new RepositoryDestination(
                open(invocation, location),
                location,
                RepositoryOption.owner(invocation, location),
                () -> keyFile.key(invocation, location.keyFile()),
                noOverlap ? Optional.of(invocation.context().name()) : Optional.empty(),
                invocation.output());
    }

    /** @throws CtlException if it means something else than a file, or than a directory that exists */
    private static Path file(Invocation invocation, String given) {
        Path path = HomePath.of(given);
        boolean repository =
                RepositoryOption.isElsewhere(given) && !Files.exists(Path.of(given.replaceFirst("/.*", "")))
                        || !Files.exists(path)
                                && invocation.contextStore().repositories().stream()
                                        .anyMatch(known -> known.name().equals(given));
        if (repository) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "'" + given + "' is a repository, not a file",
                    "--repo " + given + (given.contains("/") ? "" : "; or ./" + given + " for a file of that name"));
        }
        if (given.equals("-")) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "a backup cannot be written to stdout, because it must be read back for verification",
                    "specify a file");
        }
        if (given.endsWith("/") && !Files.isDirectory(path)) {
            throw new CtlException(ExitCode.USAGE, "there is no directory " + path, "mkdir " + path);
        }
        return path;
    }

    /** A repository on a disk that is not mounted cannot record a failed run; the metrics can. */
    private Repository open(Invocation invocation, NamedRepository location) throws IOException {
        try {
            return RepositoryOption.open(invocation, location);
        } catch (IOException | RuntimeException e) {
            if (!change.dryRun()) {
                FreshnessFile.Kind asked =
                        incremental.isGiven() ? FreshnessFile.Kind.INCREMENTAL : FreshnessFile.Kind.FULL;
                metrics.leave(
                        invocation.output(),
                        into -> FreshnessFile.ofBackups(
                                        new LocalDisk(),
                                        into,
                                        invocation.context().name(),
                                        RepositoryOption.owner(invocation, location))
                                .failed(asked, CtlException.exitCodeOf(e).value()));
            }
            throw e;
        }
    }

    /** The node to use first, followed by those that can replace it. */
    private List<SourceNode> sources(ClusterStatus status) {
        if (node != null) {
            return List.of(SourceNode.named(status, node));
        }
        return stale ? SourceNode.furthestFirst(status) : SourceNode.inOrder(status);
    }

    private BackupOrigin origin(Invocation invocation, List<SourceNode> sources, BackupTerms terms) {
        Duration timeout = invocation.givenTimeout().orElse(SourceNode.SNAPSHOT_WITHIN);
        List<StreamOrigin.Source> agents = sources.stream()
                .map(each -> new StreamOrigin.Source(
                        each.node().id(),
                        each.why(),
                        invocation.agentOf(each.node()).withTimeout(timeout)))
                .toList();
        return new StreamOrigin(agents, terms, chosen -> use(invocation, chosen));
    }

    private void use(Invocation invocation, StreamOrigin.Source source) {
        used = source.nodeId();
        invocation.say("Source " + used + " (" + source.why() + ")");
    }

    /** A node that does not say which cluster it belongs to cannot continue a backup. */
    private Optional<Continuing> continuing(ClusterStatus status) {
        return incremental
                .limit()
                .map(limit -> new Continuing(
                        String.valueOf(status.clusterId()), status.epoch() == null ? -1 : status.epoch(), limit));
    }

    private static Plan plan(
            Context context, SourceNode source, BackupDestination destination, Optional<Continuing> continuing)
            throws IOException {
        List<String> consequences = new ArrayList<>();
        Optional<CatalogueEntry> parent = Optional.empty();
        if (continuing.isPresent()) {
            ParentChoice choice = destination.parent(continuing.get());
            parent = choice.parent();
            consequences.add(
                    parent.map(entry -> "incremental: restoring it also needs " + entry.id() + ", which is kept")
                            .orElse("a full backup: " + choice.reason()));
        }
        if (destination.replaces()) {
            consequences.add(destination.words() + " exists and will be replaced once the new archive is verified");
        }
        String id = source.node().id();
        return new Plan(
                "Back up " + context.name() + " to " + destination.words(),
                List.of(
                        parent.map(entry -> "read the log after index "
                                                + entry.last().index())
                                        .orElse("take a snapshot")
                                + " on " + id + " (" + source.why() + ")",
                        parent.isPresent()
                                ? "write the log entries to an archive"
                                : "write the snapshot and subsequent log entries to an archive",
                        "verify the archive",
                        "rename the archive to its final name"),
                consequences);
    }

    /** A backup of a node that does not run. */
    static final class StoppedSource {
        @Option(
                names = "--offline",
                arity = "0..1",
                fallbackValue = "",
                paramLabel = "DATA_DIR",
                description = {
                    "Back up a stopped node from DATA_DIR on this machine. With --node, read the data on that"
                            + " node's host instead. Exits with code 9 if an agent is using the data directory."
                })
        private String offline;

        @Option(
                names = "--whole-log",
                description =
                        "With --offline: include a cluster member's log entries that may not have been committed.")
        private boolean wholeLog;

        @Option(
                names = "--work-dir",
                paramLabel = "DIR",
                description = "With --offline: directory in which to rebuild the state. Use the same file"
                        + " system as the data directory to avoid copying files.")
        private Path workDirectory;

        boolean isGiven() {
            if (offline == null && (wholeLog || workDirectory != null)) {
                throw new CtlException(ExitCode.USAGE, "--whole-log and --work-dir need --offline");
            }
            return offline != null;
        }

        /** For people, and in the report: the node, or its directory. */
        String words(String node) {
            return node != null ? node : offline;
        }

        /** @param node of the inventory; {@code null} for a directory of this machine */
        StoppedOrigin origin(Invocation invocation, String node) {
            if (offline.isEmpty() == (node == null)) {
                throw new CtlException(
                        ExitCode.USAGE,
                        node == null ? "no stopped node was given" : "both a data directory and a node were given",
                        "--offline DATA_DIR on this machine, or --offline --node ID");
            }
            StoppedNode.Place place = node == null
                    ? StoppedNode.onThisMachine(invocation, Path.of(offline))
                    : StoppedNode.ofInventory(invocation, node);
            return new StoppedOrigin(
                    place.agent(),
                    place.directory(),
                    wholeLog,
                    Optional.ofNullable(workDirectory).map(Path::toString));
        }

        /** @param extent up to where, and what is left out */
        Plan plan(String source, String extent, BackupDestination destination) {
            return new Plan(
                    "Back up the stopped " + source + " to " + destination.words(),
                    List.of(
                            "read every key in the newest intact snapshot, and the subsequent log entries",
                            "write the data to an archive, " + extent,
                            "verify the archive",
                            "rename the archive to its final name"),
                    destination.replaces()
                            ? List.of(destination.words()
                                    + " exists and will be replaced once the new archive is verified")
                            : List.of());
        }
    }

    /** Whether backups continue each other, and for how long. */
    static final class IncrementalOptions {
        @Option(
                names = "--incremental",
                description = "Back up only the log since the newest backup in the repository. If that is not"
                        + " possible, create a full backup.")
        private boolean incremental;

        @Option(
                names = "--full-every",
                paramLabel = "TIME",
                description = "With --incremental: create a full backup when the last full backup reaches this age,"
                        + " e.g. 1d (default: 7d). A full backup is also created when the backup chain reaches 200"
                        + " backups.")
        private String fullEvery;

        @Option(
                names = "--full-at",
                paramLabel = "HH:MM",
                description = "With --incremental: create a full backup on the first run after this local time each"
                        + " day, however late that run is. Cannot be combined with --full-every.")
        private String fullAt;

        boolean isGiven() {
            return incremental;
        }

        /** Empty for full backups only. */
        Optional<ChainLimit> limit() {
            if (fullEvery != null && fullAt != null) {
                throw new CtlException(ExitCode.USAGE, "specify only one of --full-every and --full-at");
            }
            if (!incremental && (fullEvery != null || fullAt != null)) {
                throw new CtlException(
                        ExitCode.USAGE,
                        (fullAt == null ? "--full-every" : "--full-at")
                                + " needs --incremental; without it, every backup is full");
            }
            if (!incremental) {
                return Optional.empty();
            }
            try {
                return Optional.of(
                        fullAt != null
                                ? ChainLimit.fullAt(LocalTime.parse(fullAt), ZoneId.systemDefault())
                                : new ChainLimit(
                                        fullEvery == null ? ChainLimit.FULL_EVERY : HumanDuration.parse(fullEvery)));
            } catch (DateTimeParseException e) {
                throw new CtlException(
                        ExitCode.USAGE, "--full-at: '" + fullAt + "' is not a time of day such as 02:30", null, e);
            } catch (IllegalArgumentException e) {
                throw new CtlException(ExitCode.USAGE, "--full-every: " + e.getMessage(), null, e);
            }
        }

        /** As they would be given again. */
        List<String> arguments() {
            if (limit().isEmpty()) {
                return List.of();
            }
            List<String> arguments = new ArrayList<>(List.of("--incremental"));
            arguments.addAll(fullEvery == null ? List.of() : List.of("--full-every", fullEvery));
            arguments.addAll(fullAt == null ? List.of() : List.of("--full-at", fullAt));
            return arguments;
        }
    }

    /** How fast data may be read from a node, to spare networks and disks that others need. */
    static final class RateOption {
        private static final long KIBIBYTE = 1024;
        /** What an agent takes. */
        private static final long KIBIBYTES_MAX = 99_999_999;

        @Option(
                names = "--rate",
                paramLabel = "SIZE",
                description = "Limit the read rate to SIZE per second, e.g. 20MiB. Client requests always"
                        + " have priority.")
        private String rate;

        boolean isGiven() {
            return rate != null;
        }

        /** 0 for no limit. */
        int kibibytesPerSecond() {
            if (rate == null) {
                return 0;
            }
            long kibibytes;
            try {
                Check.argument(
                        !rate.strip().matches(".*[KMG]b/s"), "'%s' is in bits; specify bytes, such as 20MB/s", rate);
                kibibytes = HumanSize.parse(rate.strip().replaceFirst("(?i)/s$", "")) / KIBIBYTE;
            } catch (IllegalArgumentException e) {
                throw new CtlException(ExitCode.USAGE, "--rate: " + e.getMessage(), null, e);
            }
            if (kibibytes < 1 || kibibytes > KIBIBYTES_MAX) {
                throw new CtlException(ExitCode.USAGE, "--rate: " + rate + " is not between 1KiB and 95TiB per second");
            }
            return (int) kibibytes;
        }

        /** As it would be given again. */
        List<String> arguments() {
            kibibytesPerSecond();
            return rate == null ? List.of() : List.of("--rate", rate);
        }
    }

    /** Where a command writes its metrics when it ends. The result counts, whether they can be written or not. */
    static final class MetricsOption {
        @Option(
                names = "--metrics-dir",
                paramLabel = "DIR",
                description = "With a repository: write backup metrics to this directory for node_exporter's"
                        + " textfile collector.")
        private Path directory;

        @FunctionalInterface
        interface Figures {
            void writeInto(Path directory) throws IOException;
        }

        void leave(Output output, Figures figures) {
            if (directory == null) {
                return;
            }
            try {
                figures.writeInto(directory);
            } catch (IOException | RuntimeException e) {
                output.warn("--metrics-dir: the metrics were not written: " + ProblemWords.of(e));
            }
        }
    }
}
