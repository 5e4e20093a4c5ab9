package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.output.Output;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reminds the operator that load balancers do not follow a membership change. */
final class LoadBalancerReminder {
    private LoadBalancerReminder() {}

    /** Prints to standard error, because scripts parse the command's result. */
    static void print(Output output, List<String> addedIds, List<String> removedIds) {
        String changes = describe(addedIds, removedIds);
        if (!changes.isEmpty()) {
            output.info("update any load balancer or client that lists the nodes: " + changes);
        }
    }

    /** Returns text such as {@code add node4, remove node2}. */
    static String describe(List<String> addedIds, List<String> removedIds) {
        return Stream.concat(
                        addedIds.stream().map(id -> "add " + id),
                        removedIds.stream().map(id -> "remove " + id))
                .collect(Collectors.joining(", "));
    }
}
