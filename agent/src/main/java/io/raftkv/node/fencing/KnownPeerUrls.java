package io.raftkv.node.fencing;

import io.raftkv.command.StateHeader;
import io.raftkv.node.cluster.NodeIdentity;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Adds to those whom a node asks the members whose records wait in its log to be applied. Without a leader they wait for ever,
 * and such a member may be the only one who knows that this node must stay out.
 *
 * @param applied base URLs of the others, as far as the state knows them
 */
public record KnownPeerUrls(
        NodeIdentity self, Supplier<Set<String>> applied, MatchIndexStore logged, Supplier<StateHeader> state) {
    /** Base URLs. */
    public Set<String> urls() {
        Set<String> urls = new LinkedHashSet<>(applied.get());
        urls.addAll(logged.unappliedUrls(state.get().applied().index()));
        urls.remove(self.http());
        return urls;
    }
}
