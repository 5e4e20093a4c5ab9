package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * Reads what an operation changes from its kind and parameters ({@code agent/docs/formats/operation.md}). The shared
 * record of an operation that was completed or rolled back has no parameters, and so names no member.
 */
public record OperationScope(JournalRecord.Begun begun) {
    private static final Set<String> WHOLE_CLUSTER_KINDS = Set.of("restore", "recover", "rebuild", "cluster");

    public static OperationScope of(KnownOperation known) {
        return new OperationScope(known.operation().begun());
    }

    boolean changesMembers() {
        return begun.kind().equals("membership");
    }

    /** Returns false for a restore into a local directory. */
    boolean changesCluster() {
        return !begun.kind().equals("restore")
                || !begun.parameters().has("places")
                || begun.parameters().hasNonNull("cluster");
    }

    /** Returns whether the operation replaces or discards the node's data. */
    public boolean replacesDataOf(String node) {
        if (changesMembers()) {
            return lists("arrivals", "/place/id", node) || lists("departures", "/id", node);
        }
        return WHOLE_CLUSTER_KINDS.contains(begun.kind()) && changesCluster();
    }

    /** Returns whether the operation removes the node only to add it again. */
    public boolean rebuilds(String node) {
        return changesMembers()
                && lists("arrivals", "/place/id", node)
                && begun.parameters().at("/arrivals/0/comes_back").asBoolean();
    }

    private boolean lists(String nodes, String idPointer, String node) {
        return StreamSupport.stream(begun.parameters().path(nodes).spliterator(), false)
                .anyMatch(each -> each.at(idPointer).asText().equals(node));
    }
}
