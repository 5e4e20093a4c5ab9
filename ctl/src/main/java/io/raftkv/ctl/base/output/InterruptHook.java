package io.raftkv.ctl.base.output;

import java.util.function.Supplier;

/**
 * A shutdown hook that cleans up, or reports the current state and how to continue, if Ctrl-C terminates the process
 * during a step. The JVM then exits with code 130. Close the hook when the step is done.
 */
public final class InterruptHook implements AutoCloseable {
    private final Thread hook;

    private InterruptHook(Thread hook) {
        this.hook = hook;
    }

    /** @param message supplies the message; called on another thread at the time of the interrupt */
    public static InterruptHook withMessage(Output output, Supplier<String> message) {
        return run(() -> {
            output.console().err().print("\n");
            output.info(message.get());
        });
    }

    /** @param cleanUp must be short and must not fail */
    public static InterruptHook run(Runnable cleanUp) {
        Thread hook = new Thread(cleanUp, "interruption");
        Runtime.getRuntime().addShutdownHook(hook);
        return new InterruptHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, and the hook is running.
        }
    }
}
