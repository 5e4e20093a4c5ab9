package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeProgress;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.NodeSteps;
import io.raftkv.ctl.base.cluster.QuorumWatch;
import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.cluster.SnapshotTransferMeter;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.host.StartGuard.Purpose;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.journal.WaitStep;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Builds the steps of a membership change from its parameters alone. New nodes become voters before any node leaves, so
 * fault tolerance never drops below its initial level.
 *
 * @param setups creates the host setup for a joining node
 */
record MemberChangeSteps(
        MemberChangeParameters change,
        String operation,
        Cluster cluster,
        Function<JoiningNode, NodeProvisioner> setups) {
    private static final String VOTER = "Voter";
    private static final String NONVOTER = "Nonvoter";
    private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);

    /** Returns the steps that change the membership of a running cluster. */
    List<Step> changeSteps() {
        List<Step> steps = new ArrayList<>();
        change.arrivals().forEach(joiningNode -> addJoinSteps(joiningNode, steps));
        change.departures().forEach(leavingNode -> addRemovalSteps(leavingNode, steps));
        return steps;
    }

    /**
     * Returns the steps that create a cluster, starting with the bootstrap node. No node starts until all are
     * configured.
     *
     * @param credentials the steps to run after the package is installed on all hosts and before configuration; empty
     *     for an unsecured cluster
     */
    List<Step> createSteps(List<Step> credentials) {
        List<Step> steps = new ArrayList<>();
        List<Step> later = new ArrayList<>(credentials);
        List<Step> starts = new ArrayList<>();
        List<String> urls =
                change.joiningEntries().stream().map(NodeEntry::http).toList();
        for (JoiningNode joiningNode : change.arrivals()) {
            String id = joiningNode.id();
            boolean bootstrap = joiningNode.instance() == null;
            ManagedNode node = cluster.node(joiningNode.entry());
            DataLocation location = location(node, joiningNode.aside());
            steps.add(install(joiningNode, Purpose.CREATE));
            (credentials.isEmpty() ? steps : later).add(configure(joiningNode));
            String name = "start " + id + (bootstrap ? ": it founds the cluster" : ": it joins");
            String purpose = bootstrap ? " and bootstrap the cluster" : " and join it to the cluster";
            starts.add(new StartStep(name, cluster, node, location, Purpose.CREATE, () -> urls)
                    .describedAs("start " + id + purpose));
        }
        steps.addAll(later);
        steps.addAll(starts);
        steps.add(new AwaitVotersStep("wait until every node has a vote", cluster, change.joiningIds())
                .describedAs("wait until all nodes are voters"));
        return steps;
    }

    /** Returns the step that configures a node of a new cluster. */
    Step configure(JoiningNode joiningNode) {
        ManagedNode node = cluster.node(joiningNode.entry());
        DataLocation location = location(node, joiningNode.aside());
        boolean joins = joiningNode.instance() != null;
        return new ConfigureStep(node.id() + ": configure it", node, location, setups.apply(joiningNode), joins)
                .describedAs(node.id() + ": write the configuration");
    }

    /** Returns the step that installs the agent. The step that starts the node must lift the start guard. */
    Step install(JoiningNode joiningNode, Purpose purpose) {
        ManagedNode node = cluster.node(joiningNode.entry());
        Runnable stopOldAgent = () -> {
            if (joiningNode.comesBack() && joiningNode.outfit().before() != null) {
                MemberChangePlanner.requireQuorumToStop(cluster, node);
                node.service().stop(cluster.timeouts().stop());
            }
        };
        return new InstallStep(
                joiningNode.id() + ": install raftkv-agent "
                        + joiningNode.outfit().version(),
                node,
                joiningNode.outfit(),
                setups.apply(joiningNode),
                new StartGuard(purpose, operation),
                stopOldAgent);
    }

    /** Returns the steps that destroy a cluster. No data is moved until all nodes have stopped. */
    List<Step> destroySteps() {
        List<Step> steps = new ArrayList<>();
        change.departures().forEach(leavingNode -> steps.add(disableService(leavingNode)));
        change.departures().forEach(leavingNode -> wipe(leavingNode).ifPresent(steps::add));
        return steps;
    }

    private void addJoinSteps(JoiningNode joiningNode, List<Step> steps) {
        String id = joiningNode.id();
        AgentInstallSpec installation = joiningNode.outfit();
        ManagedNode node = cluster.node(joiningNode.entry());
        DataLocation location = location(node, joiningNode.aside());
        NodeProvisioner setup = setups.apply(joiningNode);
        if (installation != null) {
            steps.add(install(joiningNode, Purpose.JOIN));
        }
        if (joiningNode.aside() != null) {
            steps.add(setAside(joiningNode, node, location));
        }
        if (joiningNode.comesBack()) {
            steps.add(new RemoveForRejoinStep(
                    "take " + id + " out of the cluster: its old data is fenced from here on",
                    cluster,
                    node,
                    location,
                    setup));
        }
        if (installation != null) {
            steps.add(
                    new ConfigureStep(id + ": configure it like " + installation.source(), node, location, setup, true)
                            .describedAs(id + ": copy the configuration from " + installation.source()));
        }
        JoinRequest request = new JoinRequest(
                id,
                joiningNode.address(),
                joiningNode.place().http(),
                null,
                joiningNode.instance(),
                null,
                null,
                joiningNode.nonvoter() ? Boolean.TRUE : null,
                null);
        String stepName = "let " + id + " (" + joiningNode.address() + ") in without a vote, and start it";
        steps.add(new AddNonvoterStep(
                        stepName,
                        cluster,
                        request,
                        new StartStep(stepName, cluster, node, location, Purpose.JOIN, () -> joinUrls(id)))
                .describedAs("add " + id + " (" + joiningNode.address() + ") as a nonvoter and start it"));
        steps.add(new CatchUpStep(
                        catchUpStepName(id, joiningNode.nonvoter()),
                        cluster,
                        node,
                        joiningNode.nonvoter(),
                        joiningNode.bytes())
                .describedAs("wait until " + id + " has caught up"
                        + (joiningNode.nonvoter() ? "" : " and is promoted to voter")));
        steps.add(new AwaitMemberListStep(
                "check that every member lists " + id,
                cluster,
                id,
                joiningNode.nonvoter() ? NONVOTER : VOTER,
                change.leavingIds()));
    }

    private Step setAside(JoiningNode joiningNode, ManagedNode node, DataLocation location) {
        String name = ": prepare its empty data directory";
        String description = ": prepare the empty data directory";
        if (joiningNode.hasOldData()) {
            name = ": set its old data aside as " + joiningNode.aside();
            description = ": stop the service and move the old data to " + joiningNode.aside();
        }
        SetAsideStep step = new SetAsideStep(node.id() + name, cluster, node, location, joiningNode.ran());
        return new CheckedSetAsideStep(step.guardedFor(Purpose.JOIN)).describedAs(node.id() + description);
    }

    private void addRemovalSteps(LeavingNode leavingNode, List<Step> steps) {
        String id = leavingNode.id();
        steps.add(new LeaveStep("take " + id + " out of the cluster", cluster, id));
        steps.add(new AwaitMemberListStep("check that no member lists " + id, cluster, id, null, change.leavingIds()));
        if (leavingNode.place() != null) {
            steps.add(disableService(leavingNode));
            wipe(leavingNode).ifPresent(steps::add);
        }
    }

    static String catchUpStepName(String id, boolean nonvoter) {
        return "let " + id + " receive the data" + (nonvoter ? "" : ", and give it a vote");
    }

    private List<String> joinUrls(String id) {
        return MemberChangePlanner.joinUrls(
                statusWithLeader(cluster), id, change.leavingIds().stream().findFirst());
    }

    private Step disableService(LeavingNode leavingNode) {
        ManagedNode node = cluster.node(leavingNode.place().entry());
        return new DisableServiceStep(
                node.id() + ": stop its service, also for the next boot", cluster, node, leavingNode.ran());
    }

    /** @return the step, or empty if the node has no data */
    private Optional<Step> wipe(LeavingNode leavingNode) {
        ManagedNode node = cluster.node(leavingNode.place().entry());
        DataLocation location = location(node, leavingNode.aside());
        return Optional.ofNullable(leavingNode.aside())
                .map(aside -> leavingNode.deletes()
                        ? new DeleteStep(node.id() + ": delete its data", cluster, node, location)
                        : new SetAsideStep(
                                        node.id() + ": set its data aside as " + aside, cluster, node, location, false)
                                .describedAs(node.id() + ": move the data to " + aside));
    }

    private DataLocation location(ManagedNode node, String aside) {
        return new DataLocation(node.dataDirectory(), Optional.ofNullable(aside).map(Path::of), operation);
    }

    /** Installs the agent on a new host, which must not start it yet, even if the package was already installed. */
    record InstallStep(
            String name,
            ManagedNode node,
            AgentInstallSpec installation,
            NodeProvisioner setup,
            StartGuard guard,
            Runnable stopOldAgent)
            implements Step {
        @Override
        public boolean isComplete() {
            return node.software().isInstalled(installation.mark())
                    && (setup.isConfigured()
                            || (node.service().startGuard().equals(Optional.of(guard))
                                    && !node.service().startsAtBoot()));
        }

        @Override
        public void execute(ProgressListener listener) {
            node.service().setStartGuard(guard);
            stopOldAgent.run();
            install(installation.mark());
        }

        /**
         * Installs the binary and disables the service. Packages enable it at boot, and an unconfigured agent would
         * bootstrap its own cluster.
         */
        private void install(String program) {
            node.software().install(program, INSTALL_TIMEOUT);
            node.service().setStartsAtBoot(false);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            if (installation.before() == null) {
                node.software().remove();
                node.software().prune();
            } else {
                install(installation.before());
            }
            return node.liftStartGuardIfDataIsBack()
                    ? UndoResult.UNDONE
                    : UndoResult.undone("the start guard stays until a create, join or restore uses this host");
        }
    }

    /** Marks the data directory as join-only. */
    private static void makeReadyToJoin(ManagedNode node, DataLocation location, NodeProvisioner setup)
            throws IOException {
        node.data(location).move(DataMove.PROVIDE);
        setup.writeJoinMarker();
    }

    private static boolean isReadyToJoin(ManagedNode node, NodeProvisioner setup) throws IOException {
        return node.hasMemberData() || setup.hasJoinMarker();
    }

    /**
     * Writes a new node's configuration.
     *
     * @param joins whether to mark the data directory as join-only
     */
    record ConfigureStep(String name, ManagedNode node, DataLocation location, NodeProvisioner setup, boolean joins)
            implements Step {
        @Override
        public boolean isComplete() throws IOException {
            return setup.isConfigured() && (!joins || isReadyToJoin(node, setup));
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            if (joins) {
                makeReadyToJoin(node, location, setup);
            } else {
                setup.deleteJoinMarker(); // an abandoned attempt may have chosen another bootstrap node
            }
            setup.configure();
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            setup.rollBackConfiguration();
            if (joins && !node.hasMemberData()) {
                setup.deleteJoinMarker();
            }
            return UndoResult.UNDONE;
        }
    }

    /** Removes a node permanently. */
    record LeaveStep(String name, Cluster cluster, String id) implements MemberRemovalStep {
        @Override
        public String description() {
            return "remove " + id + " from the cluster";
        }

        @Override
        public boolean isComplete() {
            return !isMember(cluster, id);
        }

        @Override
        public boolean isRemoved() {
            return isComplete();
        }

        @Override
        public void requireReady() {
            requireQuorum(cluster, id);
        }

        @Override
        public void execute(ProgressListener listener) {
            MemberChangeRetry.run(cluster, () -> cluster.remove(id));
        }
    }

    static void requireQuorum(Cluster cluster, String id) {
        ClusterStatus clusterStatus = cluster.status();
        clusterStatus.node(id).ifPresent(node -> MemberChangePlanner.requireQuorum(clusterStatus, node));
    }

    /**
     * Removes a node that will rejoin with the same ID. Completion is verified from the data directory, because the
     * node later becomes a member again.
     */
    record RemoveForRejoinStep(
            String name, Cluster cluster, ManagedNode node, DataLocation location, NodeProvisioner setup)
            implements MemberRemovalStep {
        @Override
        public String description() {
            return "remove " + node.id() + " from the cluster, which permanently fences its old data";
        }

        @Override
        public boolean isComplete() throws IOException {
            return isReadyToJoin(node, setup);
        }

        @Override
        public boolean isRemoved() throws IOException {
            return isComplete() || !isMember(cluster, node.id());
        }

        @Override
        public void requireReady() {
            MemberChangePlanner.requireQuorumToStop(cluster, node);
            requireQuorum(cluster, node.id());
        }

        /** Stops the service first, because a reboot or an operator may have restarted it. */
        @Override
        public void execute(ProgressListener listener) throws IOException {
            node.service().setStartGuard(new StartGuard(Purpose.JOIN, location.operation()));
            node.service().stop(cluster.timeouts().stop());
            if (isMember(cluster, node.id())) {
                MemberChangeRetry.run(cluster, () -> cluster.remove(node.id()));
            }
            makeReadyToJoin(node, location, setup);
        }
    }

    private static boolean isMember(Cluster cluster, String id) {
        return statusWithLeader(cluster).member(id).isPresent();
    }

    /** @throws CtlException if there is no leader to report the members */
    static ClusterStatus statusWithLeader(Cluster cluster) {
        QuorumWatch watch = new QuorumWatch(cluster);
        return cluster.requireStatus(
                cluster.timeouts().agreement(),
                status -> {
                    watch.requireLeaderPossible(status);
                    return status.hasLeader();
                },
                () -> new CtlException(
                        ExitCode.NO_LEADER, "cannot list the members because there is no leader", "raftkvctl doctor"));
    }

    /** Adds a node as a nonvoter and starts it. */
    record AddNonvoterStep(String name, Cluster cluster, JoinRequest request, StartStep start) implements Step {
        @Override
        public boolean isComplete() throws IOException {
            return start.isComplete() && isMember(cluster, request.nodeId());
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            MemberChangeRetry.run(cluster, () -> cluster.admit(request));
            start.execute(listener);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            if (isMember(cluster, request.nodeId())) {
                MemberChangeRetry.run(cluster, () -> cluster.remove(request.nodeId()));
            }
            return start.undo(listener);
        }
    }

    /**
     * Starts a node with a new data directory and waits until it has joined.
     *
     * @param purpose the purpose of the start guard that a rollback sets again
     * @param members supplies the URLs to join through
     */
    record StartStep(
            String name,
            Cluster cluster,
            ManagedNode node,
            DataLocation location,
            Purpose purpose,
            Supplier<List<String>> members)
            implements Step {
        @Override
        public boolean isComplete() throws IOException {
            return node.hasMemberData()
                    && !node.service().status().isDown()
                    && node.service().startGuard().isEmpty();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            HostService service = node.service();
            Timeouts timeouts = cluster.timeouts();
            List<String> urls = node.hasMemberData() ? List.of() : members.get();
            service.liftStartGuard();
            service.setStartsAtBoot(true);
            cluster.startAndJoin(node, urls, listener::note);
            ServiceStatus status = timeouts.poll(
                    timeouts.start(),
                    () -> {
                        listener.note("waiting for the node to join");
                        ServiceStatus now = service.status();
                        return now.isDown() || hasJoinedNow() ? Optional.of(now) : Optional.empty();
                    },
                    () -> joinFailure(ExitCode.TIMEOUT, service.status()));
            if (status.isDown()) {
                throw joinFailure(ExitCode.FAILURE, status);
            }
        }

        private boolean hasJoinedNow() {
            try {
                return node.hasMemberData();
            } catch (IOException unavailable) {
                return false;
            }
        }

        private CtlException joinFailure(ExitCode code, ServiceStatus status) {
            return new CtlException(
                    code,
                    node.id() + " was started but has not joined; its service is "
                            + status.state().label(),
                    command("raftkvctl node logs %s; then resume", node.id()));
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            node.service().setStartGuard(new StartGuard(purpose, location.operation()));
            node.service().setStartsAtBoot(false);
            node.service().stop(cluster.timeouts().stop());
            return NodeSteps.undone(node.data(location).move(DataMove.KEEP));
        }
    }

    /**
     * Waits until the node has caught up and, unless it stays a nonvoter, the leader has promoted it.
     *
     * @param bytes the progress bar's total if the leader does not report its snapshot's size, or 0 if unknown
     */
    record CatchUpStep(String name, Cluster cluster, ManagedNode node, boolean nonvoter, long bytes)
            implements WaitStep {
        /** Exceeds any byte count, because a node that is replaying its log has finished the transfer. */
        private static final long REPLAY_PROGRESS_BASE = 1L << 62;

        @Override
        public boolean isComplete() {
            return isCaughtUp(cluster.status());
        }

        private boolean isCaughtUp(ClusterStatus clusterStatus) {
            return clusterStatus.hasLeader()
                    && clusterStatus
                            .node(node.id())
                            .filter(member -> member.isUp() && member.isCaughtUp())
                            .filter(member -> nonvoter ? member.isMember() : member.isVoter() && member.votes())
                            .isPresent();
        }

        @Override
        public void execute(ProgressListener listener) {
            Timeouts timeouts = cluster.timeouts().extendedOnProgress();
            CatchUpRate catchUpRate = new CatchUpRate();
            QuorumWatch watch = new QuorumWatch(cluster);
            timeouts.awaitCondition(
                    timeouts.progress(),
                    () -> unmetCondition(listener, catchUpRate, watch),
                    description -> {},
                    description -> CtlException.timeout(
                            node.id() + " has joined, but its replication lag has not decreased for "
                                    + HumanDuration.format(timeouts.progress())
                                    + cluster.status()
                                            .node(node.id())
                                            .map(NodeStatus::refusal)
                                            .map(refusal -> ": " + refusal.getMessage())
                                            .orElse(""),
                            command("raftkvctl node logs %s; then resume", node.id())));
        }

        private Optional<UnmetCondition> unmetCondition(
                ProgressListener listener, CatchUpRate catchUpRate, QuorumWatch watch) {
            ClusterStatus clusterStatus = cluster.status();
            if (isCaughtUp(clusterStatus)) {
                return Optional.empty();
            }
            NodeSteps.requireRunning(node, clusterStatus);
            watch.requireLeaderPossible(clusterStatus);
            if (!clusterStatus.hasLeader()) {
                listener.note("there is no leader");
                return Optional.of(new UnmetCondition(""));
            }
            Optional<Long> lag = clusterStatus
                    .node(node.id())
                    .filter(member -> member.appliedIndex() != null && member.appliedIndex() > 0)
                    .map(NodeStatus::lag);
            if (lag.isPresent()) {
                listener.note("lag " + lag.get() + catchUpRate.formatTimeRemaining(lag.get()));
                return Optional.of(new UnmetCondition("", REPLAY_PROGRESS_BASE - lag.get()));
            }
            long received = SnapshotTransferMeter.snapshotBytes(node);
            long total = cluster.node(clusterStatus.leader())
                    .progress()
                    .map(NodeProgress::snapshotBytes)
                    .filter(size -> size > 0)
                    .orElse(bytes);
            listener.bytes(total == 0 ? received : Math.min(received, total), total);
            return Optional.of(new UnmetCondition("", received));
        }
    }

    /** Estimates the remaining catch-up time from the rate at which replication lag decreases. */
    private static final class CatchUpRate {
        private final long startNanos = System.nanoTime();
        private long initialLag = -1;
        private long minLag = Long.MAX_VALUE;

        /** Formats the estimate, or returns an empty string if there is not enough data. */
        String formatTimeRemaining(long lag) {
            initialLag = initialLag < 0 ? lag : initialLag;
            minLag = Math.min(minLag, lag);
            long reduction = initialLag - minLag;
            if (reduction <= 0 || minLag == 0) {
                return "";
            }
            long nanos = (long) ((double) (System.nanoTime() - startNanos) / reduction * minLag);
            return ", about " + HumanDuration.format(Duration.ofNanos(nanos)) + " left";
        }
    }

    /**
     * Waits until the remaining members report the change. The change is already committed, so members that cannot apply it
     * now are not awaited: they receive it from the log when they recover.
     *
     * @param suffrage the expected suffrage, or {@code null} if the node must not be listed
     * @param leaving the IDs of the nodes that this operation removes
     */
    record AwaitMemberListStep(String name, Cluster cluster, String id, String suffrage, List<String> leaving)
            implements WaitStep {
        @Override
        public String description() {
            return "wait until the working members have applied the " + (suffrage == null ? "removal" : "addition")
                    + " of " + id;
        }

        @Override
        public boolean isComplete() {
            return outdatedMembers().isEmpty();
        }

        private List<String> outdatedMembers() {
            List<String> outdated = new ArrayList<>(cluster.disagreeingMembers(id, Optional.ofNullable(suffrage)));
            outdated.removeAll(leaving);
            if (!outdated.isEmpty()) {
                ClusterStatus status = cluster.status();
                outdated.removeIf(member -> status.hasLeader()
                        && status.member(member).filter(NodeStatus::replicates).isEmpty());
            }
            return outdated;
        }

        @Override
        public void execute(ProgressListener listener) {
            Timeouts timeouts = cluster.timeouts();
            timeouts.awaitCondition(
                    timeouts.agreement(),
                    () -> Optional.of(String.join(", ", outdatedMembers()))
                            .filter(ids -> !ids.isEmpty())
                            .map(UnmetCondition::new),
                    ids -> listener.note("not yet applied on " + ids),
                    ids -> CtlException.timeout(
                            "the member list is still out of date on " + ids, "raftkvctl status; then resume"));
        }
    }

    /**
     * Stops a removed node's service and disables it at boot.
     *
     * @param starts whether a rollback restarts the service
     */
    record DisableServiceStep(String name, Cluster cluster, ManagedNode node, boolean starts) implements Step {
        @Override
        public String description() {
            return node.id() + ": stop and disable the service";
        }

        @Override
        public boolean isComplete() {
            return node.service().status().isDown() && !node.service().startsAtBoot();
        }

        @Override
        public void execute(ProgressListener listener) {
            node.service().setStartsAtBoot(false);
            node.service().stop(cluster.timeouts().stop());
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            if (node.service().isFreshInstallation()) {
                return UndoResult.undone(node.id() + " was reinstalled, so its service was not enabled or started");
            }
            node.service().setStartsAtBoot(true);
            if (starts) {
                NodeStarter.start(node, cluster.timeouts().start());
            }
            return UndoResult.UNDONE;
        }
    }

    /** Deletes a removed node's data. */
    record DeleteStep(String name, Cluster cluster, ManagedNode node, DataLocation location) implements Step {
        @Override
        public boolean isComplete() throws IOException {
            return !node.data(location).isOccupied()
                    && !node.files().view().exists(location.aside().orElseThrow());
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            node.service().stop(cluster.timeouts().stop());
            node.data(location).move(DataMove.DELETE);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.impossible("the data is deleted");
        }
    }
}
