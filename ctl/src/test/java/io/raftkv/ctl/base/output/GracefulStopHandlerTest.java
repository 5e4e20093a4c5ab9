package io.raftkv.ctl.base.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Tests that the first signal requests a stop after the current step, and that the second one exits. A counter replaces
 * the JVM's own handlers, which would end the test run.
 */
final class GracefulStopHandlerTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final AtomicInteger exits = new AtomicInteger();
    private final String[] names = {"INT", "TERM", "HUP"};
    private final SignalHandler[] before = new SignalHandler[names.length];
    private Output output;

    @BeforeEach
    void replaceSignalHandlers() {
        for (int i = 0; i < names.length; i++) {
            before[i] = Signal.handle(new Signal(names[i]), signal -> exits.incrementAndGet());
        }
        PrintStream stream = new PrintStream(err, true, StandardCharsets.UTF_8);
        output = new Output(
                new Console(new ByteArrayInputStream(new byte[0]), stream, stream, true, true, true),
                OutputFormat.TABLE,
                Verbosity.NORMAL,
                false);
    }

    @AfterEach
    void restoreSignalHandlers() {
        for (int i = 0; i < names.length; i++) {
            Signal.handle(new Signal(names[i]), before[i]);
        }
    }

    private String output() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /** The signals are simulated, because a JVM cannot handle SIGINT in a background job or SIGHUP under nohup. */
    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM", "HUP"})
    void shouldRequestStopOnFirstSignalAndExitOnSecond(String name) {
        Signal signal = new Signal(name);
        Map<Signal, SignalHandler> handlers = new HashMap<>();
        handlers.put(signal, received -> exits.incrementAndGet());
        try (GracefulStopHandler stop = new GracefulStopHandler(output, handlers::put)) {
            assertThat(stop.getAsBoolean()).isFalse();

            handlers.get(signal).handle(signal);
            assertThat(stop.getAsBoolean()).isTrue();
            assertThat(exits).hasValue(0);

            handlers.get(signal).handle(signal);
            assertThat(exits).hasValue(1);
            assertThat(output()).containsOnlyOnce("stopping after this step");
        }
    }

    @Test
    void shouldNotInterceptSignalsAfterClose() {
        GracefulStopHandler stop = new GracefulStopHandler(output);
        stop.close();

        Signal.raise(new Signal("TERM"));

        Await.until(() -> exits.get() == 1);
        assertThat(stop.getAsBoolean()).isFalse();
        assertThat(output()).isEmpty();
    }

    @Test
    void shouldRestorePreviousSignalHandlers() {
        try (GracefulStopHandler outer = new GracefulStopHandler(output)) {
            try (GracefulStopHandler inner = new GracefulStopHandler(output)) {
                assertThat(inner.getAsBoolean()).isFalse();
            }
            Signal.raise(new Signal("TERM"));
            Await.until(outer);
        }
    }
}
