package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.HealthProblem;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tracks whether this node may serve clients and, if not, why. Reasons are independent: the gate opens only when all
 * are cleared. Thread-safe; a check costs one volatile read.
 */
public final class ServingGate {

    public static final HealthProblem STOPPING =
            new HealthProblem(HealthProblem.DRAINING, "this node is stopping: use another one");

    private volatile Map<NotServingReason, HealthProblem> closed = Map.of();
    private volatile boolean stopping;

    /** Closes the gate; a later problem for the same reason replaces the earlier. */
    public synchronized void close(NotServingReason reason, HealthProblem problem) {
        Map<NotServingReason, HealthProblem> next = new EnumMap<>(NotServingReason.class);
        next.putAll(closed);
        next.put(reason, problem);
        closed = next;
    }

    /** Clears one reason. The gate opens when none remains. */
    public synchronized void open(NotServingReason reason) {
        Map<NotServingReason, HealthProblem> next = new EnumMap<>(NotServingReason.class);
        next.putAll(closed);
        next.remove(reason);
        closed = next.isEmpty() ? Map.of() : next;
    }

    /** Makes the node not ready, but leaves the gate open for clients that have not moved yet. */
    public void announceStop() {
        stopping = true;
    }

    public boolean isStopping() {
        return stopping;
    }

    /** Returns whether the node is drained or stopping, and must therefore not lead. */
    public boolean isLeavingService() {
        return stopping || isClosed(NotServingReason.DRAINING);
    }

    public boolean isClosed(NotServingReason reason) {
        return closed.containsKey(reason);
    }

    /** Returns whether the node has stopped voting and replicating, at least until it is restarted. */
    public boolean isFenced() {
        return closed.keySet().stream().anyMatch(NotServingReason::fences);
    }

    /** Returns the error for client requests, or empty while the node is serving. */
    public Optional<ApiException> rejection() {
        Map<NotServingReason, HealthProblem> reasons = closed;
        if (reasons.isEmpty()) {
            return Optional.empty();
        }
        Map.Entry<NotServingReason, HealthProblem> first =
                reasons.entrySet().iterator().next();
        return Optional.of(
                new ApiException(first.getKey().code(), first.getValue().text()));
    }

    /** Returns the same error as {@link #rejection}, except on a node that is only starting or draining. */
    public Optional<ApiException> faultRejection() {
        return firstRejection(NotServingReason::fault);
    }

    /**
     * Returns the same error as {@link #faultRejection}, except on a suspended node, which must be able to remove the
     * member that caused the suspension.
     */
    public Optional<ApiException> fenceRejection() {
        return firstRejection(NotServingReason::fences);
    }

    /** Returns the same error as {@link #rejection}, except on a drained node. Consul clients know only one address. */
    public Optional<ApiException> rejectionIgnoringDrain() {
        return closed.isEmpty() ? Optional.empty() : firstRejection(reason -> reason != NotServingReason.DRAINING);
    }

    private Optional<ApiException> firstRejection(Predicate<NotServingReason> filter) {
        return closed.entrySet().stream()
                .filter(entry -> filter.test(entry.getKey()))
                .findFirst()
                .map(entry ->
                        new ApiException(entry.getKey().code(), entry.getValue().text()));
    }

    /** Returns the problems that keep the node from being ready, optionally only those that need an operator. */
    public List<HealthProblem> problems(boolean faultsOnly) {
        List<HealthProblem> problems = new ArrayList<>();
        closed.forEach((reason, problem) -> {
            if (reason.fault() || !faultsOnly) {
                problems.add(problem);
            }
        });
        if (stopping && !faultsOnly && !problems.contains(STOPPING)) {
            problems.add(STOPPING);
        }
        return problems;
    }
}
