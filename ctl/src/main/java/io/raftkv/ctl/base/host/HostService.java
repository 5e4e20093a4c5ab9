package io.raftkv.ctl.base.host;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The process of one node, whoever looks after it: systemd on some host, or a playground. Each change can be repeated:
 * to start what runs and to stop what is down does nothing.
 */
public interface HostService {
    Path DEFAULT_CONFIG_DIRECTORY = Path.of("/etc/raftkv");

    /** Starts it and returns when the agent answers. */
    void start(Duration timeout);

    /** Stops it gracefully and returns when no process of it runs any more. */
    void stop(Duration timeout);

    ServiceStatus status();

    /** Whether its machine starts it when it boots. That of a playground starts nothing. */
    default boolean startsAtBoot() {
        return false;
    }

    /** @param enabled whether its machine shall start it when it boots; what runs now stays as it is */
    default void setStartsAtBoot(boolean enabled) {}

    /** Where its {@code config.yaml}, {@code raftkv.env} and {@code tls/} are. */
    default Path configDirectory() {
        return DEFAULT_CONFIG_DIRECTORY;
    }

    /** The program that it starts. */
    AgentInstallation software();

    /** The files of its machine. */
    NodeFiles files();

    /** @param lines hears each line, redacted, oldest first */
    void log(LogQuery query, Consumer<String> lines);
}
