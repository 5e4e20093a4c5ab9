package io.raftkv.api.cluster;

/** The kinds of {@link PlacementStep}. The first two begin a swap, and the last four continue it. */
public enum PlacementAction {
    REPLACE_VOTER,
    RESTORE_SPREAD,
    MOVE_LEADER,
    PROMOTE_SPARE,
    TAKE_OUT_VOTER,
    FINISH_SWAP,
    CANCEL_SWAP
}
