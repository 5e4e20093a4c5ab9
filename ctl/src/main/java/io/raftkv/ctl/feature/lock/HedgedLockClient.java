package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.LockClient;
import io.raftkv.ctl.base.client.NodeFailureKind;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends hedged requests and returns the first response. If a node does not respond within a short delay, the request is
 * also sent to the next node, so a hung node costs only that delay and a slow node is not cut off. Only idempotent
 * calls are allowed.
 */
final class HedgedLockClient {
    /** This timeout also bounds the number of requests in flight. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration ROUND_DELAY = Duration.ofMillis(100);

    private final List<LockClient> nodes;
    private final Duration hedgeDelay;
    private final Executor threads = Executors.newCachedThreadPool(DaemonThreads.factory("request"));
    private volatile int preferred;

    /** @param hedgeDelay the time to wait for one node before also trying the next */
    HedgedLockClient(AgentClient client, Duration hedgeDelay) {
        this.nodes = client.endpoints().stream()
                .map(endpoint -> new LockClient(client, endpoint, ATTEMPT_TIMEOUT))
                .toList();
        this.hedgeDelay = hedgeDelay;
    }

    /** Returns the node that responded most recently. */
    LockClient preferred() {
        return nodes.get(preferred);
    }

    /**
     * @throws CtlException after {@code limit}, or immediately if a node returns a permanent error or no reachable node
     *     supports the call
     */
    <T> T execute(Function<LockClient, T> call, Duration limit) throws InterruptedException {
        Deadline deadline = Deadline.in(limit);
        BlockingQueue<Attempt<T>> completed = new LinkedBlockingQueue<>();
        Set<Integer> failedNodes = new HashSet<>();
        CtlException best = null;
        int first = preferred;
        for (int sent = 1; !deadline.isExpired(); sent++) {
            int node = (first + sent - 1) % nodes.size();
            threads.execute(() -> completed.add(attempt(node, call)));
            Duration pollTimeout = Collections.min(List.of(hedgeDelay, deadline.remaining()));
            Attempt<T> attempt = completed.poll(pollTimeout.toNanos(), TimeUnit.NANOSECONDS);
            for (; attempt != null; attempt = completed.poll()) {
                if (attempt.problem() == null) {
                    preferred = attempt.node();
                    return attempt.response();
                }
                NodeFailureKind nodeFailure = NodeFailureKind.ofIdempotent(attempt.problem());
                if (nodeFailure == NodeFailureKind.FINAL) {
                    preferred = (attempt.node() + 1) % nodes.size(); // in case the caller retries anyway
                    throw attempt.problem();
                }
                if (nodeFailure != NodeFailureKind.PASSING) {
                    failedNodes.add(attempt.node());
                }
                best = best == null || nodeFailure.compareTo(NodeFailureKind.ofIdempotent(best)) >= 0
                        ? attempt.problem()
                        : best;
            }
            if (failedNodes.size() == nodes.size()) {
                break;
            }
            if (sent % nodes.size() == 0) {
                deadline.pause(ROUND_DELAY);
            }
        }
        throw best == null ? CtlException.timeout("no agent responded in time", "raftkvctl status") : best;
    }

    private <T> Attempt<T> attempt(int node, Function<LockClient, T> call) {
        try {
            return new Attempt<>(node, call.apply(nodes.get(node)), null);
        } catch (CtlException problem) {
            return new Attempt<>(node, null, problem);
        }
    }

    /**
     * The outcome of a request to one node.
     *
     * @param problem the failure, or {@code null} on success
     */
    private record Attempt<T>(int node, T response, CtlException problem) {}
}
