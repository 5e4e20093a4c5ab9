package io.raftkv.ctl.base.host;

import io.raftkv.api.StopCause;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.client.LegacyMessageParser;
import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the reason for an agent's last exit in the lines that the agent, its JVM and systemd have logged. */
public final class ExitLogReader {
    private static final int TAIL_LINES = 50;
    private static final int MESSAGE_LENGTH_MAX = 300;

    /** Matches the line that precedes an agent's exit message since version 1.5, in both log formats. */
    private static final Pattern CAUSE =
            Pattern.compile("agent exiting cause=(\\w+)(?: data_of=(\\S+))? file=(.*?)(?:\"})?$");

    /** Matches the lines that have the message of a refusal or a fatal error, and the event of a requested stop. */
    private static final Pattern EXIT =
            Pattern.compile("(?:^|\\]: )raftkv-agent: (?<start>.+?)(?:\\. Remedy: (?<startRemedy>.+))?$"
                    + "|fatal error, the agent stops now error=\\\\?\"(?<fault>.+?)\\\\?\" remedy=\\\\?\"(?<faultRemedy>.+?)\\\\?\" at="
                    + "|agent stopped reason=\\\\?\"(?<stop>[^\"\\\\]+)");

    private static final Pattern CRASH = Pattern.compile(
            "(?<heap>Terminating due to java\\.lang\\.OutOfMemoryError.*)|(?<kernel>killed by the OOM killer)"
                    + "|(?<link>Failed at step STATE_DIRECTORY )|Exception in thread \"main\" .*");

    private static final Pattern SYSTEMD_EXIT =
            Pattern.compile("Main process exited, (code=(?:(?<killed>killed)|\\w+), status=\\S+)");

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
        try {
            return read(service);
        } catch (CtlException notAllowed) {
            return Optional.empty();
        }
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
        Matcher exit = SYSTEMD_EXIT.matcher(line);
        Optional<ExitReason> reason = exit(line).or(() -> crash(line));
        boolean started = line.contains(" agent started ") || line.contains("\"agent started ");
        if (cause.find()) {
            reported = cause.toMatchResult();
        } else if (reason.isPresent()) {
            last = reason.get();
            explained = true;
        } else if (!explained && exit.find()) {
            last = ExitReason.of(
                    exit.group("killed") == null ? StopCause.UNKNOWN : StopCause.STOPPED,
                    "the process exited with " + exit.group(1));
        } else if (line.contains("]: Starting ") || started) {
            // A start that has not succeeded yet may fail like the previous one.
            boolean outdated = started || (last != null && last.cause() == StopCause.STOPPED);
            last = outdated ? null : last;
            reported = null;
            explained = false;
        }
    }

    private Optional<ExitReason> exit(String line) {
        Matcher exit = EXIT.matcher(line);
        if (!exit.find()) {
            return Optional.empty();
        }
        String text = group(exit, "start", "fault").orElseGet(() -> "stopped by " + exit.group("stop"));
        String message = text.length() > MESSAGE_LENGTH_MAX ? text.substring(0, MESSAGE_LENGTH_MAX) + "…" : text;
        Optional<String> remedy = group(exit, "startRemedy", "faultRemedy");
        if (text.startsWith("stopped ")) {
            return Optional.of(ExitReason.of(StopCause.STOPPED, message));
        }
        if (reported == null) {
            ExitReason legacy = LegacyMessageParser.exit(text, remedy);
            return Optional.of(new ExitReason(legacy.cause(), legacy.file(), legacy.dataOwner(), message, remedy));
        }
        StopCause cause = Stream.of(StopCause.values())
                .filter(known -> known.name().equals(reported.group(1)))
                .findFirst()
                .orElse(StopCause.UNKNOWN);
        return Optional.of(
                new ExitReason(cause, reported.group(3), Optional.ofNullable(reported.group(2)), message, remedy));
    }

    private static Optional<String> group(Matcher match, String one, String other) {
        return Optional.ofNullable(match.group(one)).or(() -> Optional.ofNullable(match.group(other)));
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
