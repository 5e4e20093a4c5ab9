package io.raftkv.ctl.node;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.hosts.Service;
import io.raftkv.ctl.hosts.Service.LogQuery;
import io.raftkv.ctl.output.CtlException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines of a log that somebody wants: those of a query, from a level on. The limit counts only what is shown. */
record LogSelection(LogQuery query, Level level) {
    /** By this factor more lines are read if too few of them had the level. */
    private static final int FURTHER = 8;

    /** Each includes those before it. */
    enum Level {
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

        static Level named(String name) {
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
        static Optional<Level> of(String line) {
            Matcher text = TEXT.matcher(line);
            Matcher json = JSON.matcher(line);
            boolean isText = text.find();
            if (json.find() && (!isText || json.start() < text.start())) {
                return Optional.of(json.group("logger").startsWith("io.raftkv") ? named(json.group("level")) : LIB);
            }
            return isText
                    ? Optional.of(LIBRARY.matcher(text.group("logger")).matches() ? LIB : named(text.group("level")))
                    : Optional.empty();
        }
    }

    /** A line without a level is always shown: it may be the only one that tells of a crash. */
    private boolean includes(String line) {
        return Level.of(line).map(own -> own.compareTo(level) <= 0).orElse(true);
    }

    /** @param lines hears each line, oldest first */
    void read(Service service, Consumer<String> lines) {
        if (query.follow() || query.linesMax() >= LogQuery.ALL) {
            service.log(query, line -> {
                if (includes(line)) {
                    lines.accept(line);
                }
            });
            return;
        }
        // A log counts its newest lines from its end, not from --until.
        int asked = query.until().isPresent() ? LogQuery.ALL : query.linesMax();
        while (true) {
            Deque<String> newest = new ArrayDeque<>();
            int[] read = {0};
            service.log(new LogQuery(query.since(), query.until(), asked, false), line -> {
                read[0]++;
                if (includes(line) && newest.add(line) && newest.size() > query.linesMax()) {
                    newest.remove();
                }
            });
            if (newest.size() == query.linesMax() || read[0] < asked || asked == LogQuery.ALL) {
                newest.forEach(lines);
                return;
            }
            asked = Math.min(LogQuery.ALL, asked * FURTHER);
        }
    }
}
