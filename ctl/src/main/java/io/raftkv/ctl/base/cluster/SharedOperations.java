package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.Operation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The operation records and the unexpired leases that were read from the cluster or from hosts. */
public record SharedOperations(List<Operation> operations, List<OperationClaim> claims) {
    public static final SharedOperations NONE = new SharedOperations(List.of(), List.of());

    /** Merges the copies of each operation. The parameters in this object take precedence. */
    public SharedOperations mergedWith(SharedOperations other) {
        Map<String, Operation> merged = new LinkedHashMap<>();
        Stream.concat(operations.stream(), other.operations.stream())
                .forEach(operation -> merged.merge(
                        operation.id(),
                        operation,
                        (first, second) -> first.isSameAs(second) ? first.mergedWith(second) : first));
        return new SharedOperations(
                List.copyOf(merged.values()),
                Stream.concat(claims.stream(), other.claims.stream()).toList());
    }

    /**
     * Omits the unfinished operations if the member that reported them has only its snapshot. An agent takes a snapshot
     * when it stops, so after any rolling restart, each snapshot shows that restart as unfinished.
     */
    public SharedOperations asReportedBy(NodeStatus member, ClusterStatus status) {
        return status.hasOnlyItsSnapshot(member)
                ? new SharedOperations(
                        operations.stream()
                                .filter(each -> each.ended().isPresent())
                                .toList(),
                        claims)
                : this;
    }

    public Optional<Operation> copyOf(Operation operation) {
        return operations.stream().filter(operation::isSameAs).findFirst();
    }

    /** @param journaled whether this user has the journal, whose lock then tells more than this user's own lease */
    public boolean isClaimed(String id, boolean journaled) {
        return claims.stream().anyMatch(claim -> claim.operation().equals(id) && !(journaled && claim.own()));
    }
}
