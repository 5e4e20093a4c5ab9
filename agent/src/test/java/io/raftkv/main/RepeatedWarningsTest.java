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

/** Tests that repeated library warnings, for example about a member that is down, do not flood the log. */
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
        Logger libraryLogger = context.getLogger("com.alipay.remoting");
        for (int second = 0; second < 90; second++) {
            libraryLogger.warn("no connection to {}", "node2");
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }
        libraryLogger.warn("no connection to {}", "node3");

        assertThat(output())
                .containsExactly("no connection to node2", "no connection to node2", "no connection to node3");
    }

    @Test
    void shouldTreatMessagesThatDifferOnlyInNumbersAsDuplicates() {
        Logger libraryLogger = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
        for (int index = 0; index < 1000; index++) {
            libraryLogger.warn("Node {} reject AppendEntriesRequest, prevLogIndex={}, term=1", "10.0.0.1:7000", index);
        }
        libraryLogger.warn("Node {} reject AppendEntriesRequest, prevLogIndex={}, term=1", "10.0.0.2:7000", 1);

        assertThat(output()).hasSize(2);
    }

    @Test
    void shouldNeverSuppressAgentWarnings() {
        Logger agentLogger = context.getLogger("io.raftkv.node.EngineEventDispatcher");
        agentLogger.warn("the disk is full");
        agentLogger.warn("the disk is full");

        assertThat(output()).hasSize(2);
    }

    /** A message below the log level must not suppress the same message after the level is made more verbose. */
    @Test
    void shouldNotCountMessagesBelowLogLevel() {
        Logger libraryLogger = context.getLogger("com.alipay.remoting");
        libraryLogger.info("connected");
        libraryLogger.setLevel(Level.INFO);
        libraryLogger.info("connected");

        assertThat(output()).containsExactly("connected");
    }
}
