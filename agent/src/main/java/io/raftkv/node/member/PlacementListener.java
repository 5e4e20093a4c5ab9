package io.raftkv.node.member;

import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.VoterSwap;

/** Receives the outcomes of the leader's placement decisions. */
public interface PlacementListener {
    default void voterSwapped(VoterSwap swap) {}

    default void swapCanceled(PlacementStep step) {}

    /** Called after this node has transferred leadership to a member in the preferred zone. */
    default void leadershipReturned(String member, String zone) {}
}
