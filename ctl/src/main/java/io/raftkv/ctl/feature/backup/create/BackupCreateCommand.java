package io.raftkv.ctl.feature.backup.create;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.client.BackupRequestOptions;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.ClusterProbe;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NamedRepository;
import io.raftkv.ctl.base.context.TildeExpander;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.DataDirectoryLocation;
import io.raftkv.ctl.cli.DataDirectoryOptions;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyFileOption;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.cli.StepProgressDisplay;
import io.raftkv.ctl.feature.backup.options.IncrementalOptions;
import io.raftkv.ctl.feature.backup.options.MetricsDirOption;
import io.raftkv.ctl.feature.backup.options.RateLimitOption;
import io.raftkv.ctl.feature.backup.schedule.ScheduleAccessDeniedException;
import io.raftkv.ctl.feature.backup.schedule.ScheduleCredentials;
import io.raftkv.ctl.service.backup.BackupFetcher;
import io.raftkv.ctl.service.backup.OfflineBackupFetcher;
import io.raftkv.ctl.service.repository.ParentBackupSelection;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricKind;
import io.raftkv.ctl.service.repository.monitoring.BackupMetricsFile;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup create}, which backs up a cluster or a stopped node to a verified archive. */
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
                    + " transferred. A restore finds the required archives automatically. The nodes then keep the log"
                    + " that the next incremental backup needs.",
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
public final class BackupCreateCommand extends ChangeCommand {
    /**
     * The time to wait for a usable node, so that an election or a briefly busy machine does not fail a nightly backup.
     */
    private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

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
    private RateLimitOption rate = new RateLimitOption();

    @Mixin
    private MetricsDirOption metrics = new MetricsDirOption();

    @Mixin
    private IncrementalOptions incremental = new IncrementalOptions();

    @Mixin
    private OfflineOptions stopped = new OfflineOptions();

    @Mixin
    private RepositoryOption repository = new RepositoryOption();

    @Mixin
    private KeyFileOption keyFile = new KeyFileOption();

    private BackupDestination destination;

    private String sourceName = "";

