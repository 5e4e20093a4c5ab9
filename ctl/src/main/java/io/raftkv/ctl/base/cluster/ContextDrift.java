package io.raftkv.ctl.base.cluster;

import static io.raftkv.ctl.base.remedy.ActionKind.SYNC_CONTEXT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The differences between a context and its cluster's membership. They do not affect the cluster's health.
 *
 * @param missing the IDs of the members that a nonempty inventory lacks
 * @param moved the inventory entries whose members respond only at another address
 */
public record ContextDrift(List<FormerMember> removed, List<String> missing, List<NodeEntry> moved) {
    public static final ContextDrift NONE = new ContextDrift(List.of(), List.of(), List.of());

    public boolean isRemoved(String id) {
        return removed.stream().anyMatch(former -> former.id().equals(id));
    }

    public boolean hasMoved(String id) {
        return moved.stream().anyMatch(entry -> entry.id().equals(id));
    }

    /** Returns the members whose hosts the inventory does not lead to. */
    public List<String> outdatedMembers() {
        return Stream.concat(missing.stream(), moved.stream().map(NodeEntry::id))
                .toList();
    }

    /** Returns whether a node's status results only from an outdated entry or endpoint. */
    boolean explains(NodeStatus node) {
        return removed.stream().anyMatch(former -> former.node().id().equals(node.id()))
                || moved.stream()
                        .anyMatch(
                                entry -> Endpoint.parse(entry.http()).toString().equals(node.id()));
    }

    /** Omits the nodes that this account has removed. Their entries stay so that it can still stop, wipe or rebuild them. */
    public ContextDrift unknownTo(String account) {
        return new ContextDrift(
                removed.stream()
                        .filter(former -> !former.account().equals(Optional.of(account)))
                        .toList(),
                missing,
                moved);
    }

    /** Describes the differences, or returns empty if there are none. */
    public Optional<String> describe(String context) {
        Set<String> details = new LinkedHashSet<>();
        removed.forEach(former -> details.add(former.describe()));
        missing.forEach(id -> details.add("the member " + id + " is not in the inventory"));
        moved.forEach(entry -> details.add(entry.id() + " is running, but not reachable at " + entry.http()));
        return details.isEmpty()
                ? Optional.empty()
                : Optional.of("context " + context + " is out of date: " + String.join("; ", details));
    }

    public static String remedy(String context) {
        boolean unstored = context.equals(Context.AD_HOC_NAME) || context.equals(Context.LOCAL.name());
        return unstored ? "raftkvctl context sync NAME --host HOST" : command("raftkvctl context sync %s", context);
    }

    public static Remedy sync(String context) {
        return SYNC_CONTEXT.run(remedy(context));
    }
}
