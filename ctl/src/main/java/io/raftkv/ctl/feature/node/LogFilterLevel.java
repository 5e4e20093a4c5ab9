package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.output.CtlException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The log levels to filter by. Each level includes the preceding levels. */
enum LogFilterLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG,
    /** All library output, regardless of its own level. */
    LIB;

    private static final Pattern TEXT = Pattern.compile(
            "\\d\\d:\\d\\d\\.\\d{3}(?:Z|[+-]\\d\\d:\\d\\d) (?<level>ERROR|WARN|INFO|DEBUG|TRACE|LIB) +\\S");
    private static final Pattern JSON =
            Pattern.compile("\"level\":\"(?<level>ERROR|WARN|INFO|DEBUG|TRACE)\",\"logger\":\"(?<logger>[^\"]*)");

    static LogFilterLevel parse(String name) {
        return switch (name.strip().toLowerCase(Locale.ROOT)) {
            case "error", "err" -> ERROR;
            case "warn", "warning" -> WARN;
            case "info" -> INFO;
            case "debug", "trace" -> DEBUG;
            case "lib", "all" -> LIB;
            default ->
                throw CtlException.usage(
                        "--level: '" + name + "' is not a level", "use error, warn, info, debug or lib");
        };
    }

    /** Returns a line's level, or empty if the line comes from systemd or the JVM rather than the agent. */
    static Optional<LogFilterLevel> ofLine(String line) {
        Matcher text = TEXT.matcher(line);
        Matcher json = JSON.matcher(line);
        boolean isText = text.find();
        if (json.find() && (!isText || json.start() < text.start())) {
            return Optional.of(json.group("logger").startsWith("io.raftkv") ? parse(json.group("level")) : LIB);
        }
        return isText ? Optional.of(parse(text.group("level"))) : Optional.empty();
    }
}
