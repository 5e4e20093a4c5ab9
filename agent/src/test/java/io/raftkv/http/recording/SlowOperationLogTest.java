package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that slow operations are logged at most once per second, so that logging cannot worsen an overload. */
final class SlowOperationLogTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(SlowOperationLog.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    /** The tasks that the log has scheduled. Running one simulates the end of a second. */
    private final Queue<Runnable> nextSecond = new ArrayDeque<>();

    private final SlowOperationLog slow = new SlowOperationLog(Duration.ofNanos(1), nextSecond::add);

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(lines);
    }

    @Test
    void shouldLogSlowestOperationOncePerSecond() {
        slow.log(5, () -> "first");
        assertThat(messages()).containsExactly("slow operation first");

        for (int i = 0; i < 3000; i++) {
            long nanos = i == 1234 ? 9000 : i;
            slow.log(nanos, () -> "nanos=" + nanos);
        }
        assertThat(messages()).hasSize(1);
        nextSecond.remove().run();

        assertThat(messages()).hasSize(2);
        assertThat(messages().get(1)).startsWith("slow operations").endsWith("count=3000 nanos=9000");
    }

    @Test
    void shouldLogImmediatelyAfterQuietSecond() {
        slow.log(5, () -> "first");
        slow.log(5, () -> "second");
        nextSecond.remove().run();
        nextSecond.remove().run();
        assertThat(nextSecond).isEmpty();

        slow.log(5, () -> "third");

        assertThat(messages()).hasSize(3).last().isEqualTo("slow operation third");
    }

    private List<String> messages() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
