package io.raftkv.node.fencing;

import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.NodeIdentity;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Lists the peers to contact, including members whose records are in the log but not yet applied. Without a leader
 * those records are never applied, and such a member may be the only one that knows that this node must be fenced.
 *
 * @param applied the peers' base URLs according to the applied state
 */
public record FencingPeerUrlSupplier(
        NodeIdentity self, Supplier<Set<String>> applied, MatchIndexCache logged, Supplier<StateHeader> state) {
    /** Returns the peers' base URLs. */
    public Set<String> urls() {
        Set<String> urls = new LinkedHashSet<>(applied.get());
        urls.addAll(logged.unappliedUrls(state.get().applied().index()));
        urls.remove(self.http());
        return urls;
    }
}
