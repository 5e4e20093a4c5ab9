package io.raftkv.ctl.feature.lock;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.LockClient;
import io.raftkv.ctl.base.client.NodeFailure;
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
 * Gets an answer from whichever node gives one first. When a node is silent for a moment, the next one is asked as well: so one
 * that hangs costs that moment, and one that is only slow is not cut off. Only for calls that do no harm if they arrive twice.
 */
final class HedgedLockClient {
    /** Bounds the requests that are under way at one time, too. */
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(10);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(100);

    private final List<LockClient> nodes;
    private final Duration headStart;
    private final Executor threads = Executors.newCachedThreadPool(DaemonThreads.named("request"));
    private volatile int preferred;

    /** @param headStart for how long a node is the only one that is asked */
    HedgedLockClient(AgentClient client, Duration headStart) {
        this.nodes = client.endpoints().stream()
                .map(endpoint -> new LockClient(client, endpoint, ATTEMPT_MAX))
                .toList();
        this.headStart = headStart;
    }

    /** The one that answered last. */
    LockClient preferred() {
        return nodes.get(preferred);
    }

    /** @throws CtlException after {@code limit}; at once if a node refuses for good, or none is there that knows the call */
    <T> T ask(Function<LockClient, T> call, Duration limit) throws InterruptedException {
        Deadline deadline = Deadline.in(limit);
        BlockingQueue<Attempt<T>> ended = new LinkedBlockingQueue<>();
        Set<Integer> hopeless = new HashSet<>();
        CtlException best = null;
        int first = preferred;
        for (int asked = 1; !deadline.isOver(); asked++) {
            int node = (first + asked - 1) % nodes.size();
            threads.execute(() -> ended.add(attempt(node, call)));
            Duration patience = Collections.min(List.of(headStart, deadline.left()));
            Attempt<T> attempt = ended.poll(patience.toNanos(), TimeUnit.NANOSECONDS);
            for (; attempt != null; attempt = ended.poll()) {
                if (attempt.problem() == null) {
                    preferred = attempt.node();
                    return attempt.answer();
                }
                NodeFailure obstacle = NodeFailure.ofRepeatable(attempt.problem());
                if (obstacle == NodeFailure.FINAL) {
                    preferred = (attempt.node() + 1) % nodes.size(); // for who tries again all the same
                    throw attempt.problem();
                }
                if (obstacle != NodeFailure.PASSING) {
                    hopeless.add(attempt.node());
                }
                best = best == null || obstacle.compareTo(NodeFailure.ofRepeatable(best)) >= 0
                        ? attempt.problem()
                        : best;
            }
            if (hopeless.size() == nodes.size()) {
                break;
            }
            if (asked % nodes.size() == 0) {
                deadline.pause(BETWEEN_ROUNDS);
            }
        }
        throw best == null
                ? new CtlException(ExitCode.TIMEOUT, "no agent responded in time", "raftkvctl status")
                : best;
    }

    private <T> Attempt<T> attempt(int node, Function<LockClient, T> call) {
        try {
            return new Attempt<>(node, call.apply(nodes.get(node)), null);
        } catch (CtlException problem) {
            return new Attempt<>(node, null, problem);
        }
    }

    /** @param problem {@code null} if there is an answer */
    private record Attempt<T>(int node, T answer, CtlException problem) {}
}
