package io.raftkv.ctl.base.host;

import io.raftkv.api.StopCause;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the reason for an agent's last exit in the lines that the agent, its JVM and systemd have logged. The cause comes
 * from the agent's log events and from systemd, and the agent's message is only displayed.
 */
public final class ExitLogReader {
    private static final int TAIL_LINES = 50;
    private static final int MESSAGE_LENGTH_MAX = 300;

    /** Matches the line that precedes an agent's exit message, in both log formats. */
    private static final Pattern CAUSE =
            Pattern.compile("agent exiting cause=(\\w+)(?: data_of=(\\S+))? file=(.*?)(?:\"})?$");

    private static final Pattern STARTED = Pattern.compile("[ \"]agent started ");
    private static final Pattern STOPPED = Pattern.compile("agent stopped reason=\\\\?\"([^\"\\\\]+)");

    /** Each pattern captures an exit's message and remedy. */
    private static final List<Pattern> MESSAGES = List.of(
            Pattern.compile("(?:^|\\]: )raftkv-agent: (.+?)(?:\\. Remedy: (.+))?$"),
            Pattern.compile(
                    "fatal error, the agent stops now error=\\\\?\"(.+?)\\\\?\" remedy=\\\\?\"(.+?)\\\\?\" at="));

    private static final Pattern CRASH = Pattern.compile(
            "(?<heap>Terminating due to java\\.lang\\.OutOfMemoryError.*)|(?<kernel>killed by the OOM killer)"
                    + "|(?<link>Failed at step STATE_DIRECTORY )|Exception in thread \"main\" .*");

    private static final Pattern SYSTEMD_EXIT =
            Pattern.compile("Main process exited, (code=(?:(?<killed>killed)|\\w+), status=\\S+)");

    private static final Pattern SYSTEMD_SUCCESS =
            Pattern.compile("\\.service: (Deactivated successfully|Succeeded)\\.");

    private static final ExitReason SYMLINK_FAILURE = new ExitReason(
            StopCause.DATA_INACCESSIBLE,
            "/var/lib/raftkv",
            Optional.empty(),
            "systemd cannot set up /var/lib/raftkv, most likely because it is a symbolic link",
            Optional.of("on its host, run systemctl edit raftkv, and add two lines under [Service]: StateDirectory= and"
                    + " ReadWritePaths=/var/lib/raftkv"));

    private ExitReason last;

    /** The {@link #CAUSE} line of the current run. */
    private MatchResult reported;

    /** Whether {@link #last} belongs to the current run. */
    private boolean explained;

    private ExitLogReader() {}

    /** Returns empty if the log shows no exit since the last start, or cannot be read. */
    public static Optional<ExitReason> find(HostService service) {
        return BestEffort.find(() -> read(service));
    }

    /** @throws CtlException if the log cannot be read */
    public static Optional<ExitReason> read(HostService service) {
        return parse(lines -> service.log(LogQuery.last(TAIL_LINES), lines));
    }

    /** @param log passes each line to its argument, oldest first */
    static Optional<ExitReason> parse(Consumer<Consumer<String>> log) {
        ExitLogReader reader = new ExitLogReader();
        log.accept(reader::accept);
        return Optional.ofNullable(reader.last);
    }

    private void accept(String line) {
        Matcher cause = CAUSE.matcher(line);
        if (cause.find()) {
            reported = cause.toMatchResult();
            return;
        }
        Optional<ExitReason> reason = message(line).or(() -> stop(line)).or(() -> crash(line));
        if (reason.isPresent()) {
            last = reason.get();
            explained = true;
            return;
        }
        Matcher exit = SYSTEMD_EXIT.matcher(line);
        if (!explained && exit.find()) {
            last = ExitReason.of(
                    exit.group("killed") == null ? StopCause.UNKNOWN : StopCause.STOPPED,
                    "the process exited with " + exit.group(1));
            return;
        }
        // An agent that is stopped during its startup prints a message without a cause, and exits successfully.
        if (explained && reported == null && SYSTEMD_SUCCESS.matcher(line).find()) {
            last = ExitReason.of(StopCause.STOPPED, last.message());
            return;
        }
        boolean started = STARTED.matcher(line).find();
        if (started || line.contains("]: Starting ")) {
            // A start that has not succeeded yet may fail like the previous one.
            boolean outdated = started || (last != null && last.cause() == StopCause.STOPPED);
            last = outdated ? null : last;
            reported = null;
            explained = false;
        }
    }

    private Optional<ExitReason> message(String line) {
        return MESSAGES.stream()
                .flatMap(pattern -> pattern.matcher(line).results())
                .findFirst()
                .map(match -> reason(match.group(1), Optional.ofNullable(match.group(2))));
    }

    private ExitReason reason(String text, Optional<String> remedy) {
        String message = text.length() > MESSAGE_LENGTH_MAX ? text.substring(0, MESSAGE_LENGTH_MAX) + "…" : text;
        if (reported == null) {
            return new ExitReason(StopCause.UNKNOWN, "", Optional.empty(), message, remedy);
        }
        StopCause cause = Stream.of(StopCause.values())
                .filter(known -> known.name().equals(reported.group(1)))
                .findFirst()
                .orElse(StopCause.UNKNOWN);
        return new ExitReason(cause, reported.group(3), Optional.ofNullable(reported.group(2)), message, remedy);
    }

    private static Optional<ExitReason> stop(String line) {
        return STOPPED.matcher(line)
                .results()
                .findFirst()
                .map(event -> ExitReason.of(StopCause.STOPPED, "stopped by " + event.group(1)));
    }

    private static Optional<ExitReason> crash(String line) {
        Matcher crash = CRASH.matcher(line);
        if (!crash.find()) {
            return Optional.empty();
        }
        StopCause cause = crash.group("heap") != null
                ? StopCause.HEAP_FULL
                : crash.group("kernel") != null ? StopCause.KILLED_BY_KERNEL : StopCause.UNKNOWN;
        return Optional.of(crash.group("link") != null ? SYMLINK_FAILURE : ExitReason.of(cause, crash.group()));
    }
}
