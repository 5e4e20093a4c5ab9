package io.raftkv.config;

import java.util.List;
import java.util.Optional;

/**
 * The value of {@code raft.initial_members}.
 *
 * @param urls the members' base URLs in the configured order; empty if the key is not set
 * @param self this node's entry; empty for a node that was added later
 */
public record InitialMembers(List<String> urls, Optional<String> self) {
    public static final InitialMembers NONE = new InitialMembers(List.of(), Optional.empty());

    public InitialMembers {
        urls = List.copyOf(urls);
    }

    public boolean isSet() {
        return !urls.isEmpty();
    }
}
