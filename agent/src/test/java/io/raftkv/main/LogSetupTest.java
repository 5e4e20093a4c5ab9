package io.raftkv.main;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.raftkv.main.LogSetup.ErrorDowngradingAppender;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each event is logged as one line, even if a library logs line breaks or an exception. */
final class LogSetupTest {
    @ParameterizedTest
    @ValueSource(strings = {"text", "json"})
    void shouldWriteOneLineWithTheErrorAndNoStackTrace(String format) {
        LoggerContext context = new LoggerContext();
        Logger logger = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
        Throwable failure = new IllegalStateException("outer\nsecond line", new java.io.IOException("inner"));
        LoggingEvent event = new LoggingEvent(
                getClass().getName(), logger, Level.ERROR, "Fail to do it,\n  group={}.", failure, new Object[] {"g"});

        String line = new String(LogSetup.encoder(format, context).encode(event), StandardCharsets.UTF_8);

        assertThat(line).endsWith("\n");
        assertThat(line.strip()).doesNotContain("\n", "\r").contains("Fail to do it,", "group=g", "outer");
        assertThat(line).contains("IllegalStateException").doesNotContain("LogSetupTest.java", "at io.raftkv");
    }

    @ParameterizedTest
    @CsvSource({"org.eclipse.jetty.Server, ' LIB   Server slow'", "io.raftkv.node.Agent, ' WARN  Agent slow'"})
    void shouldUseSeparateLogLevelForLibraries(String logger, String expectedSuffix) {
        LoggerContext context = new LoggerContext();
        LoggingEvent event =
                new LoggingEvent(getClass().getName(), context.getLogger(logger), Level.WARN, "slow", null, null);

        assertThat(new String(LogSetup.encoder("text", context).encode(event), StandardCharsets.UTF_8))
                .endsWith(expectedSuffix + "\n");
    }

    /**
     * Libraries log errors when a peer is down. Checks that search a node's log for errors, for example during an
     * upgrade, must not match those messages.
     */
    @Test
    void shouldLogLibraryErrorsAsWarnings() {
        assertThat(logError("com.alipay.sofa.jraft.rpc.impl.AbstractClientService"))
                .startsWith("WARN  the disk fails");
        assertThat(logError("io.raftkv.node.Agent")).startsWith("ERROR the disk fails");
    }

    private static String logError(String logger) {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%-5level %msg %ex{short}");
        encoder.start();
        ErrorDowngradingAppender appender = new ErrorDowngradingAppender();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        appender.setOutputStream(out);
        context.getLogger(logger).addAppender(appender);

        context.getLogger(logger).error("the {} fails", "disk", new IllegalStateException("EIO"));

        return out.toString(StandardCharsets.UTF_8);
    }
}
