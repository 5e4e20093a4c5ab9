package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkv.auth.AuthFailureReason;
import io.raftkv.http.recording.RequestRecorder.AuthFailureLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that the log names the client whose credentials were rejected, and that these log lines are rate-limited. */
final class RejectedCredentialsTest {
    @Test
    void shouldLogOneClientPerTenSecondsAndCountTheRest() {
        Logger logger = (Logger) LoggerFactory.getLogger(AuthFailureLog.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        AtomicLong clock = new AtomicLong();
        AuthFailureLog failureLog = new AuthFailureLog(clock::get);
        try {
            for (int i = 0; i <= 20; i++) {
                failureLog.log(AuthFailureReason.EXPIRED, "10.0.0." + i);
                clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "credentials rejected reason=expired remote=10.0.0.0 others_before=0",
                        "credentials rejected reason=expired remote=10.0.0.10 others_before=9",
                        "credentials rejected reason=expired remote=10.0.0.20 others_before=9");
    }
}
