package io.raftkv.ctl.feature.node;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Each includes those before it. */
enum LogFilterLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG,
    /** What the libraries log, whatever they call it. */
    LIB;

    private static final Pattern TEXT = Pattern.compile(
            "\\d\\d:\\d\\d\\.\\d{3}(?:Z|[+-]\\d\\d:\\d\\d) (?<level>ERROR|WARN|INFO|DEBUG|TRACE|LIB) +(?<logger>\\S+)");
    private static final Pattern JSON =
            Pattern.compile("\"level\":\"(?<level>ERROR|WARN|INFO|DEBUG|TRACE)\",\"logger\":\"(?<logger>[^\"]*)");

    /** The loudest loggers of libraries, for agents before 1.2, which call those lines warnings. */
    private static final Pattern LIBRARY = Pattern.compile(
            "log|BoltRaftRpcFactory|LocalSnapshotStorage|AbstractClientService|Replicator|ReplicatorGroupImpl|NodeImpl|ThreadId");

    static LogFilterLevel parse(String name) {
        return switch (name.strip().toLowerCase(Locale.ROOT)) {
            case "error", "err" -> ERROR;
            case "warn", "warning" -> WARN;
            case "info" -> INFO;
            case "debug", "trace" -> DEBUG;
            case "lib", "all" -> LIB;
            default ->
                throw new CtlException(
                        ExitCode.USAGE,
                        "--level: '" + name + "' is not a level",
                        "use error, warn, info, debug or lib");
        };
    }

    /** Empty for a line that is not the agent's: one of systemd, or of the JVM. */
    static Optional<LogFilterLevel> ofLine(String line) {
        Matcher text = TEXT.matcher(line);
        Matcher json = JSON.matcher(line);
        boolean isText = text.find();
        if (json.find() && (!isText || json.start() < text.start())) {
            return Optional.of(json.group("logger").startsWith("io.raftkv") ? parse(json.group("level")) : LIB);
        }
        return isText
                ? Optional.of(LIBRARY.matcher(text.group("logger")).matches() ? LIB : parse(text.group("level")))
                : Optional.empty();
    }
}
