package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.ctl.base.remedy.ActionKind.RESTORE;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.RestorePoint;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.host.NodeFileAccess;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepState;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.restore.epoch.HostStateCheck;
import io.raftkv.ctl.feature.restore.epoch.LostNodeRemedy;
import io.raftkv.ctl.feature.restore.epoch.NewEpochStarter;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.OfflineTokens;
import io.raftkv.ctl.feature.restore.epoch.ReplacedRevisions;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.RestoredLock;
import io.raftkv.ctl.feature.restore.epoch.RestoredLocks;
import io.raftkv.ctl.feature.restore.point.ChainConnector;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.datadir.DataMove;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Defines the {@code restore} operation, for one data directory or a whole cluster. */
public final class RestoreOperation extends OperationKind<RestoreParameters> {
    private final Invocation invocation;

    public RestoreOperation(Invocation invocation) {
        super("restore", RestoreParameters.class);
        this.invocation = invocation;
    }

    private record Restored(
            long index,
            String stamp,
            List<String> restored,
            List<String> setAside,
            List<RestoredLock> locks,
            List<RestoredToken> tokens,
            RestoreUndo undo) {}

    @Override
    public boolean startsEpoch() {
        return true;
    }

    @Override
    public boolean replacesCluster(RestoreParameters parameters) {
        return isShared(parameters);
    }

    @Override
    public Optional<Adoption> adoption() {
        return Optional.of(new RestoreAdoption(
                invocation.context(),
                invocation.cluster(),
                node -> NodeStartupConfig.of(invocation.cluster(), node).file()));
    }

    @Override
    public boolean isShared(RestoreParameters parameters) {
        return parameters.cluster() != null;
    }

    @Override
    public List<String> recordingNodes(RestoreParameters parameters) {
        return isShared(parameters) ? parameters.nodes() : List.of();
    }

    @Override
    public Procedure rebuild(Operation operation) throws IOException {
        invocation.allowAnyCluster();
        RestoreParameters parameters = parameters(operation);
        Procedure procedure =
                procedure(parameters, operation.id(), Optional.empty(), List.of(describeLost(parameters)));
        if (parameters.cluster() != null && operation.ended().isEmpty()) {
            hostCheck(parameters, operation.id()).requireRestorable();
        }
        return procedure;
    }

    private HostStateCheck hostCheck(RestoreParameters parameters, String id) {
        return new HostStateCheck(invocation, id, parameters.places());
    }

    @Override
    public Optional<Remedy> remedyWithout(Operation operation, List<String> lost) {
        return new LostNodeRemedy(operation, parameters(operation).nodes(), lost)
                .advise(RESTORE.on("BACKUP", RestoreAdvice.without(lost)).labeled("repeat the restore"));
    }

    private static Optional<Path> keyFile(RestoreParameters parameters) {
        return Optional.ofNullable(parameters.keyFile()).map(Path::of);
    }

    /**
     * Builds the restore procedure.
     *
     * @param verified the archives' contents, if they have already been verified
     * @param notes information to show before confirmation, beginning with what is lost
     */
    Procedure procedure(RestoreParameters parameters, String id, Optional<RestorePoint> verified, List<String> notes)
            throws IOException {
        RestoreSteps restore = steps(parameters, id, verified);
        boolean wholeCluster = parameters.cluster() != null;
        List<Step> steps = wholeCluster
                ? ofCluster(restore, parameters)
                : restore.ofDirectory(() -> new TokenPreserver(invocation, null, parameters).importReplaced(id));
        List<String> consequences = consequences(parameters, notes);
        String target =
                wholeCluster ? parameters.cluster() : parameters.places().get(0).data();
        return new Procedure(
                name(),
                "Restore " + target + " from " + archives(parameters),
                wholeCluster ? "context " + target : "data directory " + target,
                Optional.of(parameters.point().clusterId()),
                Json.mapper().valueToTree(parameters),
                steps,
                consequences);
    }

