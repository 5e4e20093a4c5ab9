package io.raftkv.api.cluster;

import java.time.Duration;
import java.util.Map;

/** The names and values of the {@link ClusterRecord}s that define the {@link Placement}. */
public final class PlacementRecords {
    /** Agents that can swap voters announce this format. A cluster counts as writing it only while a swap is unfinished. */
    public static final String FORMAT = "placement";

    public static final int FORMAT_VERSION = 3;

    public static final String PREFIX = "placement/";
    /** Followed by a node ID. The value is a {@link Zone}. */
    public static final String ZONE = PREFIX + "zone/";
    /** Followed by a node ID. The value is empty. It applies to a nonvoter, and makes an automatic join add one. */
    public static final String SPARE = PREFIX + "spare/";
    /** The value is a {@link SwapAfter}. */
    public static final String SWAP_AFTER = PREFIX + "swap-after";
    /** The value is the latest {@link VoterSwap}. */
    public static final String SWAP = PREFIX + "swap";
    /** The value is a {@link Zone} without an address. */
    public static final String LEADER_ZONE = PREFIX + "leader-zone";
    /** The value is a {@link ManualTransfer}. */
    public static final String MANUAL_TRANSFER = PREFIX + "manual-transfer";
    /** The value is a {@link FailureCounts}. */
    public static final String FAILURES = PREFIX + "failures";

    public static final Duration SWAP_AFTER_DEFAULT = Duration.ofMinutes(5);
    public static final Duration SWAP_AFTER_MIN = Duration.ofSeconds(1);

    private PlacementRecords() {}

    /**
     * @param address the Raft address to which the zone applies, because a restore may give the node's ID to another host;
     *     {@code null} for any address
     */
    public record Zone(String zone, String address) {}

    public record SwapAfter(long ms) {}

    /** @param term the term whose leader an operator has chosen */
    public record ManualTransfer(long term) {}

    /** @param members the recent failures of each member that has any, by node ID */
    public record FailureCounts(Map<String, Failures> members) {}

    /** @param ongoing whether the latest failure still lasts, so that another leader does not count it again */
    public record Failures(int count, boolean ongoing) {}
}
