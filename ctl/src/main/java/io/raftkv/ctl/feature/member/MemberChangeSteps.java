package io.raftkv.ctl.feature.member;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.ctl.base.cluster.AwaitVotersStep;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.NodeSteps;
import io.raftkv.ctl.base.cluster.SetAsideStep;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ServiceStatus;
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

/**
 * The steps of one change of the members, made from its parameters alone. Whoever comes has its vote before anybody
 * leaves, so the cluster never tolerates fewer failures than at the beginning.
 *
 * @param setups what the machine of one that comes gets
 */
record MemberChangeSteps(
        MemberChange change, String operation, Cluster cluster, Function<JoiningNode, NodeSetup> setups) {
    private static final String VOTER = "Voter";
    private static final String NONVOTER = "Nonvoter";
    private static final Duration INSTALL_MAX = Duration.ofMinutes(10);

    /** In a cluster that serves. */
    List<Step> ofChange() {
        List<Step> steps = new ArrayList<>();
        change.arrivals().forEach(arrival -> arrive(arrival, steps));
        change.departures().forEach(departure -> depart(departure, steps));
        return steps;
    }

    /**
     * Everybody comes, the founder first. No node is started before all are ready for it.
     *
     * @param credentials what the configurations need, and what needs the package on all machines; none in an open cluster
     */
    List<Step> ofCreation(List<Step> credentials) {
        List<Step> steps = new ArrayList<>();
        List<Step> later = new ArrayList<>(credentials);
        List<Step> starts = new ArrayList<>();
        for (JoiningNode arrival : change.arrivals()) {
            String id = arrival.id();
            boolean founds = arrival.instance() == null;
            ManagedNode node = cluster.node(arrival.place().entry());
            DataLocation place = place(node, arrival.aside());
            steps.add(install(node, arrival.outfit()));
            (credentials.isEmpty() ? steps : later)
                    .add(new ConfigureStep(id + ": configure it", node, place, setups.apply(arrival), !founds));
            starts.add(new StartStep(
                    "start " + id + (founds ? ": it founds the cluster" : ": it joins"), cluster, node, place));
        }
        steps.addAll(later);
        steps.addAll(starts);
        steps.add(new AwaitVotersStep("wait until every node has a vote", cluster, change.come()));
        return steps;
    }

    /** Everybody leaves. No data is moved before all are down. */
    List<Step> ofDestruction() {
        List<Step> steps = new ArrayList<>();
        change.departures().forEach(departure -> steps.add(retire(departure)));
        change.departures().forEach(departure -> wipe(departure).ifPresent(steps::add));
        return steps;
    }

    private void arrive(JoiningNode arrival, List<Step> steps) {
        String id = arrival.id();
        AgentInstallSpec outfit = arrival.outfit();
        ManagedNode node = cluster.node(arrival.place().entry());
        DataLocation place = place(node, arrival.aside());
        NodeSetup setup = setups.apply(arrival);
        if (outfit != null) {
            steps.add(install(node, outfit));
        }
        if (arrival.aside() != null) {
            steps.add(new SetAsideStep(
                    id + ": set its old data aside as " + arrival.aside(), cluster, node, place, arrival.ran()));
        }
        if (outfit != null) {
            steps.add(new ConfigureStep(id + ": configure it like " + outfit.source(), node, place, setup, true));
        }
        if (arrival.comesBack()) {
            steps.add(new RemoveForRejoinStep(
                    "take " + id + " out of the cluster: its old data is fenced from here on",
                    cluster,
                    node,
                    place,
                    setup));
        }
        JoinRequest request = new JoinRequest(
                id,
                arrival.address(),
                arrival.place().http(),
                null,
                arrival.instance(),
                null,
                null,
                arrival.nonvoter() ? Boolean.TRUE : null,
                null);
        String enters = "let " + id + " (" + arrival.address() + ") in without a vote, and start it";
        steps.add(new AddNonvoterStep(enters, cluster, request, new StartStep(enters, cluster, node, place)));
        steps.add(new CatchUpStep(
                "let " + id + " receive the data" + (arrival.nonvoter() ? "" : ", and give it a vote"),
                cluster,
                node,
                arrival.nonvoter(),
                arrival.bytes()));
        steps.add(new AwaitMemberListStep(
                "check that every member lists " + id, cluster, id, arrival.nonvoter() ? NONVOTER : VOTER));
    }

    private void depart(LeavingNode departure, List<Step> steps) {
        String id = departure.id();
        steps.add(new LeaveStep("take " + id + " out of the cluster", cluster, id));
        steps.add(new AwaitMemberListStep("check that no member lists " + id, cluster, id, null));
        if (departure.place() != null) {
            steps.add(retire(departure));
            wipe(departure).ifPresent(steps::add);
        }
    }

    private static Step install(ManagedNode node, AgentInstallSpec outfit) {
        String name = node.id() + ": install raftkv-agent " + outfit.version();
        return new InstallStep(name, node, outfit.mark(), outfit.before());
    }

    private Step retire(LeavingNode departure) {
        ManagedNode node = cluster.node(departure.place().entry());
        return new DisableServiceStep(
                node.id() + ": stop its service, also for the next boot", cluster, node, departure.ran());
    }

    /** @return empty where it has no data */
    private Optional<Step> wipe(LeavingNode departure) {
        ManagedNode node = cluster.node(departure.place().entry());
        DataLocation place = place(node, departure.aside());
        return Optional.ofNullable(departure.aside())
                .map(aside -> departure.deletes()
                        ? new DeleteStep(node.id() + ": delete its data", cluster, node, place)
                        : new SetAsideStep(
                                node.id() + ": set its data aside as " + aside, cluster, node, place, false));
    }

    private DataLocation place(ManagedNode node, String aside) {
        return new DataLocation(node.dataDirectory(), Optional.ofNullable(aside).map(Path::of), operation);
    }

    /** Whether an agent has become a member with the data directory of this node. */
    private static boolean hasJoined(ManagedNode node) throws IOException {
        return node.files().view().exists(node.dataDirectory().resolve("raft"));
    }

    /**
     * Installs the agent's program on a new machine.
     *
     * @param before mark of the program that was there; {@code null} for none
     */
    record InstallStep(String name, ManagedNode node, String mark, String before) implements Step {
        @Override
        public boolean isProven() {
            return node.software().has(mark);
        }

        @Override
        public void act(ProgressListener listener) {
            install(mark);
        }

        /** Packages let a service start at the next boot: without its configuration it would found a cluster. */
        private void install(String program) {
            node.software().install(program, INSTALL_MAX);
            node.service().startAtBoot(false);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            if (before == null) {
                node.software().remove();
                node.software().tidy();
            } else {
                install(before);
            }
            return UndoResult.UNDONE;
        }
    }

    /** Makes a data directory one that can only join. */
    private static void makeReadyToJoin(ManagedNode node, DataLocation place, NodeSetup setup) throws IOException {
        node.data(place).move(DataMove.PROVIDE);
        setup.mark();
    }

    private static boolean isReadyToJoin(ManagedNode node, NodeSetup setup) throws IOException {
        return hasJoined(node) || setup.isMarked();
    }

    /**
     * Gives a new machine its configuration.
     *
     * @param joins whether its data directory is one that can only join
     */
    record ConfigureStep(String name, ManagedNode node, DataLocation place, NodeSetup setup, boolean joins)
            implements Step {
        @Override
        public boolean isProven() throws IOException {
            return setup.isConfigured() && (!joins || isReadyToJoin(node, setup));
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            if (joins) {
                makeReadyToJoin(node, place, setup);
            }
            setup.configure();
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            setup.takeConfigurationBack();
            if (joins && !hasJoined(node)) {
                setup.unmark();
            }
            return UndoResult.UNDONE;
        }
    }

    /** A node that leaves for good. */
    record LeaveStep(String name, Cluster cluster, String id) implements MemberRemovalStep {
        @Override
        public boolean isProven() {
            return !isMember(cluster, id);
        }

        @Override
        public boolean isSaid() {
            return isProven();
        }

        @Override
        public void requireReady() {
            requireQuorum(cluster, id);
        }

        @Override
        public void act(ProgressListener listener) {
            cluster.remove(id);
        }
    }

    private static void requireQuorum(Cluster cluster, String id) {
        ClusterStatus clusterStatus = cluster.status();
        clusterStatus.node(id).ifPresent(node -> MemberChangePlanner.requireQuorum(clusterStatus, node));
    }

    /**
     * The old life of a node that comes back under its own name ends. Its data directory is the proof: afterwards it is a
     * member again.
     */
    record RemoveForRejoinStep(String name, Cluster cluster, ManagedNode node, DataLocation place, NodeSetup setup)
            implements MemberRemovalStep {
        @Override
        public boolean isProven() throws IOException {
            return isReadyToJoin(node, setup);
        }

        @Override
        public boolean isSaid() throws IOException {
            return isProven() || !isMember(cluster, node.id());
        }

        @Override
        public void requireReady() {
            requireQuorum(cluster, node.id());
        }

        /** Its machine, or somebody, may have started the service again since it was stopped. */
        @Override
        public void act(ProgressListener listener) throws IOException {
            node.service().stop(cluster.patience().stop());
            if (isMember(cluster, node.id())) {
                cluster.remove(node.id());
            }
            makeReadyToJoin(node, place, setup);
        }
    }

    /** @throws CtlException when nobody can say who the members are */
    private static boolean isMember(Cluster cluster, String id) {
        Timeouts patience = cluster.patience();
        ClusterStatus told = patience.answer(
                patience.agreement(),
                () -> Optional.of(cluster.status()).filter(ClusterStatus::hasLeader),
                () -> new CtlException(
                        ExitCode.NO_LEADER, "cannot list the members because there is no leader", "raftkvctl status"));
        return told.member(id).isPresent();
    }

    /** Lets a node in without a vote, and starts it. */
    record AddNonvoterStep(String name, Cluster cluster, JoinRequest request, StartStep start) implements Step {
        @Override
        public boolean isProven() throws IOException {
            return start.isProven() && isMember(cluster, request.nodeId());
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            cluster.admit(request);
            start.act(listener);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            if (isMember(cluster, request.nodeId())) {
                cluster.remove(request.nodeId());
            }
            return start.undo(listener);
        }
    }

    /** Starts a node that begins a life, and waits until it is a member. */
    record StartStep(String name, Cluster cluster, ManagedNode node, DataLocation place) implements Step {
        @Override
        public boolean isProven() throws IOException {
            return hasJoined(node) && !node.service().status().isDown();
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            HostService service = node.service();
            Timeouts patience = cluster.patience();
            service.startAtBoot(true);
            service.start(patience.start());
            ServiceStatus status = patience.answer(
                    patience.start(),
                    () -> {
                        listener.note("waiting for the node to join");
                        ServiceStatus now = service.status();
                        return now.isDown() || hasJoinedNow() ? Optional.of(now) : Optional.empty();
                    },
                    () -> stuck(ExitCode.TIMEOUT, service.status()));
            if (status.isDown()) {
                throw stuck(ExitCode.FAILURE, status);
            }
        }

        private boolean hasJoinedNow() {
            try {
                return hasJoined(node);
            } catch (IOException notTold) {
                return false;
            }
        }

        private CtlException stuck(ExitCode code, ServiceStatus status) {
            return new CtlException(
                    code,
                    node.id() + " was started but has not joined; its service is "
                            + status.state().word(),
                    "raftkvctl node logs " + node.id() + "; then resume");
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            node.service().startAtBoot(false);
            node.service().stop(cluster.patience().stop());
            return NodeSteps.undone(node.data(place).move(DataMove.KEEP));
        }
    }

    /**
     * Waits for the data, and for the vote that the leader gives then.
     *
     * @param bytes about how much it has to receive; 0 when not known
     */
    record CatchUpStep(String name, Cluster cluster, ManagedNode node, boolean nonvoter, long bytes)
            implements WaitStep {
        /** More than any number of bytes: who replays its log has received them all. */
        private static final long REPLAYS = 1L << 62;

        @Override
        public boolean isProven() {
            return isThere(cluster.status());
        }

        private boolean isThere(ClusterStatus clusterStatus) {
            return clusterStatus.hasLeader()
                    && clusterStatus
                            .node(node.id())
                            .filter(seen -> seen.isUp() && seen.isCaughtUp())
                            .filter(seen -> nonvoter ? seen.isMember() : seen.isVoter() && seen.votes())
                            .isPresent();
        }

        @Override
        public void act(ProgressListener listener) {
            Timeouts patience = cluster.patience().renewed();
            CatchUpRate approach = new CatchUpRate();
            patience.until(
                    patience.progress(),
                    () -> missing(listener, approach),
                    words -> {},
                    words -> new CtlException(
                            ExitCode.TIMEOUT,
                            node.id() + " has joined, but its replication lag has not decreased for "
                                    + HumanDuration.of(patience.progress())
                                    + cluster.status()
                                            .node(node.id())
                                            .map(NodeStatus::refusal)
                                            .map(refusal -> ": " + refusal.getMessage())
                                            .orElse(""),
                            "raftkvctl node logs " + node.id() + "; then resume"));
        }

        private Optional<UnmetCondition> missing(ProgressListener listener, CatchUpRate approach) {
            ClusterStatus clusterStatus = cluster.status();
            if (isThere(clusterStatus)) {
                return Optional.empty();
            }
            Optional<Long> lag = clusterStatus
                    .node(node.id())
                    .filter(seen -> seen.appliedIndex() != null && seen.appliedIndex() > 0)
                    .map(NodeStatus::lag);
            if (lag.isPresent()) {
                listener.note("lag " + lag.get() + approach.left(lag.get()));
                return Optional.of(new UnmetCondition("", REPLAYS - lag.get()));
            }
            long received = received();
            listener.bytes(bytes == 0 ? received : Math.min(received, bytes), bytes);
            return Optional.of(new UnmetCondition("", received));
        }

        private long received() {
            try {
                return node.files().view().usedBytes(node.dataDirectory());
            } catch (IOException notTold) {
                return 0;
            }
        }
    }

    /** How fast a lag gets smaller. */
    private static final class CatchUpRate {
        private final long startNanos = System.nanoTime();
        private long first = -1;
        private long least = Long.MAX_VALUE;

        /** In words, once there is something to reckon with. */
        String left(long lag) {
            first = first < 0 ? lag : first;
            least = Math.min(least, lag);
            long gone = first - least;
            if (gone <= 0 || least == 0) {
                return "";
            }
            long nanos = (long) ((double) (System.nanoTime() - startNanos) / gone * least);
            return ", about " + HumanDuration.of(Duration.ofNanos(nanos)) + " left";
        }
    }

    /**
     * Asks every member that runs, because one that was cut off may still know the old list.
     *
     * @param suffrage {@code null} if the node is to be in no list
     */
    record AwaitMemberListStep(String name, Cluster cluster, String id, String suffrage) implements WaitStep {
        @Override
        public boolean isProven() {
            return others().isEmpty();
        }

        private List<String> others() {
            return cluster.whoDisagrees(id, Optional.ofNullable(suffrage));
        }

        @Override
        public void act(ProgressListener listener) {
            Timeouts patience = cluster.patience();
            patience.until(
                    patience.agreement(),
                    () -> Optional.of(String.join(", ", others()))
                            .filter(ids -> !ids.isEmpty())
                            .map(UnmetCondition::new),
                    ids -> listener.note("not yet applied on " + ids),
                    ids -> new CtlException(
                            ExitCode.TIMEOUT,
                            "the member list is still out of date on " + ids,
                            "raftkvctl status; then resume"));
        }
    }

    /**
     * Stops the service of a node that has left, also for the next boot of its machine.
     *
     * @param starts whether it can start again if this is taken back
     */
    record DisableServiceStep(String name, Cluster cluster, ManagedNode node, boolean starts) implements Step {
        @Override
        public boolean isProven() {
            return node.service().status().isDown() && !node.service().startsAtBoot();
        }

        @Override
        public void act(ProgressListener listener) {
            node.service().startAtBoot(false);
            node.service().stop(cluster.patience().stop());
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            node.service().startAtBoot(true);
            if (starts) {
                node.service().start(cluster.patience().start());
            }
            return UndoResult.UNDONE;
        }
    }

    /** Deletes the data of a node that has left. */
    record DeleteStep(String name, Cluster cluster, ManagedNode node, DataLocation place) implements Step {
        @Override
        public boolean isProven() throws IOException {
            return !node.data(place).isTaken()
                    && !node.files().view().exists(place.aside().orElseThrow());
        }

        @Override
        public void act(ProgressListener listener) throws IOException {
            node.service().stop(cluster.patience().stop());
            node.data(place).move(DataMove.DELETE);
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.impossible("the data is deleted");
        }
    }
}
