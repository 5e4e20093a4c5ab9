package io.raftkv.main;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd about the state of this service if it runs under {@code Type=notify}; otherwise does nothing.
 *
 * <p>The JDK has no Unix datagram sockets, so each message is sent by a short-lived child. Before version 246, systemd
 * drops a message if the child has ended before systemd looks up its service. A node whose readiness was lost would
 * serve until its start times out, and then be killed. So readiness is said several times, which does no harm. More time for a start is asked for again by itself ({@link AgentProcess.StartupTimeoutExtender}).
 */
final class SystemdNotifier {
    /** The pauses before readiness is said again: two minutes together, well within the unit's time for a start. */
    static final List<Duration> READY_RESEND_DELAYS =
            Stream.of(1, 2, 4, 8, 16, 32, 64).map(Duration::ofSeconds).toList();

    static final String READY = "READY=1";
    private static final String STOPPING = "STOPPING=1";

    private static final Logger log = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final long WAIT_SECONDS = 5;

    private final boolean enabled;
    private final Consumer<String> systemd;
    private final Consumer<Duration> sleep;
    private volatile boolean stopping;

    /** The one that started this process, if any. */
    SystemdNotifier() {
        this(System.getenv("NOTIFY_SOCKET") != null, SystemdNotifier::send, AgentProcess::sleep);
    }

    /** @param systemd takes assignments of sd_notify(3) */
    SystemdNotifier(boolean enabled, Consumer<String> systemd, Consumer<Duration> sleep) {
        this.enabled = enabled;
        this.systemd = systemd;
        this.sleep = sleep;
    }

    /** {@code CacheDirectory=} of the unit; the first, if it names several. */
    static Optional<Path> cacheDirectory() {
        return Optional.ofNullable(System.getenv("CACHE_DIRECTORY"))
                .map(list -> list.replaceFirst(":.*", ""))
                .filter(first -> !first.isEmpty())
                .map(Path::of);
    }

    /** Requests are answered from now on. Returns when that was said for the last time, so it needs its own thread. */
    void notifyReady() {
        notifyState(READY);
        for (Duration pause : READY_RESEND_DELAYS) {
            if (!enabled) {
                return;
            }
            sleep.accept(pause);
            if (stopping) {
                return;
            }
            notifyState(READY);
        }
    }

    /** @param extension time from now before the start counts as failed; never less than was granted before */
    void extendStartTimeout(Duration extension) {
        notifyState("EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(extension));
    }

    void stopping() {
        stopping = true;
        notifyState(STOPPING);
    }

    private void notifyState(String state) {
        if (enabled) {
            systemd.accept(state);
        }
    }

    /** Only later versions of the program have an option for each state. */
    private static void send(String state) {
        try {
            Process process =
                    new ProcessBuilder("systemd-notify", state).inheritIO().start();
            if (!process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                log.warn("cannot notify systemd state={}", state);
            }
        } catch (IOException e) {
            log.warn("cannot notify systemd state={} reason={}", state, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
