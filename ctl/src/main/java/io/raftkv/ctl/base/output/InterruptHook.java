package io.raftkv.ctl.base.output;

import java.util.function.Supplier;

/**
 * What to say if Ctrl-C ends the process while a step runs: the current state, and how to continue. The process
 * ends with 130 by itself. Close this when the step is over.
 */
public final class InterruptHook implements AutoCloseable {
    private final Thread hook;

    private InterruptHook(Thread hook) {
        this.hook = hook;
    }

    /** @param message asked for at the moment of the interruption, from another thread */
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
            // the process is ending already, and the hook is running
        }
    }
}
