package io.raftkv.ctl.base.host;

import java.util.Optional;

/**
 * A service's status according to its service manager.
 *
 * @param pid the main process's PID, if there is one
 * @param detail the service manager's description, such as {@code inactive (dead)}
 */
public record ServiceStatus(ServiceState state, Optional<Long> pid, String detail) {

    public boolean isDown() {
        return state == ServiceState.STOPPED || state == ServiceState.FAILED;
    }

    /** Returns whether the last start failed and systemd is waiting to retry. */
    public boolean isAwaitingRestart() {
        return state == ServiceState.STARTING && pid.isEmpty();
    }
}
