package io.raftkv.ctl.output;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Ctrl-C for work in steps: the first asks to stop when the running step is over, the second ends the process at once,
 * as it would anyway. The same for the end of the terminal and for {@code kill}. Close it when the work is over.
 */
public final class StopRequest implements AutoCloseable, BooleanSupplier {
    private final Output output;
    private final Map<Signal, SignalHandler> before = new LinkedHashMap<>();
    private volatile boolean requested;

    public StopRequest(Output output) {
        this.output = output;
        for (String name : new String[] {"INT", "TERM", "HUP"}) {
            try {
                Signal signal = new Signal(name);
                before.put(signal, Signal.handle(signal, this::request));
            } catch (IllegalArgumentException e) {
                continue; // kept by the virtual machine, which was told so with -Xrs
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
        output.say("stopping after this step; press Ctrl-C again to stop immediately");
    }

    private void restore() {
        before.forEach(Signal::handle);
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

    /**
     * What to say if Ctrl-C ends the process while a step runs: the current state, and how to continue. The process
     * ends with 130 by itself. Close this when the step is over.
     */
    public static final class Interruption implements AutoCloseable {
        private final Thread hook;

        private Interruption(Thread hook) {
            this.hook = hook;
        }

        /** @param words asked for at the moment of the interruption, from another thread */
        public static Interruption tell(Output output, Supplier<String> words) {
            return run(() -> {
                output.console().err().print("\n");
                output.say(words.get());
            });
        }

        /** @param cleanUp must be short and must not fail */
        public static Interruption run(Runnable cleanUp) {
            Thread hook = new Thread(cleanUp, "interruption");
            Runtime.getRuntime().addShutdownHook(hook);
            return new Interruption(hook);
        }

        @Override
        public void close() {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // the process is ending already, and the hook is running
            }
        }
    }
}
