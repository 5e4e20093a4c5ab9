package io.raftkv.ctl.feature.playground;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What the operating system says of a node's process. */
enum PlaygroundNodeState {
    RUNNING,
    PAUSED,
    DOWN;

    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
