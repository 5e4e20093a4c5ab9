package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.cli.CallerState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Intercepts the signals that would terminate or suspend raftkvctl. They interrupt the wait for the lock; afterward,
 * they are queued for the command.
 */
final class SignalInterceptor implements AutoCloseable {
    /** Ctrl-Z. */
    static final String SUSPEND = "TSTP";
    /** The terminal's size has changed. */
    static final String RESIZE = "WINCH";
    /** Added to a signal number to form the exit status of a process that the signal terminated. */
    static final int STATUS_BASE = 128;

    private static final int QUEUE_CAPACITY = 16;

    private final Map<Signal, SignalHandler> previousHandlers = new LinkedHashMap<>();
    private final BlockingQueue<Signal> received = new LinkedBlockingQueue<>(QUEUE_CAPACITY);
    private final List<Integer> ignored = CallerState.ofThisProcess().ignoredSignals();
    private Thread waitingThread = Thread.currentThread();

    SignalInterceptor() {
        List.of("INT", "TERM", "HUP", "USR1", "ALRM").forEach(this::handle);
        if (System.getenv("_JAVA_SR_SIGNUM") != null) { // otherwise the JVM needs SIGUSR2 itself
            handle("USR2");
        }
    }

    /** Installs a handler, unless the parent process ignores the signal, as {@code nohup} does. */
    private void handle(String name) {
        try {
            Signal signal = new Signal(name);
            if (!ignored.contains(signal.getNumber())) {
                previousHandlers.put(signal, Signal.handle(signal, this::receive));
            }
        } catch (IllegalArgumentException e) {
            // The JVM reserves the signal when run with -Xrs.
        }
    }

    private synchronized void receive(Signal signal) {
        if (received.offer(signal) && waitingThread != null) {
            waitingThread.interrupt();
        }
    }

    /**
     * Stops interrupting the waiting thread.
     *
     * @return the exit status for a signal that has already arrived, if any
     */
    synchronized Optional<Integer> stopInterrupting() {
        waitingThread = null;
        Thread.interrupted();
        return Optional.ofNullable(received.peek()).map(signal -> STATUS_BASE + signal.getNumber());
    }

    /**
     * Also intercepts terminal signals. The command is detached from the terminal, so Ctrl-Z would suspend only the
     * renewals and a resize would go unnoticed.
     */
    void handleTerminalSignals() {
        handle(SUSPEND);
        handle(RESIZE);
    }

    /** Removes the next queued signal and returns its name. */
    Optional<String> next() {
        return Optional.ofNullable(received.poll()).map(Signal::getName);
    }

    @Override
    public void close() {
        previousHandlers.forEach(Signal::handle);
    }
}
