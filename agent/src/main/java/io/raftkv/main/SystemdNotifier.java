package io.raftkv.main;

import com.google.common.util.concurrent.Uninterruptibles;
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
 * Reports this service's state to systemd under {@code Type=notify}, and does nothing otherwise.
 *
 * <p>The JDK has no Unix datagram sockets, so a short-lived child process sends each message. Before version 246,
 * systemd drops a message if the child exits before systemd looks up its service. A node whose readiness message was
 * lost would serve until its start timed out and then be killed, so readiness is sent several times, which is harmless.
 * Timeout extensions are already repeated by {@link AgentProcess.StartupTimeoutExtender}.
 */
final class SystemdNotifier {
    /** The delays between readiness messages. They total two minutes, well within the unit's start timeout. */
    static final List<Duration> READY_RESEND_DELAYS =
            Stream.of(1, 2, 4, 8, 16, 32, 64).map(Duration::ofSeconds).toList();

    static final String READY = "READY=1";
    private static final String STOPPING = "STOPPING=1";

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final long WAIT_SECONDS = 5;

    private final boolean enabled;
    private final Consumer<String> systemd;
    private final Consumer<Duration> sleep;
    private volatile boolean stopping;

    /** Creates a notifier for the systemd instance that started this process, if any. */
    SystemdNotifier() {
        this(System.getenv("NOTIFY_SOCKET") != null, SystemdNotifier::send, Uninterruptibles::sleepUninterruptibly);
    }

    /** @param systemd receives sd_notify(3) assignments */
    SystemdNotifier(boolean enabled, Consumer<String> systemd, Consumer<Duration> sleep) {
        this.enabled = enabled;
        this.systemd = systemd;
        this.sleep = sleep;
    }

    /** Returns the unit's {@code CacheDirectory=}, or the first if there are several. */
    static Optional<Path> cacheDirectory() {
        return Optional.ofNullable(System.getenv("CACHE_DIRECTORY"))
                .map(list -> list.replaceFirst(":.*", ""))
                .filter(first -> !first.isEmpty())
                .map(Path::of);
    }

    /** Reports that the agent is serving requests. Blocks until the last resend, so it needs its own thread. */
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

    /** @param extension the time from now until the start times out; never shortens an earlier timeout */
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

    /** Sends a raw assignment, because only newer versions of systemd-notify have an option for each state. */
    private static void send(String state) {
        try {
            Process process =
                    new ProcessBuilder("systemd-notify", state).inheritIO().start();
            if (!process.waitFor(WAIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                LOG.warn("cannot notify systemd state={}", state);
            }
        } catch (IOException e) {
            LOG.warn("cannot notify systemd state={} reason={}", state, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
