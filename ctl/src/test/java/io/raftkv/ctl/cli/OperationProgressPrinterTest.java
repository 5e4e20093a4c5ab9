package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.testing.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class OperationProgressPrinterTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private void withPrinter(boolean terminal, Verbosity verbosity, Consumer<OperationProgressPrinter> events) {
        Console console = new Console(
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                terminal,
                terminal,
                terminal);
        try (OperationProgressPrinter progress =
                new OperationProgressPrinter(new Output(console, OutputFormat.TABLE, verbosity, false))) {
            events.accept(progress);
        }
    }

    private String output() {
        return err.toString(StandardCharsets.UTF_8);
    }

    private static void reportEveryOutcome(OperationProgressPrinter progress) {
        progress.started(1, "stop node2");
        progress.done(1, "stop node2");
        progress.alreadyDone(2, "move data");
        progress.started(3, "start node2");
        progress.failed(3, "start node2");
        progress.started(3, "start node2");
        progress.undone(3, "start node2", UndoResult.UNDONE);
        progress.undone(2, "move data", UndoResult.undone("kept in /var/lib/old"));
        progress.undone(1, "stop node2", UndoResult.impossible("it was down"));
    }

    @Test
    void shouldPrintOnePlainLinePerStepWithoutTerminal() {
        withPrinter(false, Verbosity.NORMAL, OperationProgressPrinterTest::reportEveryOutcome);

        assertThat(output()).isEqualTo("""
                        ✓ stop node2
                        ✓ move data  (already done)
                        ✗ start node2
                        ✓ rolled back: start node2
                        ✓ rolled back: move data  (kept in /var/lib/old)
                        ✗ not rolled back: stop node2  (it was down)
                        """);
        assertThat(out.size()).as("stdout is reserved for the result").isZero();
    }

    @Test
    void shouldBeSilentWhenQuiet() {
        withPrinter(true, Verbosity.QUIET, OperationProgressPrinterTest::reportEveryOutcome);
        assertThat(output()).isEmpty();
    }

    @Test
    void shouldAnimateAndClearProgressLineOnTerminal() {
        withPrinter(true, Verbosity.NORMAL, progress -> {
            progress.started(1, "stop node2").note("waiting for systemd");
            Await.until(() -> output().contains("stop node2  ") && output().contains("waiting for systemd"));
            progress.done(1, "stop node2");
        });

        assertThat(output()).contains("\r").doesNotContain("\033").endsWith("\r✓ stop node2\n");
        String last = output().substring(0, output().lastIndexOf("\r✓"));
        assertThat(last.substring(last.lastIndexOf('\r') + 1))
                .as("the previous progress line")
                .isBlank();
    }

    @Test
    void shouldShowByteProgressAndResetItWhenStepRestarts() {
        withPrinter(true, Verbosity.NORMAL, progress -> {
            ProgressListener listener = progress.started(1, "copy");
            listener.bytes(0, 1000);
            Await.until(() -> {
                listener.bytes(500, 1000);
                return output().contains("50%");
            });
            listener.bytes(100, 1000);
            Await.until(() -> {
                listener.bytes(100, 1000);
                return output().contains("10%");
            });
            progress.done(1, "copy");
            listener.bytes(900, 1000);
            listener.note("too late");
        });

        assertThat(output()).doesNotContain("90%").doesNotContain("too late").endsWith("✓ copy\n");
    }

    /** The check can be slow, because it may read a large data directory on a host. */
    @Test
    void shouldAnimateWhileCheckingStepStatus() {
        withPrinter(true, Verbosity.NORMAL, progress -> {
            progress.checking(1, "stop node2");
            Await.until(() -> output().contains("stop node2  ")
                    && output().contains("checking the step's status and preconditions"));
            progress.alreadyDone(1, "stop node2");
        });

        assertThat(output()).endsWith("\r✓ stop node2  (already done)\n");
    }

    /** Unpacking and hashing take minutes after the last byte, and a static bar would look like a hang. */
    @Test
    void shouldKeepAnimatingAfterLastByte() {
        withPrinter(true, Verbosity.NORMAL, progress -> {
            ProgressListener listener = progress.started(1, "copy");
            listener.bytes(1000, 1000);
            listener.note("hashing every key");
            Await.until(() -> output().contains("copy  ") && output().contains("s  hashing every key"));
        });
    }
}
