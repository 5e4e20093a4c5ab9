package io.raftkv.main;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** Configures logging programmatically, with one appender that writes text or JSON lines to standard error. */
final class LogSetup {
    // Libraries log exceptions and multi-line messages. Fold them into one line and drop the stack frames.
    private static final String MESSAGE_PATTERN = "%replace(%replace(%msg %ex{short})"
            + "{'([\\r\\n]+\\s*at [^\\r\\n]*)|(\\s+$)', ''}){'\\s*[\\r\\n]+\\s*', ' | '}";
    private static final String PROJECT_PACKAGE = "io.raftkv";
    private static final List<String> LIBRARY_LOGGERS =
            List.of("com.alipay", "org.eclipse.jetty", "io.netty", "com.codahale", "io.micrometer", "io.prometheus");

    private LogSetup() {}

    /** Logs only warnings and errors until the configuration is loaded. */
    static void applyDefaults() {
        apply("text", "warn");
    }

    /**
     * @param format {@code text} or {@code json}
     * @param level the level of RaftKV's loggers; libraries log at {@code warn} and above, and repeat a message at most
     *     once a minute
     */
    static void apply(String format, String level) {
        apply(format, level, (LoggerContext) LoggerFactory.getILoggerFactory());
    }

    static void apply(String format, String level, LoggerContext context) {
        context.reset();
        ConsoleAppender<ILoggingEvent> appender = new ErrorDowngradingAppender();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder(format, context));
        appender.addFilter(new RepeatedWarningFilter(System::nanoTime));
        appender.start();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        root.setLevel(Level.toLevel(level));
        Logger process = context.getLogger(AgentProcess.class);
        if (!process.isInfoEnabled()) {
            // The last line must give the exit reason at any log level.
            process.setLevel(Level.INFO);
        }
        LIBRARY_LOGGERS.forEach(name -> context.getLogger(name).setLevel(Level.WARN));
        // These loggers warn about the content of untrusted requests.
        context.getLogger("org.eclipse.jetty.http.HttpParser").setLevel(Level.OFF);
        context.getLogger("org.eclipse.jetty.util.HostPort").setLevel(Level.OFF);
        // This logger prints entire failed requests, including keys and values. The sender also logs the failure.
        context.getLogger("com.alipay.sofa.jraft.rpc.RpcRequestProcessor").setLevel(Level.OFF);
    }

    /** Stops all logging. */
    static void stop() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }

    static Encoder<ILoggingEvent> encoder(String format, LoggerContext context) {
        if (format.equals("json")) {
            JsonLineEncoder json = new JsonLineEncoder();
            json.setContext(context);
            json.start();
            return json;
        }
        LayoutWrappingEncoder<ILoggingEvent> text = new LayoutWrappingEncoder<>();
        text.setContext(context);
        text.setLayout(new TextLineLayout(context));
        text.start();
        return text;
    }

    /**
     * Formats a log event as one line of text. Library events get the level {@code LIB}, because most are noise that
     * readers want to filter out. In JSON, the logger name serves that purpose.
     */
    private static final class TextLineLayout extends LayoutBase<ILoggingEvent> {
        private final PatternLayout own;
        private final PatternLayout library;

        TextLineLayout(LoggerContext context) {
            this.own = layout("%-5level", context);
            this.library = layout("LIB  ", context);
        }

        private static PatternLayout layout(String level, LoggerContext context) {
            PatternLayout layout = new PatternLayout();
            layout.setContext(context);
            layout.setPattern(
                    "%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} " + level + " %logger{0} " + MESSAGE_PATTERN + "%n%nopex");
            layout.start();
            return layout;
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            return (isProjectEvent(event) ? own : library).doLayout(event);
        }
    }

    /**
     * Encodes a log event as a single-line JSON object with {@code time}, {@code level}, {@code logger} and
     * {@code message}.
     */
    static final class JsonLineEncoder extends EncoderBase<ILoggingEvent> {
        private static final byte[] EMPTY = new byte[0];

        @Override
        public byte[] headerBytes() {
            return EMPTY;
        }

        @Override
        public byte[] encode(ILoggingEvent event) {
            ObjectNode line = Json.mapper().createObjectNode();
            line.put("time", Instant.ofEpochMilli(event.getTimeStamp()).toString());
            line.put("level", event.getLevel().toString());
            line.put("logger", event.getLoggerName());
            line.put("thread", event.getThreadName());
            line.put("message", event.getFormattedMessage());
            IThrowableProxy thrown = event.getThrowableProxy();
            if (thrown != null) {
                line.put("error", thrown.getClassName() + ": " + thrown.getMessage());
            }
            return (Json.text(line) + "\n").getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] footerBytes() {
            return EMPTY;
        }
    }

    /**
     * Downgrades library errors to warnings. The engine logs an error whenever a member is down, but only RaftKV's own
     * code decides what is an error for this node.
     *
     * <p>This appender and its filter see only events that are logged. A Logback turbo filter would run on every
     * debug-level check, which Jetty performs constantly.
     */
    static final class ErrorDowngradingAppender extends ConsoleAppender<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            super.append(event.getLevel() == Level.ERROR && !isProjectEvent(event) ? asWarning(event) : event);
        }

        private ILoggingEvent asWarning(ILoggingEvent event) {
            Logger logger = ((LoggerContext) getContext()).getLogger(event.getLoggerName());
            Throwable thrown = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
            return new LoggingEvent(
                    Logger.FQCN, logger, Level.WARN, event.getMessage(), thrown, event.getArgumentArray());
        }
    }

    private static boolean isProjectEvent(ILoggingEvent event) {
        return event.getLoggerName().startsWith(PROJECT_PACKAGE);
    }

    /**
     * Limits each distinct library warning to once a minute. The engine retries an unreachable member several times per
     * second and warns each time, which would bury important lines in 100 MB of logs per day. Numbers such as the index
     * in {@code lastLogIndex=17} are ignored when comparing, because an overloaded member rejects one entry after
     * another.
     */
    static final class RepeatedWarningFilter extends Filter<ILoggingEvent> {
        private static final long SUPPRESSION_NANOS = Duration.ofMinutes(1).toNanos();
        private static final Pattern NUMBER = Pattern.compile("=\\d+");
        /** Some messages never repeat, so the oldest are evicted. */
        private static final int TRACKED_MAX = 500;

        private final LongSupplier nanoTime;
        private final Map<String, Long> lastLoggedNanos = new LinkedHashMap<>();

        RepeatedWarningFilter(LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
        }

        @Override
        public FilterReply decide(ILoggingEvent event) {
            if (isProjectEvent(event)) {
                return FilterReply.NEUTRAL;
            }
            String text = event.getLoggerName() + ' ' + event.getFormattedMessage();
            return isNew(NUMBER.matcher(text).replaceAll("=")) ? FilterReply.NEUTRAL : FilterReply.DENY;
        }

        private synchronized boolean isNew(String text) {
            long now = nanoTime.getAsLong();
            Long last = lastLoggedNanos.get(text);
            if (last != null && now - last < SUPPRESSION_NANOS) {
                return false;
            }
            lastLoggedNanos.remove(text);
            lastLoggedNanos.put(text, now);
            if (lastLoggedNanos.size() > TRACKED_MAX) {
                lastLoggedNanos.remove(lastLoggedNanos.keySet().iterator().next());
            }
            return true;
        }
    }
}
