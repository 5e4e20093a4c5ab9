package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkv.main.LogSetup.RepeatedWarningFilter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that is down must not fill the log. */
final class RepeatedWarningsTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE);
    private final LoggerContext context = new LoggerContext();
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

    @BeforeEach
    void setUp() {
        appender.addFilter(new RepeatedWarningFilter(nanos::get));
        appender.start();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(appender);
    }

    private List<String> output() {
        return appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void shouldLogRepeatedLibraryWarningOncePerMinute() {
        Logger engine = context.getLogger("com.alipay.remoting");
        for (int second = 0; second < 90; second++) {
            engine.warn("no connection to {}", "node2");
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }
        engine.warn("no connection to {}", "node3");

        assertThat(output())
                .containsExactly("no connection to node2", "no connection to node2", "no connection to node3");
    }

    @Test
    void shouldTreatMessagesThatDifferOnlyInNumbersAsDuplicates() {
        Logger engine = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
        for (int index = 0; index < 1000; index++) {
            engine.warn("Node {} reject AppendEntriesRequest, prevLogIndex={}, term=1", "10.0.0.1:7000", index);
        }
        engine.warn("Node {} reject AppendEntriesRequest, prevLogIndex={}, term=1", "10.0.0.2:7000", 1);

        assertThat(output()).hasSize(2);
    }

    @Test
    void shouldNeverSuppressAgentWarnings() {
        Logger own = context.getLogger("io.raftkv.node.EngineEventDispatcher");
        own.warn("the disk is full");
        own.warn("the disk is full");

        assertThat(output()).hasSize(2);
    }

    /** What is not written must not keep the same words from being written once somebody asked for more. */
    @Test
    void shouldNotCountMessagesBelowLogLevel() {
        Logger engine = context.getLogger("com.alipay.remoting");
        engine.info("connected");
        engine.setLevel(Level.INFO);
        engine.info("connected");

        assertThat(output()).containsExactly("connected");
    }
}
