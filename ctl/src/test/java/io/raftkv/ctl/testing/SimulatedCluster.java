package io.raftkv.ctl.testing;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * A simulated cluster that advances by one step on every call: elections move leadership, nodes start and catch up,
 * caught-up nodes are promoted, and changes that a killed raftkvctl started continue. A test can simulate a kill of
 * raftkvctl at any call, before or after the call takes effect.
 */
public final class SimulatedCluster implements Cluster {
    public static final String ID = "7f3a0000-0000-4000-8000-000000000001";

    /** Changes within this many calls are not violations: they can occur between the safety check and the stop. */
    private static final int RACE_WINDOW_CALLS = 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    public final List<String> violations = new ArrayList<>();
    private final Map<String, SimulatedNode> machines = new LinkedHashMap<>();
    final Random random;
    private boolean isCalm;
    private boolean bootstrapForbidden;
    private boolean outageAccepted;
    private Timeouts timeouts = new Timeouts(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, Duration.ZERO, false);
    private String leader = "node1";
    private int callsSinceLeaderChange;
    private int callsUntilKill = Integer.MAX_VALUE;
    private int toleranceMin = Integer.MIN_VALUE;

    public SimulatedCluster(long seed, int voters, int nonvoters) {
        this.random = new Random(seed);
        for (int i = 1; i <= voters + nonvoters; i++) {
            node("node" + i).initializeAsMember(i <= voters);
        }
    }

    /** Creates a cluster without spontaneous elections, in which nodes never fall behind. */
    public static SimulatedCluster calm(long seed, int voters) {
        SimulatedCluster cluster = new SimulatedCluster(seed, voters, 0);
        cluster.isCalm = true;
        return cluster;
    }

    /** Simulates a killed process. It is an {@link Error} so that exception handlers do not catch it. */
    public static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    public SimulatedCluster acceptOutage(boolean accepted) {
        outageAccepted = accepted;
        return this;
    }

    /** Reports a violation whenever the fault tolerance drops below its current value. */
    public void keepTolerance() {
        toleranceMin = spare();
    }

    /** Reports a violation whenever a host could bootstrap an empty cluster. */
    public void forbidBootstrap() {
        bootstrapForbidden = true;
    }

    public void killAtCall(int call) {
        callsUntilKill = call;
    }

    /** Cancels the kill that {@link #killAtCall} scheduled. */
    public void cancelKill() {
        callsUntilKill = Integer.MAX_VALUE;
    }

    /**
     * Simulates one call from raftkvctl: advances the cluster, applies the effect, and checks the invariants. Throws
     * {@link Killed} before or after the effect if a kill is due.
     */
    public void call(Runnable effect) {
        advance();
        callsUntilKill--;
        if (callsUntilKill == 0 && random.nextBoolean()) {
            throw new Killed();
        }
        effect.run();
        if (bootstrapForbidden && nodes().stream().anyMatch(SimulatedNode::couldBootstrap)) {
            violations.add("a host could bootstrap an empty cluster");
        }
        if (spare() < toleranceMin) {
            violations.add("only " + spare() + " may fail, " + toleranceMin + " at first");
            toleranceMin = spare();
        }
        if (callsUntilKill == 0) {
            throw new Killed();
        }
    }

    boolean ask(BooleanSupplier question) {
        boolean[] response = new boolean[1];
        call(() -> response[0] = question.getAsBoolean());
        return response[0];
    }

    private void advance() {
        nodes().forEach(node -> node.advance(isCalm));
        if (!leader.isEmpty()) {
            node(leader).catchUp(); // the leader never lags
        }
        callsSinceLeaderChange++;
        String before = leader;
        boolean lost = leader.isEmpty() || !canLead(node(leader)) || votersUp() < majority();
        if (lost || !isCalm && random.nextInt(60) == 0) {
            List<SimulatedNode> eligible =
                    members().stream().filter(SimulatedCluster::canLead).toList();
            List<SimulatedNode> notDraining =
                    eligible.stream().filter(node -> !node.draining).toList();
            List<SimulatedNode> next = notDraining.isEmpty() ? eligible : notDraining;
            leader = next.isEmpty() || votersUp() < majority() || lost && !isCalm && random.nextInt(3) > 0
                    ? ""
                    : next.get(random.nextInt(next.size())).id();
        }
        callsSinceLeaderChange = leader.equals(before) ? callsSinceLeaderChange : 0;
    }

    private static boolean canLead(SimulatedNode node) {
        return node.isVoter() && node.isUp() && node.lag == 0;
    }

    public List<SimulatedNode> nodes() {
        return List.copyOf(machines.values());
    }

    private List<SimulatedNode> members() {
        return nodes().stream().filter(SimulatedNode::isMember).toList();
    }

    private long votersUp() {
        return members().stream().filter(node -> node.isVoter() && node.isUp()).count();
    }

    private int voters() {
        return (int) members().stream().filter(SimulatedNode::isVoter).count();
    }

    private int majority() {
        return new Quorum(voters()).majority();
    }

    private int spare() {
        return new Quorum(voters()).spare(votersUp());
    }

    /** Records a violation if the node is stopped while it is needed for quorum or is the leader. */
    void stopping(SimulatedNode node) {
        long others = members().stream()
                .filter(each -> each != node && each.isVoter() && each.isUp() && each.callsBehind <= RACE_WINDOW_CALLS)
                .count();
        if (node.isVoter() && !outageAccepted && others < majority()) {
            violations.add(node.id() + " is stopped, and only " + others + " voters are left");
        }
        if (!isCalm && leader.equals(node.id()) && voters() > 1 && callsSinceLeaderChange > RACE_WINDOW_CALLS) {
            violations.add(node.id() + " is stopped while it leads");
        }
    }

    @Override
    public Timeouts timeouts() {
        return timeouts;
    }

    public SimulatedCluster withTimeouts(Timeouts other) {
        timeouts = other;
        return this;
    }

    /** Returns the node with this ID, and creates it if necessary. The node does not have to be a member. */
    @Override
    public SimulatedNode node(String id) {
        return machines.computeIfAbsent(id, each -> new SimulatedNode(this, each));
    }

    @Override
    public SimulatedNode node(NodeEntry entry) {
        return node(entry.id());
    }

    @Override
    public ClusterStatus status() {
        ClusterStatus[] seen = new ClusterStatus[1];
        call(() -> seen[0] = new ClusterStatus(
                "prod",
                ID,
                1L,
                ClusterVerdict.HEALTHY,
                leader,
                7L,
                voters(),
                spare(),
                members().stream().map(node -> node.status(leader)).toList(),
                List.of(),
                ContextDrift.NONE,
                null));
        return seen[0];
    }

    @Override
    public void transferLeadership(String toNode) {
        call(() -> {
            if (!canLead(node(toNode)) || leader.isEmpty()) {
                throw new CtlException(ExitCode.REFUSED, toNode + " cannot lead");
            }
            leader = toNode;
        });
    }

    String leader() {
        return leader;
    }

    /** Admits the node idempotently. Records a violation if another instance with the same ID is still a member. */
    @Override
    public void admit(JoinRequest request) {
        call(() -> node(request.nodeId()).admitted(request));
    }

    @Override
    public void remove(String id) {
        call(() -> node(id).removed());
    }

    @Override
    public List<String> disagreeingMembers(String id, Optional<String> suffrage) {
        Optional<String> found = status().node(id).map(NodeStatus::suffrage);
        return found.equals(suffrage) ? List.of() : List.of("node1");
    }
}