    public RestoreSteps steps(RestoreParameters parameters, String id, Optional<RestorePoint> verified) {
        // Read the key lazily, so that rolling back, or resuming after unpacking, works without it.
        Unpacker unpacker = (current, directory, listener) -> {
            Optional<BackupKey> key = RestoreSelection.key(keyFile(parameters));
            RestoreParameters local = withLocalArchives(current);
            if (verified.isEmpty()) {
                local = local.withArchives(new ChainConnector(invocation, key).connect(local.archives()));
            }
            unpacker(parameters, verified, key).unpack(local, directory, listener);
            if (parameters.cluster() != null) {
                if (parameters.refusesTokens()) {
                    SecuredBackupCheck.requireNoTokens(
                            new OfflineTokens(invocation, parameters.nodes().get(0), directory));
                }
                hostCheck(parameters, id).mark(directory);
            }
        };
        return new RestoreSteps(parameters, id, unpacker, verifier(parameters));
    }

    private List<Step> ofCluster(RestoreSteps restore, RestoreParameters parameters) {
        NodeGroup nodes = NodeGroup.of(invocation, parameters.places());
        NodeEntry first = invocation.node(nodes.bootstrapNode().id());
        Optional<Step> configure = Optional.ofNullable(parameters.bootstrapConfig())
                .map(file -> new EnableBootstrapStep(
                        new RemoteFile(invocation.hosts().host(first), file)));
        String clusterId =
                Objects.toString(parameters.newClusterId(), parameters.point().clusterId());
        TokenPreserver tokens = new TokenPreserver(invocation, nodes, parameters);
        Consumer<Path> preserveEvents = new EventLogPreserver(invocation, nodes, clusterId)::writeTo;
        return restore.ofCluster(
                epochStarter(restore, nodes, StartGuard.Purpose.RESTORE),
                hostCheck(parameters, restore.operation())::requireRestorable,
                preserveEvents
                        .andThen(tokens::writeTo)
                        .andThen(new ReplacedRevisions(invocation, nodes)::recordRunning),
                () -> tokens.importReplaced(restore.operation()),
                configure);
    }

    public NewEpochStarter epochStarter(RestoreSteps restore, NodeGroup nodes, StartGuard.Purpose purpose) {
        List<RestoreDestination> places = restore.parameters().places();
        return new NewEpochStarter(
                nodes,
                places.stream()
                        .map(place -> place.forOperation(restore.operation()))
                        .toList(),
                purpose,
                index -> {
                    if (index == NewEpochStarter.BOOTSTRAP_INDEX) {
                        hostCheck(restore.parameters(), restore.operation()).requireRestoredData();
                        new ReplacedRevisions(invocation, nodes).recordSetAside(places);
                    } else {
                        preventEmptyBootstrap(places.get(index));
                    }
                });
    }

    /**
     * Disables {@code raft.bootstrap} on a joining node that had no data. An agent refuses to bootstrap next to data that was
     * set aside, but this node would bootstrap if it found no member.
     */
    private void preventEmptyBootstrap(RestoreDestination place) {
        if (!place.isInEpoch(0)) {
            return;
        }
        NodeEntry node = invocation.node(place.node());
        RemoteFile config = new RemoteFile(
                invocation.hosts().host(node),
                invocation
                        .hosts()
                        .service(node)
                        .configDirectory()
                        .resolve("config.yaml")
                        .toString());
        if (config.bytesIfExists().isPresent()) {
            new EnableBootstrapStep(config).undo(ProgressListener.NONE);
        }
    }

    /** Downloads remote archives again on resume, because local copies are deleted when their process exits. */
    private RestoreParameters withLocalArchives(RestoreParameters parameters) throws IOException {
        if (parameters.repository() == null || parameters.archives().stream().allMatch(Files::exists)) {
            return parameters;
        }
        Repository repository = RepositoryOption.open(invocation, parameters.repository());
        List<Path> copies = new ArrayList<>();
        for (Path archive : parameters.archives()) {
            copies.add(repository.file(repository.require(archive.getFileName().toString())));
        }
        return parameters.withArchives(copies);
    }

    public static String archives(RestoreParameters parameters) {
        int before = parameters.continued().size();
        return parameters.displayLocation()
                + (before == 0
                        ? ""
                        : " and the " + (before == 1 ? "backup" : before + " backups") + " that it depends on");
    }

