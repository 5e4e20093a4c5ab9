package io.raftkv.ctl.testing;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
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
 * A cluster that lives on by itself, a step at every call: elections move leadership, processes come up and catch up, those
 * that have get a vote, and what a killed raftkvctl has begun goes on. Each call can be the last of its process, before or
 * after its effect.
 */
public final class SimulatedCluster implements Cluster {
    public static final String ID = "7f3a0000-0000-4000-8000-000000000001";

    /** What happens between the look at the gate and the stop cannot be seen by anybody. */
    private static final int JUST_NOW_CALLS = 2;

    private static final Duration ENOUGH = Duration.ofSeconds(20);

    public final List<String> violations = new ArrayList<>();
    private final Map<String, SimulatedNode> machines = new LinkedHashMap<>();
    final Random random;
    private boolean isCalm;
    private boolean bootstrapForbidden;
    private boolean outageAccepted;
    private Timeouts timeouts = new Timeouts(ENOUGH, ENOUGH, ENOUGH, ENOUGH, Duration.ZERO, false);
    private String leader = "node1";
    private int callsLed;
    private int callsLeft = Integer.MAX_VALUE;
    private int spareMin = Integer.MIN_VALUE;

    public SimulatedCluster(long seed, int voters, int nonvoters) {
        this.random = new Random(seed);
        for (int i = 1; i <= voters + nonvoters; i++) {
            node("node" + i).founded(i <= voters);
        }
    }

    /** One whose leaders stay, and whose nodes never fall behind. */
    public static SimulatedCluster calm(long seed, int voters) {
        SimulatedCluster cluster = new SimulatedCluster(seed, voters, 0);
        cluster.isCalm = true;
        return cluster;
    }

    /** The process ends: nothing in it runs any more, not even a handler. */
    public static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    public SimulatedCluster acceptOutage(boolean accepted) {
        outageAccepted = accepted;
        return this;
    }

    /** From here on it shall never tolerate fewer failures than now. */
    public void keepTolerance() {
        spareMin = spare();
    }

    /** Reports a violation whenever a host could bootstrap an empty cluster. */
    public void forbidBootstrap() {
        bootstrapForbidden = true;
    }

    public void killAtCall(int call) {
        callsLeft = call;
    }

    public void letLive() {
        callsLeft = Integer.MAX_VALUE;
    }

    /** One call of the process: the world goes on, and its effect may be its last. */
    public void call(Runnable effect) {
        live();
        callsLeft--;
        if (callsLeft == 0 && random.nextBoolean()) {
            throw new Killed();
        }
        effect.run();
        if (bootstrapForbidden && nodes().stream().anyMatch(SimulatedNode::couldBootstrap)) {
            violations.add("a host could bootstrap an empty cluster");
        }
        if (spare() < spareMin) {
            violations.add("only " + spare() + " may fail, " + spareMin + " at first");
            spareMin = spare();
        }
        if (callsLeft == 0) {
            throw new Killed();
        }
    }

    boolean ask(BooleanSupplier question) {
        boolean[] response = new boolean[1];
        call(() -> response[0] = question.getAsBoolean());
        return response[0];
    }

    private void live() {
        nodes().forEach(node -> node.live(isCalm));
        if (!leader.isEmpty()) {
            node(leader).catchUp(); // the others are behind, not the one that they follow
        }
        callsLed++;
        String before = leader;
        boolean lost = leader.isEmpty() || !canLead(node(leader)) || votersUp() < majority();
        if (lost || !isCalm && random.nextInt(60) == 0) {
            List<SimulatedNode> able =
                    members().stream().filter(SimulatedCluster::canLead).toList();
            List<SimulatedNode> willing =
                    able.stream().filter(node -> !node.draining).toList();
            List<SimulatedNode> next = willing.isEmpty() ? able : willing;
            leader = next.isEmpty() || votersUp() < majority() || lost && !isCalm && random.nextInt(3) > 0
                    ? ""
                    : next.get(random.nextInt(next.size())).id();
        }
        callsLed = leader.equals(before) ? callsLed : 0;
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

    /** What must never happen to a cluster: a node is stopped that it needs, or that leads. */
    void stopping(SimulatedNode node) {
        long others = members().stream()
                .filter(each -> each != node && each.isVoter() && each.isUp() && each.callsBehind <= JUST_NOW_CALLS)
                .count();
        if (node.isVoter() && !outageAccepted && others < majority()) {
            violations.add(node.id() + " is stopped, and only " + others + " voters are left");
        }
        if (!isCalm && leader.equals(node.id()) && voters() > 1 && callsLed > JUST_NOW_CALLS) {
            violations.add(node.id() + " is stopped while it leads");
        }
        if (!isCalm && !node.draining) {
            violations.add(node.id() + " is stopped, and was not drained");
        }
    }

    @Override
    public Timeouts timeouts() {
        return timeouts;
    }

    public SimulatedCluster withPatience(Timeouts other) {
        timeouts = other;
        return this;
    }

    /** Also of one that is no member yet. */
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
                List.of()));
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

    /** Repeated, it changes nothing; another life under a known name is refused. */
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
