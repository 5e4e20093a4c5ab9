package io.raftkv.ctl.base.output;

import java.io.Closeable;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Handles Ctrl-C during multi-step work. The first signal requests a stop after the current step, and the second
 * terminates the process immediately. SIGHUP and SIGTERM are handled the same way. Close the handler when the work is
 * done.
 */
public final class GracefulStopHandler implements Closeable, BooleanSupplier {
    private final Output output;
    private final Map<Signal, SignalHandler> previousHandlers = new LinkedHashMap<>();
    private final BiFunction<Signal, SignalHandler, SignalHandler> installer;
    private volatile boolean requested;

    public GracefulStopHandler(Output output) {
        this(output, Signal::handle);
    }

    /** @param installer installs a signal's handler and returns the previous handler */
    GracefulStopHandler(Output output, BiFunction<Signal, SignalHandler, SignalHandler> installer) {
        this.output = output;
        this.installer = installer;
        for (String name : new String[] {"INT", "TERM", "HUP"}) {
            try {
                Signal signal = new Signal(name);
                previousHandlers.put(signal, installer.apply(signal, this::request));
            } catch (IllegalArgumentException e) {
                continue; // the JVM reserves the signal when run with -Xrs
            }
        }
    }

    private synchronized void request(Signal signal) {
        if (requested) {
            return;
        }
        requested = true;
        restore();
        output.console().err().print("\n");
        output.info("stopping after this step; press Ctrl-C again to stop immediately");
    }

    private void restore() {
        for (Map.Entry<Signal, SignalHandler> previous : previousHandlers.entrySet()) {
            SignalHandler unused = installer.apply(previous.getKey(), previous.getValue());
        }
    }

    @Override
    public boolean getAsBoolean() {
        return requested;
    }

    @Override
    public synchronized void close() {
        if (!requested) {
            restore();
        }
    }
}
