package io.raftkv.raft;

import java.util.List;

/** The Raft group's committed configuration. Nonvoters receive the log but do not count toward quorum. */
public record Membership(List<PeerAddress> voters, List<PeerAddress> nonvoters) {
    public Membership {
        voters = List.copyOf(voters);
        nonvoters = List.copyOf(nonvoters);
    }
}
