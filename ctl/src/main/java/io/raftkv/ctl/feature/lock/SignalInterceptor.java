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

/** The signals that would end or stop raftkvctl. They interrupt the wait for the lock; after it they are kept for the command. */
final class SignalInterceptor implements AutoCloseable {
    /** Ctrl-Z. */
    static final String SUSPEND = "TSTP";
    /** The terminal's size has changed. */
    static final String RESIZE = "WINCH";
    /** With the number of a signal, the exit status of a process that it has ended. */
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

    /** One that the caller ignores, as {@code nohup} does, stays ignored. */
    private void handle(String name) {
        try {
            Signal signal = new Signal(name);
            if (!ignored.contains(signal.getNumber())) {
                previousHandlers.put(signal, Signal.handle(signal, this::receive));
            }
        } catch (IllegalArgumentException e) {
            // kept by the virtual machine, which was told so with -Xrs
        }
    }

    private synchronized void receive(Signal signal) {
        if (received.offer(signal) && waitingThread != null) {
            waitingThread.interrupt();
        }
    }

    /** From now on nothing is interrupted. @return the exit status for a signal that has come so far */
    synchronized Optional<Integer> stopInterrupting() {
        waitingThread = null;
        Thread.interrupted();
        return Optional.ofNullable(received.peek()).map(signal -> STATUS_BASE + signal.getNumber());
    }

    /** The terminal does not know the command: Ctrl-Z would stop only the renewals, and a resize would go unnoticed. */
    void handleTerminalSignals() {
        handle(SUSPEND);
        handle(RESIZE);
    }

    /** The name of the next one that has come. */
    Optional<String> next() {
        return Optional.ofNullable(received.poll()).map(Signal::getName);
    }

    @Override
    public void close() {
        previousHandlers.forEach(Signal::handle);
    }
}
