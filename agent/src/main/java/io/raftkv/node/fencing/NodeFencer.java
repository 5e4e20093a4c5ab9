package io.raftkv.node.fencing;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.FenceStore;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.raft.RaftEngine;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this node on the first evidence that it is no longer a valid member, and persists that evidence. A fenced node
 * closes its serving gate and stops its engine. A suspended node only closes its gate, so that it can still commit the
 * removal of a faulty member. {@link FenceEvaluator} decides when evidence is confirmed or refuted. Thread-safe.
 */
public final class NodeFencer {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFencer.class);
    private static final int FOREIGN_NODES_MAX = 100;

    private final NodeIdentity self;
    private final ServingGate gate;
    private final FenceEvaluator evaluator;
    private final FenceProblems problems;
    private final FenceStore store;
    private final Consumer<Throwable> fatal;
    private final Executor stopExecutor;
    private final Set<String> foreignNodes = new HashSet<>();

    private volatile List<FenceEvidence> evidence = List.of();
    private Optional<RaftEngine> engine = Optional.empty();
    private boolean startupDecided;

    /** Whether this process can no longer participate in Raft, because its engine was stopped or never started. */
    private boolean engineStopped;

    /** Whether a local fault has stopped the engine. No peer can refute such a fault. */
    private boolean faulty;

    /**
     * @param fatal exits the process after a disk error or a {@link FenceLiftedException}
     * @param stopExecutor stops the engine in the background, so that hello responses are not blocked
     */
    public NodeFencer(
            NodeIdentity self,
            LocalMembership local,
            ServingGate gate,
            FenceStore store,
            Consumer<Throwable> fatal,
            Executor stopExecutor) {
        this.self = self;
        this.gate = gate;
        this.evaluator = new FenceEvaluator(self, local);
        this.problems = new FenceProblems(self);
        this.store = store;
        this.fatal = fatal;
        this.stopExecutor = stopExecutor;
    }

    /** Restores the evidence that an earlier process persisted. Must be called before any peer is contacted. */
    public synchronized void restore(List<FenceEvidence> persisted) {
        evidence = persisted;
        problems.of(persisted).forEach(this::closeGate);
    }

    /** Returns a client whose responses this fencer evaluates. Unsolicited hellos prove nothing, and are not evaluated. */
    public HelloClient evaluating(HelloClient client) {
        return (url, hello) -> {
            List<FenceEvidence> atRequest = evidence;
            return client.hello(url, atRequest.isEmpty() ? hello : hello.requestingConfirmation())
                    .thenApply(response -> onResponse(atRequest, url, response));
        };
    }

    /** Returns whether the engine may start. If not, a later refutation of the evidence restarts the agent. */
    synchronized boolean admitEngine() {
        startupDecided = true;
        engineStopped = isFenced();
        return !engineStopped;
    }

    /** Sets the engine to stop when the node is fenced. Stops it immediately if the node is already fenced. */
    public synchronized void attachEngine(RaftEngine started) {
        startupDecided = true;
        engine = Optional.of(started);
        if (isFenced()) {
            engineStopped = true;
            stopExecutor.execute(started::close);
        }
    }

    /** Returns whether this node must not participate in Raft. */
    public synchronized boolean isFenced() {
        return engineStopped || hasFence();
    }

    boolean hasEvidence() {
        return !evidence.isEmpty();
    }

    /** Returns the confirmed reason that this data directory must not be used, if there is one. */
    Optional<String> dataDirProblem() {
        return evidence.stream()
                .filter(each -> each.confirmed() && each.fence().preventsStartup())
                .findFirst()
                .map(each -> problems.of(each).message());
    }

    /** Lifts the reports of former members, which would otherwise suspend this node permanently. */
    public synchronized void dropFormerMembers() {
        update(evaluator.withoutFormerMembers(evidence));
    }

    /**
     * Fences a node whose state differs from the majority's, since its responses would be wrong, especially as leader.
     * The fence is not persisted, because a restart rebuilds the state.
     */
    public synchronized void onDivergence(HealthProblem problem) {
        closeGate(NotServingReason.DIVERGED, problem);
        stopParticipating();
    }

    /**
     * Fences a node whose files were deleted, which leaves nowhere to persist the fence. A leader prompts its successor
     * to campaign as the engine stops.
     */
    public synchronized void onDataDirDeleted(HealthProblem problem) {
        closeGate(NotServingReason.DELETED, problem);
        stopParticipating();
    }

    /** Stops this node's participation in the Raft group because of a local fault, without changing the gate. */
    public synchronized void stopParticipating() {
        faulty = true;
        stopEngine();
    }

    private synchronized PeerHello onResponse(List<FenceEvidence> atRequest, String url, PeerHello response) {
        if (response.nodeId() != null && self.clusterId().toString().equals(response.clusterId())) {
            update(evaluator.evaluate(
                    evidence,
                    atRequest,
                    url,
                    response,
                    engine.flatMap(running -> running.status().leader())));
        } else if (foreignNodes.size() < FOREIGN_NODES_MAX && foreignNodes.add(url + response.clusterId())) {
            LOG.warn(
                    "agent belongs to another cluster node_id={} address={} its_cluster={} ours={}",
                    response.nodeId(),
                    response.address(),
                    response.clusterId(),
                    self.clusterId());
        }
        return response;
    }

    /**
     * Stops before the write and resumes after it. The evidence must survive a restart, because each start increments the
     * boot counter, even in a stale directory, until it exceeds the value that members have seen.
     */
    private void update(List<FenceEvidence> next) {
        List<FenceEvidence> before = evidence;
        evidence = List.copyOf(next);
        if (evidence.equals(before)) {
            return;
        }
        Map<NotServingReason, HealthProblem> current = problems.of(evidence);
        current.forEach(this::closeGate);
        if (hasFence() && startupDecided) {
            stopEngine();
        }
        try {
            store.saveEvidence(evidence);
        } catch (IOException e) {
            fatal.accept(e);
            return;
        }
        if (engineStopped && !faulty && !hasFence()) {
            fatal.accept(new FenceLiftedException());
            return;
        }
        for (NotServingReason reason : problems.of(before).keySet()) {
            if (!current.containsKey(reason)) {
                gate.open(reason);
                LOG.info("node no longer {} reason={}", reason.fences() ? "fenced" : "suspended", reason);
            }
        }
    }

    private boolean hasFence() {
        return evidence.stream().anyMatch(each -> each.fence() != null);
    }

    private void closeGate(NotServingReason reason, HealthProblem problem) {
        boolean changed = !gate.problems(true).contains(problem);
        gate.close(reason, problem);
        if (changed && reason.fences()) {
            LOG.error("node fenced reason={} text=\"{}\"", reason, problem.text());
        } else if (changed) {
            LOG.warn("node suspended text=\"{}\"", problem.text());
        }
    }

    private void stopEngine() {
        if (!engineStopped) {
            engineStopped = true;
            engine.ifPresent(running -> stopExecutor.execute(running::close));
        }
    }
}
