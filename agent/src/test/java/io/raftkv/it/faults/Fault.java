package io.raftkv.it.faults;

/** The process, disk and network faults that can be injected into a cluster. */
enum Fault {
    KILL_ONE,
    KILL_LEADER,
    KILL_ALL,
    TERMINATE_ONE,
    PAUSE_ONE,
    PAUSE_LEADER,
    /** The leader's fsyncs hang until another node leads. */
    STALL_LEADER_DISK,
    /** All fsyncs hang for a while. */
    STALL_ALL_DISKS,
    /** The network is partitioned into a majority and a minority. */
    HALVES,
    /**
     * Isolates a leader that has a longer election timeout, so the other nodes elect a successor before it steps down.
     */
    ISOLATE_LEADER,
    /** The leader is isolated, and killed before it learns of its successor. */
    KILL_ISOLATED_LEADER,
    /** The network is partitioned into two halves, and one node can reach both. */
    BRIDGE,
    /** Every node is isolated from all other nodes. */
    ALL_APART,
    /** One node can send packets to the other nodes, but receives none. */
    DEAF,
    /** One node receives packets from the other nodes, but cannot send any. */
    MUTE,
    /** Between 10% and 40% of the packets between nodes are dropped. */
    LOSS,
    /** An operator removes a member, wipes it and lets it join again. */
    REPLACE_MEMBER;

    /** Returns whether recovering from this fault restarts any agent. */
    boolean endsProcesses() {
        return switch (this) {
            case KILL_ONE, KILL_LEADER, KILL_ALL, KILL_ISOLATED_LEADER, TERMINATE_ONE, REPLACE_MEMBER -> true;
            default -> false;
        };
    }
}
