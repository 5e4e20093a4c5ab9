package io.raftkv.ctl.base.host;

import java.util.Locale;

/** The lifecycle state of a node's service. */
public enum ServiceState {
    RUNNING,
    STARTING,
    STOPPING,
    PAUSED,
    STOPPED,
    FAILED;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
