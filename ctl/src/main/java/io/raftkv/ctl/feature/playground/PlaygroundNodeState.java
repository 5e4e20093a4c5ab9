package io.raftkv.ctl.feature.playground;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The state of a playground node's process, as reported by the operating system. */
enum PlaygroundNodeState {
    RUNNING,
    PAUSED,
    DOWN;

    @JsonValue
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
