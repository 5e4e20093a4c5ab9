package io.raftkv.ctl.base.host;

import java.util.Locale;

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
