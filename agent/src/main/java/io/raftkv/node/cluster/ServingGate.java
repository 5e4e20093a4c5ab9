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
 * Whether this node may serve, and why not. Reasons are independent of each other: leaving one does not open the gate
 * while another stands. Safe for any thread; reading it costs one volatile read.
 */
public final class ServingGate {

    private volatile Map<NotServingReason, HealthProblem> closed = Map.of();

    /** Closes the gate; a later problem for the same reason replaces the earlier. */
    public synchronized void close(NotServingReason reason, HealthProblem problem) {
        Map<NotServingReason, HealthProblem> next = new EnumMap<>(NotServingReason.class);
        next.putAll(closed);
        next.put(reason, problem);
        closed = next;
    }

    /** Takes one reason away; the gate is open when none is left. */
    public synchronized void open(NotServingReason reason) {
        Map<NotServingReason, HealthProblem> next = new EnumMap<>(NotServingReason.class);
        next.putAll(closed);
        next.remove(reason);
        closed = next.isEmpty() ? Map.of() : next;
    }

    public boolean isClosed(NotServingReason reason) {
        return closed.containsKey(reason);
    }

    /** Whether the node has left its group, and neither votes nor replicates until it is started again, if then. */
    public boolean isFenced() {
        return closed.keySet().stream().anyMatch(NotServingReason::fences);
    }

    /** What a client must be answered with, empty while the node serves. */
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

    /** As {@link #rejection}, but a node that is only starting or draining is not refused. */
    public Optional<ApiException> faultRejection() {
        return firstRejection(NotServingReason::fault);
    }

    /** As {@link #faultRejection}, but a suspended node may remove: the member that suspends it, above all. */
    public Optional<ApiException> removalRejection() {
        return firstRejection(NotServingReason::fences);
    }

    private Optional<ApiException> firstRejection(Predicate<NotServingReason> filter) {
        return closed.entrySet().stream()
                .filter(entry -> filter.test(entry.getKey()))
                .findFirst()
                .map(entry ->
                        new ApiException(entry.getKey().code(), entry.getValue().text()));
    }

    /** Why it is closed, or only what somebody has to act on. */
    public List<HealthProblem> problems(boolean faultsOnly) {
        List<HealthProblem> problems = new ArrayList<>();
        closed.forEach((reason, problem) -> {
            if (reason.fault() || !faultsOnly) {
                problems.add(problem);
            }
        });
        return problems;
    }
}
