package io.raftkv.ctl.base.host;

import java.util.Optional;

/**
 * What is known of a service without asking the agent.
 *
 * @param pid of its main process while it has one
 * @param detail in the words of whoever looks after it, e.g. {@code inactive (dead)}
 */
public record ServiceStatus(ServiceState state, Optional<Long> pid, String detail) {

    public boolean isDown() {
        return state == ServiceState.STOPPED || state == ServiceState.FAILED;
    }

    /** Whether its last start failed, and systemd waits before it tries the next one. */
    public boolean isAwaitingRestart() {
        return state == ServiceState.STARTING && pid.isEmpty();
    }
}