    /** Returns the node whose host unpacks the archive, or empty if it is unpacked locally as the current user. */
    private Optional<NodeEntry> unpackingHost(RestoreParameters parameters) {
        return Optional.ofNullable(parameters.places().get(0).node())
                .map(id -> invocation.node(id))
                .filter(node -> !invocation.hosts().isPlayground(node));
    }

    private Unpacker unpacker(RestoreParameters parameters, Optional<RestorePoint> verified, Optional<BackupKey> key) {
        return unpackingHost(parameters)
                .<Unpacker>map(node -> new HostUnpacker(
                        invocation.hosts().host(node), invocation.hosts().offlineAgent(node), verified, key))
                .orElseGet(() -> new LocalUnpacker(verified, key));
    }

    /**
     * Returns the agent that verifies the restored state. Every node's host has the binary, but a machine that only
     * restores a directory may not.
     */
    private Optional<OfflineAgentRunner> verifier(RestoreParameters parameters) {
        Optional<NodeEntry> host = unpackingHost(parameters);
        if (host.isPresent()) {
            return host.map(node -> invocation.hosts().offlineAgent(node));
        }
        if (unverifiableReason(parameters).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(invocation.hosts().localOfflineAgent());
    }

    /** Returns the reason why the restored keys cannot be verified against the archive, or empty if they can. */
    Optional<String> unverifiableReason(RestoreParameters parameters) {
        if (unpackingHost(parameters).isPresent()) {
            return Optional.empty();
        }
        try {
            AgentBinaryLocator.find(invocation.environment());
            return Optional.empty();
        } catch (CtlException notFound) {
            return Optional.of(notFound.getMessage() + "; " + notFound.remedy().orElseThrow());
        }
    }

    /**
     * Returns the steps that need the lease. A directory restore needs none, because the agent is stopped and the
     * directory has its own lock. A cluster restore needs it until the cluster is stopped, and again once the bootstrap
     * node is serving.
     */
    @Override
    public LeasePolicy lease(RestoreParameters parameters) {

        if (parameters.cluster() == null) {
            return LeasePolicy.NONE;
        }
        return new LeasePolicy(
                step -> step <= RestoreParameters.STOP_STEP || step > parameters.bootstrapStep(), true, false);
    }

    /** Allows automatic rollback until the bootstrap node can serve, because no writes can be lost before then. */
    @Override
    public boolean rollsBackOnFailure(Operation operation, int step, boolean acted) {
        RestoreParameters parameters = parameters(operation);
        return parameters.cluster() == null
                || step <= parameters.bootstrapStep()
                        && !installStep(parameters, operation).isBegun();
    }

    @Override
    public boolean hasStoppedNodes(Operation now) {
        RestoreParameters parameters = parameters(now);
        return parameters.cluster() != null
                && now.steps().get(RestoreParameters.STOP_STEP - 1).mayHaveActed();
    }

    /**
     * Returns the step that moves the restored data into place. After it, the node may have been started.
     */
    private static StepState installStep(RestoreParameters parameters, Operation operation) {
        return operation.steps().get(parameters.bootstrapStep() - 2);
    }

    @Override
    public List<String> rollbackLosses(Operation operation) {
        RestoreParameters parameters = parameters(operation);
        if (parameters.cluster() == null || !installStep(parameters, operation).isBegun()) {
            return List.of();
        }
        String since = installStep(parameters, operation)
                .beganMillis()
                .map(millis -> " since " + Instant.ofEpochMilli(millis))
                .orElse("");
        return List.of("NO LONGER VISIBLE: everything that clients have written" + since + "; that data is kept in "
                + parameters.places().get(0).forOperation(operation.id()).aborted() + " on "
                + parameters.nodes().get(0));
    }

    private List<String> consequences(RestoreParameters parameters, List<String> notes) {
        RestorePointSummary point = parameters.point();
        List<String> consequences = new ArrayList<>(notes);
        int afterLoss = Math.min(1, notes.size());
        consequences.add(afterLoss, describeKept(point));
        if (parameters.cluster() != null) {
            consequences.add(
                    afterLoss,
                    "DOWNTIME: the cluster is unavailable from the moment its nodes stop until "
                            + parameters.nodes().get(0) + " has started");
        }
        consequences.add("nothing is deleted: the current data is set aside, with everything written after that point");
        consequences.addAll(point.warnings());
        if (parameters.newClusterId() != null) {
            consequences.add("the restore creates a new cluster, " + parameters.newClusterId()
                    + ", which can run alongside the original; its first backup will be a full backup, even with"
                    + " --incremental");
        }
        if (parameters.cluster() == null && parameters.newClusterId() == null) {
            consequences.add(
                    afterLoss,
                    "WARNING: this copy keeps the ID of cluster " + point.clusterId()
                            + ". If that cluster is running and reaches the copy at a member's address, its members stop"
                            + " serving. For a test or a second cluster, add --new-cluster-id");
        }
        if (parameters.cluster() == null) {
            consequences.add("no lease is acquired: a stopped node's data directory is protected by its own lock");
            consequences.add("when you start the agent, it bootstraps a new epoch from this data; in a cluster,"
                    + " it needs raft.bootstrap: true, or raft.initial_members and raftkvctl cluster init --restored");
        }
        if (parameters.cluster() != null) {
            excludedNodesNote(parameters).ifPresent(consequences::add);
            consequences.add("while the cluster is up, it rejects other operations until the restore has finished");
        }
        return consequences;
    }

    public static String describeKept(RestorePointSummary point) {
        return "KEPT: the state at index " + point.index() + ", " + point.stamp() + ": " + extent(point);
    }

    /** Describes the loss for an operation that has begun, when the replaced cluster may no longer be running. */
    public static String describeLost(RestoreParameters parameters) {
        RestorePointSummary point = parameters.point();
        HistoryPoint replaced = parameters.origin().replaced();
        return replaced == null || replaced.clusterId().equals(point.clusterId())
                ? "LOST: " + point.laterWrites(Instant.now())
                : "LOST: all data of ANOTHER CLUSTER, " + replaced.clusterId() + "; the backup is from "
                        + point.clusterId();
    }

    private static String extent(RestorePointSummary point) {
        String keys = point.keyCount() == 1 ? "1 key" : point.keyCount() + " keys";
        if (point.logEntries() == 0) {
            return keys;
        }
        return "a snapshot with " + keys + ", and the "
                + (point.logEntries() == 1 ? "log entry" : point.logEntries() + " log entries") + " written after it";
    }

    /** Describes the inventory nodes that are excluded from this restore. */
    private Optional<String> excludedNodesNote(RestoreParameters parameters) {
        List<String> others = parameters.excludedFrom(invocation.context());
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of("NOT RESTORED: " + String.join(", ", others)
                        + ". A node that returns with its old data rejects client requests (SUPERSEDED); "
                        + others.stream()
                                .map(node -> RejoinAdvice.of(node).text())
                                .collect(Collectors.joining("; ")));
    }

    @Override
    public void cleanUp(Operation ended) throws IOException {
        cleanUp(parameters(ended), ended);
    }

    @Override
    public void afterRollback(Operation aborted) {
        RestoreParameters parameters = parameters(aborted);
        new SuccessionRecorder(invocation, aborted).afterRollback(parameters);
        if (parameters.cluster() != null) {
            new AbortedRevocations(invocation, aborted.id())
                    .repeat(parameters.places().get(0));
        }
    }

    /**
     * Records the succession, removes the staging directory, and updates the host records, because the backup's records
     * may be outdated.
     */
    public void cleanUp(RestoreParameters parameters, Operation done) throws IOException {
        new SuccessionRecorder(invocation, done).afterRestore(parameters);
        NodeFileAccess files = parameters.cluster() == null
                ? NodeFileAccess.LOCAL
                : NodeGroup.of(invocation, parameters.places()).bootstrapNode().files();
        files.data(parameters.places().get(0).forOperation(done.id())).move(DataMove.TIDY);
        if (parameters.cluster() != null) {
            hostCheck(parameters, done.id()).deleteMarker();
            invocation
                    .hostRecords()
                    .record(parameters.nodes().stream()
                            .map(node -> invocation.node(node))
                            .toList());
        }
    }

    @Override
    public CommandReport conclude(Operation done) {
        List<CtlException> gaps = new ArrayList<>();
        CommandReport report = report(done, finalBackup(done, gaps::add));
        RestoreParameters parameters = parameters(done);
        if (parameters.cluster() != null) {
            new ReplacedRevisions(invocation, NodeGroup.of(invocation, parameters.places()))
                    .findReuse()
                    .ifPresent(gaps::add);
        }
        return requireNoGaps(invocation, report, gaps);
    }

    /** Returns a completed operation's report, or prints the report and fails with what the result lacks. */
    public static CommandReport requireNoGaps(Invocation invocation, CommandReport report, List<CtlException> gaps) {
        if (gaps.isEmpty()) {
            return report;
        }
        invocation.print(report);
        throw new CtlException(
                ExitCode.PARTIAL,
                gaps.stream().map(CtlException::getMessage).collect(Collectors.joining("; ")),
                gaps.stream().flatMap(gap -> gap.remedy().stream()).collect(Collectors.joining("\n")));
    }

    @Override
    public List<String> concludeElsewhere(Operation done) {
        invocation.allowAnyCluster();
        new SuccessionRecorder(invocation, done).afterRestore(parameters(done));
        return finalBackup(done, gap -> {
                    throw gap;
                })
                .map(RestoreUndo::describe)
                .stream()
                .toList();
    }

    private Optional<RestoreUndo> finalBackup(Operation done, Consumer<CtlException> gaps) {
        RestoreParameters parameters = parameters(done);
        Duration limit = Collections.max(List.of(FinalBackup.TIME_LIMIT, invocation.timeout()));
        return parameters.cluster() == null
                ? Optional.empty()
                : new FinalBackup(invocation, parameters, done).create(limit, gaps);
    }

    @Override
    public CommandReport report(Operation done) {
        return report(done, Optional.empty());
    }

    private CommandReport report(Operation done, Optional<RestoreUndo> undo) {
        RestoreParameters parameters = parameters(done);
        RestorePointSummary point = parameters.point();
        List<String> restored = parameters.places().stream()
                .map(place -> place.node() == null ? place.data() : place.node())
                .toList();
        List<String> aside = parameters.places().stream()
                .filter(place -> place.aside() != null)
                .map(place -> place.node() == null ? place.aside() : place.node() + ":" + place.aside())
                .toList();
        RestoredLocks locks =
                parameters.cluster() == null ? RestoredLocks.NONE : RestoredLocks.find(invocation::client);
        List<RestoredToken> tokens = parameters.cluster() != null && invocation.hasToken() ? tokens() : List.of();
        CommandReport report = CommandReport.of(
                        "Restored",
                        new Restored(
                                point.index(),
                                point.stamp(),
                                restored,
                                aside,
                                locks.locks(),
                                tokens,
                                undo.orElse(null)))
                .line("restored to index ", point.index(), ", ", point.stamp())
                .names(restored);
        aside.forEach(path -> report.line("  set aside  ", path));
        RestoredToken.addTo(report, tokens);
        locks.addTo(report);
        report.line(
                parameters.cluster() == null
                        ? "  next: start the agent"
                        : "  next: raftkvctl health" + (aside.isEmpty() ? "" : "; " + setAsideAdvice(undo)));
        undo.ifPresent(available -> report.line("  ", available.describe()));
        return report;
    }

    private static String setAsideAdvice(Optional<RestoreUndo> undo) {
        return undo.filter(RestoreUndo::complete)
                .map(backup -> "the final backup is verified, so you can delete the data that was set aside on "
                        + String.join(", ", backup.nodes()))
                .orElse("keep the data that was set aside, because no verified backup is known to contain all of it");
    }

    /** Only warns on failure, because the restore itself has succeeded. */
    private List<RestoredToken> tokens() {
        try {
            return RestoredToken.list(invocation.client());
        } catch (CtlException e) {
            invocation.warn("the restored tokens were not listed (" + e.getMessage()
                    + "); run raftkvctl login --host NODE, then raftkvctl token list");
            return List.of();
        }
    }
}