    /** Creates a backup with the default options, and throws an exception if the backup fails. */
    public static void create(Invocation invocation, NamedRepository repository, boolean incremental)
            throws IOException {
        BackupCreateCommand command = new BackupCreateCommand();
        command.repository = RepositoryOption.of(repository);
        command.incremental = IncrementalOptions.of(incremental);
        command.run(invocation);
    }

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        destination.requireReady();
        return stopped.isGiven() ? offlineBackup(invocation) : onlineBackup(invocation);
    }

    /** Records the outcome for monitoring, also if the backup fails before it has a plan. */
    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        destination = destination(invocation);
        if (isDryRun()) {
            return super.run(invocation);
        }
        long startedNanos = System.nanoTime();
        ExitCode code;
        try {
            code = super.run(invocation);
        } catch (IOException | RuntimeException e) {
            recordRun(invocation, CtlException.exitCodeOf(e), Optional.of(e), startedNanos);
            if (noOverlap
                    && e instanceof CtlException refusal
                    && ScheduleCredentials.isDeniedByCluster(invocation, refusal)) {
                throw new ScheduleAccessDeniedException(refusal);
            }
            throw e;
        }
        recordRun(invocation, code, Optional.empty(), startedNanos);
        if (noOverlap && !stopped.isGiven()) {
            ScheduleCredentials.warnIfAdminToken(invocation);
        }
        return code;
    }

    /** Records the run's outcome in the repository and the metrics. A failure to record does not change the outcome. */
    private void recordRun(Invocation invocation, ExitCode code, Optional<Exception> failure, long startedNanos) {
        try {
            destination.recordOutcome(code, failure.map(ErrorMessages::of));
        } catch (IOException | RuntimeException e) {
            // The same cause often breaks both the backup and this record, so report it only once.
            failure.ifPresentOrElse(
                    problem -> problem.addSuppressed(e),
                    () -> invocation.warn(
                            "the result of this run was not recorded in the repository: " + ErrorMessages.of(e)));
        }
        long elapsedMillis = (System.nanoTime() - startedNanos) / 1_000_000;
        metrics.write(
                invocation.output(),
                into -> destination.writeMetrics(
                        into, invocation.context().name(), incremental.isGiven(), code, elapsedMillis));
        try {
            if (metrics.directory == null) {
                destination.updateScheduleMetrics(
                        invocation.environment(), invocation.context().name());
            }
        } catch (IOException | RuntimeException e) {
            invocation.warn("the backup metrics will not include this backup until the next scheduled run: "
                    + ErrorMessages.of(e));
        }
    }

    private Change onlineBackup(Invocation invocation) throws IOException {
        BackupRequestOptions terms = new BackupRequestOptions(stale, rate.kibibytesPerSecond());
        Context context = invocation.context();
        ClusterStatus status = awaitSource(invocation);
        List<SourceNode> sources = sources(status);
        Optional<IncrementalRequest> continuing = continuing(invocation, status);
        SourceNode source = sources.get(0);
        Plan plan = plan(context, source, destination, continuing);
        return backup(invocation, plan, continuing, () -> origin(invocation, sources, terms));
    }

    /** Waits for a usable source node and returns the cluster status. On timeout, returns the latest status. */
    private ClusterStatus awaitSource(Invocation invocation) {
        ClusterProbe survey = invocation.clusterProbe();
        Deadline deadline = Deadline.in(SOURCE_TIMEOUT);
        ClusterStatus status = survey.collect();
        while (node == null && !stale && !SourceNode.existsIn(status) && !deadline.isExpired()) {
            deadline.pause(POLL_INTERVAL);
            status = survey.collect();
        }
        return status;
    }

    private Change offlineBackup(Invocation invocation) throws IOException {
        if (stale || rate.isGiven() || incremental.limit().isPresent()) {
            throw CtlException.usage(
                    "--stale, --rate and --incremental require a running node and cannot be used with --offline");
        }
        OfflineBackupFetcher origin = stopped.origin(invocation, node);
        sourceName = stopped.sourceName(node);
        String words = "up to index " + origin.preview().lastIndex() + ", all of the node's entries";
        invocation.info("Source " + sourceName + " (stopped), " + words);
        Plan plan = stopped.plan(sourceName, words, destination);
        return backup(invocation, plan, Optional.empty(), () -> origin);
    }

    private Change backup(
            Invocation invocation, Plan plan, Optional<IncrementalRequest> continuing, Supplier<BackupFetcher> origin) {
        return Change.of(invocation, plan, destination.replacesExisting() ? Consent.YES : Consent.NOT_NEEDED, () -> {
            try (StepProgressDisplay progress = new StepProgressDisplay(invocation.output());
                    InterruptHook ignored = InterruptHook.withMessage(
                            invocation.output(), () -> "interrupted: no backup was created; run the command again")) {
                return destination.create(origin.get(), continuing, () -> sourceName, progress);
            }
        });
    }

    private BackupDestination destination(Invocation invocation) throws IOException {
        String given = target == null ? to : target;
        boolean multipleDestinations = given != null && (repository.isGiven() || (target != null && to != null));
        if (multipleDestinations) {
            throw CtlException.usage("specify only one destination: a path, or --repo");
        }
        if (given != null && noOverlap) {
            throw CtlException.usage("--no-overlap works only with a repository", "--repo DIR or NAME");
        }
        if (given != null) {
            return PathDestination.of(
                    resolveTarget(invocation, given), keyFile.key(invocation, Optional.empty()), invocation.output());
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

    /**
     * Resolves the target path.
     *
     * @throws CtlException if the argument denotes neither a file nor an existing directory
     */
    private static Path resolveTarget(Invocation invocation, String given) {
        Path path = TildeExpander.of(given);
        boolean repository = RepositoryOption.isRemote(given) && !Files.exists(Path.of(given.replaceFirst("/.*", "")))
                || !Files.exists(path)
                        && invocation.contextStore().repositories().stream()
                                .anyMatch(known -> known.name().equals(given));
        if (repository) {
            throw CtlException.usage(
                    "'" + given + "' is a repository, not a file",
                    command("--repo %s", given)
                            + (given.contains("/") ? "" : command("; or %s for a file of that name", "./" + given)));
        }
        if (given.endsWith("/") && !Files.isDirectory(path)) {
            throw CtlException.usage("there is no directory " + path, command("mkdir %s", path));
        }
        return path;
    }

    /**
     * Opens the repository. A failure is recorded in the metrics, because an unavailable repository, such as an
     * unmounted one, cannot record it.
     */
    private Repository open(Invocation invocation, NamedRepository location) throws IOException {
        try {
            return RepositoryOption.open(invocation, location);
        } catch (IOException | RuntimeException e) {
            if (!isDryRun()) {
                BackupMetricKind requestedKind =
                        incremental.isGiven() ? BackupMetricKind.INCREMENTAL : BackupMetricKind.FULL;
                metrics.write(
                        invocation.output(),
                        into -> BackupMetricsFile.ofBackups(
                                        new LocalDisk(),
                                        into,
                                        invocation.context().name(),
                                        RepositoryOption.owner(invocation, location))
                                .recordFailure(
                                        requestedKind,
                                        CtlException.exitCodeOf(e).value()));
            }
            throw e;
        }
    }

    /** Returns the preferred source node, followed by the fallbacks. */
    private List<SourceNode> sources(ClusterStatus status) {
        if (node != null) {
            return List.of(SourceNode.named(status, node));
        }
        return stale ? SourceNode.mostUpToDateFirst(status) : SourceNode.inPreferenceOrder(status);
    }

    private BackupFetcher origin(Invocation invocation, List<SourceNode> sources, BackupRequestOptions terms) {
        Duration timeout = invocation.explicitTimeout().orElse(SourceNode.SNAPSHOT_TIMEOUT);
        List<BackupSourceAgent> agents = sources.stream()
                .map(each -> new BackupSourceAgent(
                        each.node().id(),
                        each.why(),
                        invocation.agentOf(each.node()).withTimeout(timeout)))
                .toList();
        return new HttpBackupFetcher(agents, terms, chosen -> reportSource(invocation, chosen));
    }

    private void reportSource(Invocation invocation, BackupSourceAgent source) {
        sourceName = source.nodeId();
        invocation.info("Source " + sourceName + " (" + source.reason() + ")");
    }

    /** Returns the incremental backup request, if any. If the cluster ID is unknown, no parent backup will match. */
    private Optional<IncrementalRequest> continuing(Invocation invocation, ClusterStatus status) {
        return incremental
                .limit()
                .map(limit -> new IncrementalRequest(
                        String.valueOf(status.clusterId()),
                        status.epoch() == null ? -1 : status.epoch(),
                        limit,
                        stale ? Optional.empty() : Optional.of(new BackupPositionClient(invocation.client()))));
    }

    private static Plan plan(
            Context context, SourceNode source, BackupDestination destination, Optional<IncrementalRequest> continuing)
            throws IOException {
        List<String> consequences = new ArrayList<>();
        Optional<CatalogEntry> parent = Optional.empty();
        if (continuing.isPresent()) {
            ParentBackupSelection choice = destination.parent(continuing.get());
            parent = choice.parent();
            consequences.add(
                    parent.map(entry -> "incremental: restoring it also needs " + entry.id() + ", which is kept")
                            .orElse("a full backup: " + choice.reason()));
        }
        if (destination.replacesExisting()) {
            consequences.add(
                    destination.description() + " exists and will be replaced once the new archive is verified");
        }
        String id = source.node().id();
        return new Plan(
                "Back up " + context.name() + " to " + destination.description(),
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

    /** The options for backing up a stopped node. */
    static final class OfflineOptions {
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

        @Option(names = "--whole-log", description = "Has no effect: an offline backup always has the whole log.")
        private boolean wholeLog;

        @Option(
                names = "--work-dir",
                paramLabel = "DIR",
                description = "With --offline: directory in which to rebuild the state. Use the same file"
                        + " system as the data directory to avoid copying files.")
        private Path workDirectory;

        boolean isGiven() {
            if (offline == null && (wholeLog || workDirectory != null)) {
                throw CtlException.usage("--whole-log and --work-dir need --offline");
            }
            return offline != null;
        }

        /** Returns the node ID, or else the data directory, for messages and the report. */
        String sourceName(String node) {
            return node != null ? node : offline;
        }

        /**
         * Returns the source of the offline backup.
         *
         * @param node a node in the inventory, or {@code null} for a local directory
         */
        OfflineBackupFetcher origin(Invocation invocation, String node) {
            if (offline.isEmpty() == (node == null)) {
                throw CtlException.usage(
                        node == null ? "no stopped node was given" : "both a data directory and a node were given",
                        "--offline DATA_DIR on this machine, or --offline --node ID");
            }
            DataDirectoryLocation dataDirectoryLocation = node == null
                    ? DataDirectoryOptions.onThisMachine(invocation, Path.of(offline))
                    : DataDirectoryOptions.ofInventory(invocation, node);
            return new OfflineBackupFetcher(
                    dataDirectoryLocation.agent(),
                    dataDirectoryLocation.directory(),
                    Optional.ofNullable(workDirectory).map(Path::toString));
        }

        /**
         * Builds the plan for an offline backup.
         *
         * @param extent describes where the backup ends
         */
        Plan plan(String source, String extent, BackupDestination destination) {
            return new Plan(
                    "Back up the stopped " + source + " to " + destination.description(),
                    List.of(
                            "read every key in the newest intact snapshot, and the subsequent log entries",
                            "write the data to an archive, " + extent,
                            "verify the archive",
                            "rename the archive to its final name"),
                    destination.replacesExisting()
                            ? List.of(destination.description()
                                    + " exists and will be replaced once the new archive is verified")
                            : List.of());
        }
    }
}
