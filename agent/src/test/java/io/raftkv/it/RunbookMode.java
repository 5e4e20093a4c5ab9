package io.raftkv.it;

import java.util.List;

/** The agent configuration against which a runbook code block is tested. */
enum RunbookMode {
    /** Three voters. */
    CLUSTER("cluster"),
    /** {@code raft.enabled: false}. */
    SINGLE("single", "open"),
    /** {@code raft.enabled: false} and {@code auth.enabled: true}. */
    PROTECTED("single", "protected");

    private final List<String> keys;

    RunbookMode(String... keys) {
        this.keys = List.of(keys);
    }

    /** Returns the YAML keys, besides {@code answer}, that hold a block's expected results in this mode. */
    List<String> keys() {
        return keys;
    }
}
