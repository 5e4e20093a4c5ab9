package io.raftkv.http.endpoint;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.http.Exchange;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Serves {@code /admin/log-level}, which changes the log level at runtime. Changes last until the agent stops. */
public final class LogLevelEndpoint {
    private static final org.slf4j.Logger LOG = LoggerFactory.getLogger(LogLevelEndpoint.class);
    private static final String ROOT = "io.raftkv";
    private static final List<String> LEVELS = List.of("trace", "debug", "info", "warn", "error");

    /**
     * A logger's level.
     *
     * @param level one of trace, debug, info, warn, error
     * @param logger a name under {@code io.raftkv}, or absent for the entire agent
     */
    record LogLevel(String level, String logger) {}

    void get(Exchange exchange) {
        exchange.respondJson(200, new LogLevel(name(logger(ROOT).getEffectiveLevel()), ROOT));
    }

    void put(Exchange exchange) {
        LogLevel requested = exchange.json(LogLevel.class);
        if (requested.level() == null || !LEVELS.contains(requested.level())) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "field 'level' must be one of " + String.join(", ", LEVELS));
        }
        String name = Optional.ofNullable(requested.logger()).orElse(ROOT);
        if (!name.equals(ROOT) && !name.startsWith(ROOT + ".")) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "field 'logger' must be " + ROOT + " or begin with it");
        }
        logger(name).setLevel(Level.toLevel(requested.level()));
        LOG.info(
                "log level changed logger={} level={} caller={}",
                name,
                requested.level(),
                exchange.caller().name());
        exchange.respondJson(200, new LogLevel(requested.level(), name));
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name);
    }

    private static String name(Level level) {
        return level.toString().toLowerCase(Locale.ROOT);
    }
}
