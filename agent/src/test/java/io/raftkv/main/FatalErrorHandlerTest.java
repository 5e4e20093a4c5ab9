package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftkv.history.HistoryRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests that a fatal error is recorded before the process exits with code 70, even if several threads fail. */
final class FatalErrorHandlerTest {
    @TempDir
    private Path data;

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CountDownLatch writing = new CountDownLatch(1);
    private final CountDownLatch secondThreadWaiting = new CountDownLatch(1);

    /** Blocks the first thread's log line until a second thread has also reported a fatal error. */
    private final class SlowAppender extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            writing.countDown();
            await(secondThreadWaiting);
            events.add("line");
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldNotExitBeforeReasonIsLogged() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(FatalErrorHandler.class);
        SlowAppender appender = new SlowAppender();
        appender.start();
        logger.addAppender(appender);
        FatalErrorHandler handler = new FatalErrorHandler(
                data, new HistoryRecorder(data, Optional.empty()), code -> events.add("exit " + code));
        try {
            Thread first = new Thread(() -> handler.accept(new IOException("Input/output error")));
            first.start();
            await(writing);
            Thread second = new Thread(() -> handler.accept(new IOException("the log is closed")));
            second.start();
            while (second.getState() != Thread.State.TIMED_WAITING && second.isAlive()) {
                Thread.onSpinWait();
            }
            secondThreadWaiting.countDown();
            first.join();
            second.join();
        } finally {
            logger.detachAppender(appender);
        }

        assertThat(events).containsExactly("line", "exit 70", "exit 70");
    }

    @Test
    void shouldRecordDiskFailureForNextStart() throws IOException {
        FatalErrorHandler handler =
                new FatalErrorHandler(data, new HistoryRecorder(data, Optional.empty()), code -> {});
        double begun = System.currentTimeMillis() / 1000;

        new FatalErrorHandler(data, new HistoryRecorder(data, Optional.empty()), code -> {})
                .accept(new IllegalStateException("a bug"));
        assertThat(FailureMarker.ofDisk(data).epochSeconds()).isZero();
        handler.accept(new IllegalStateException(new IOException("Input/output error")));

        assertThat(FailureMarker.ofDisk(data).epochSeconds()).isBetween(begun, begun + 60);
        assertThat(data.resolve("disk-failure")).content().contains("Input/output error");
    }
}
