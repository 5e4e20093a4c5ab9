package io.raftkv.ctl.hosts;

import io.raftkv.check.Check;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The process of one node, whoever looks after it: systemd on some host, or a playground. Each change can be repeated:
 * to start what runs and to stop what is down does nothing.
 */
public interface Service {
    Path PACKAGED_SETTINGS = Path.of("/etc/raftkv");

    /** Starts it and returns when the agent answers. */
    void start(Duration timeout);

    /** Stops it gracefully and returns when no process of it runs any more. */
    void stop(Duration timeout);

    ServiceStatus status();

    /** Whether its machine starts it when it boots. That of a playground starts nothing. */
    default boolean startsAtBoot() {
        return false;
    }

    /** @param starts whether its machine shall start it when it boots; what runs now stays as it is */
    default void startAtBoot(boolean starts) {}

    /** Where its {@code config.yaml}, {@code raftkv.env} and {@code tls/} are. */
    default Path settingsDirectory() {
        return PACKAGED_SETTINGS;
    }

    /** The program that it starts. */
    Software software();

    /** The files of its machine. */
    NodeFiles files();

    /** @param lines hears each line, redacted, oldest first */
    void log(LogQuery query, Consumer<String> lines);

    /**
     * What is known of a service without asking the agent.
     *
     * @param pid of its main process while it has one
     * @param detail in the words of whoever looks after it, e.g. {@code inactive (dead)}
     */
    public record ServiceStatus(State state, Optional<Long> pid, String detail) {
        public enum State {
            RUNNING,
            STARTING,
            STOPPING,
            PAUSED,
            STOPPED,
            FAILED;

            public String word() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        public boolean isDown() {
            return state == State.STOPPED || state == State.FAILED;
        }

        /** Whether its last start failed, and systemd waits before it tries the next one. */
        public boolean isBetweenStarts() {
            return state == State.STARTING && pid.isEmpty();
        }
    }

    /**
     * Which lines of a service's log.
     *
     * @param since only those not older than this, by the host's clock
     * @param until only those older than this
     * @param linesMax the newest of them
     * @param follow go on with new ones, until the process is stopped
     */
    public record LogQuery(Optional<Duration> since, Optional<Duration> until, int linesMax, boolean follow) {
        /** As a number of lines: no limit. */
        public static final int ALL = 1_000_000;

        public LogQuery {
            Check.argument(linesMax >= 0, "lines are negative: %s", linesMax);
        }

        public LogQuery(Optional<Duration> since, int linesMax, boolean follow) {
            this(since, Optional.empty(), linesMax, follow);
        }

        public static LogQuery last(int lines) {
            return new LogQuery(Optional.empty(), lines, false);
        }
    }
}
