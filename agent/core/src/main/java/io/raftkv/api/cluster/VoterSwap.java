package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonFormat;

/**
 * An exchange of roles between a voter and a spare. The components name the roles before the swap.
 *
 * @param finishedMs the time on the leader's clock, or {@code null} while the swap is unfinished
 * @param returned whether the former voter has responded to a leader since the swap finished
 * @param cause missing in a record that version 1.5 stored, which swapped only failed voters
 */
public record VoterSwap(
        String voter,
        String spare,
        Long finishedMs,
        boolean returned,

        @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
        SwapCause cause) {
    public VoterSwap {
        cause = cause == null ? SwapCause.FAILURE : cause;
    }
}
