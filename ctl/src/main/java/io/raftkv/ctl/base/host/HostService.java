package io.raftkv.ctl.base.host;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Controls a node's process, whether it is managed by systemd or by a playground. Changes are idempotent: starting a
 * running service or stopping a stopped service has no effect.
 */
public interface HostService {
    Path DEFAULT_CONFIG_DIRECTORY = Path.of("/etc/raftkv");

    /**
     * Starts the service and waits until the agent responds.
     *
     * @throws HostException {@link HostProblem#START_GUARDED} if a start guard is set
     */
    void start(Duration timeout);

    /** Stops the service gracefully and waits until all of its processes have exited. */
    void stop(Duration timeout);

    ServiceStatus status();

    /** Returns whether the service starts at boot. A playground service never does. */
    default boolean startsAtBoot() {
        return false;
    }

    /** Enables or disables starting at boot, without affecting the running process. */
    default void setStartsAtBoot(boolean enabled) {}

    /**
     * Returns whether a start is known to bootstrap a standalone node, as it does after the host was reinstalled: the host
     * has the package's default configuration, and no Raft state in the default data directory. Data on another volume
     * does not count, because that configuration would not use it.
     */
    default boolean isFreshInstallation() {
        return false;
    }

    /** Returns the guard that prevents the service from starting, even if the agent is not installed. */
    default Optional<StartGuard> startGuard() {
        return Optional.empty();
    }

    /** Durably prevents every start, and replaces any earlier guard. A running process is not affected. */
    default void setStartGuard(StartGuard guard) {}

    /** Allows the service to start, whichever operation set the guard. */
    default void liftStartGuard() {}

    /** Returns the directory that contains {@code config.yaml}, {@code raftkv.env} and {@code tls/}. */
    default Path configDirectory() {
        return DEFAULT_CONFIG_DIRECTORY;
    }

    /** Returns the agent installation that the service runs. */
    AgentInstaller software();

    /** Returns the files on the service's host. */
    NodeFileAccess files();

    /** @param lines receives each redacted line, oldest first */
    void log(LogQuery query, Consumer<String> lines);
}
