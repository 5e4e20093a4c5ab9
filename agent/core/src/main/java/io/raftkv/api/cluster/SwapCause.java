package io.raftkv.api.cluster;

/** The reason for a {@link VoterSwap}. Only a swap after a failure is canceled if the voter works. */
public enum SwapCause {
    FAILURE,
    SPREAD,
    OPERATOR;

    /** Returns the version of {@link PlacementRecords#FORMAT} that every member needs for such a swap. */
    public int format() {
        return this == FAILURE ? 2 : PlacementRecords.FORMAT_VERSION;
    }
}
