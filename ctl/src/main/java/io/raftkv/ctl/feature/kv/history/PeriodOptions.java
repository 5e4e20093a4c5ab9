package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanTime;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options of {@code kv diff} and {@code kv undo} that select a period. Both ends are inclusive. */
final class PeriodOptions {
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start of the period: an age such as 20m, or '2026-01-02 03:04'.")
    private String since;

    @Option(
            names = "--since-index",
            paramLabel = "N",
            description = "First log entry of the period, as shown by 'raftkvctl kv history -o wide'.")
    private Long sinceIndex;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "End of the period, including the whole second, minute or day that you specify (default: now).")
    private String until;

    @Option(names = "--until-index", paramLabel = "N", description = "Last log entry of the period.")
    private Long untilIndex;

    PeriodBounds bounds() {
        require(since != null || sinceIndex != null, "specify the period's start with --since or --since-index");
        require(since == null || sinceIndex == null, "specify only one of --since and --since-index");
        require(until == null || untilIndex == null, "specify only one of --until and --until-index");
        require(sinceIndex == null || sinceIndex > 0, "--since-index must be at least 1");
        require(untilIndex == null || untilIndex > 0, "--until-index must be at least 1");
        require(
                sinceIndex == null || untilIndex == null || sinceIndex <= untilIndex,
                "--since-index is after --until-index");
        Instant now = Instant.now();
        Instant from = since == null ? Instant.EPOCH : pastTime("--since", since, now);
        if (until != null) {
            pastTime("--until", until, now);
        }
        Instant to = inclusiveEnd(until, now);
        require(!from.isAfter(to), "--since is after --until");
        RestoreTarget before = since == null
                ? new RestoreTarget.AtIndex(sinceIndex - 1)
                : new RestoreTarget.AtTime(from.minusMillis(1));
        if (untilIndex != null) {
            return new PeriodBounds(before, new RestoreTarget.AtIndex(untilIndex));
        }
        return new PeriodBounds(before, to.equals(now) ? RestoreTarget.LATEST : new RestoreTarget.AtTime(to));
    }

    private static Instant pastTime(String option, String text, Instant now) {
        require(
                !text.matches("[0-9]+"),
                option + " needs a time, such as 20m; for a log index, use " + option + "-index " + text);
        Instant time = time(option, text, now);
        require(!time.isAfter(now), option + " is in the future: " + time);
        require(time.isAfter(Instant.EPOCH), option + " is too far in the past: " + time);
        return time;
    }

    static Instant time(String option, String text, Instant now) {
        return parse(option, () -> HumanTime.parse(text, now, ZoneId.systemDefault()));
    }

    /**
     * Returns the last instant that {@code --until} covers. A day, minute or second that is still in progress ends now.
     *
     * @param until the option's value, or {@code null} for now
     */
    static Instant inclusiveEnd(String until, Instant now) {
        if (until == null) {
            return now;
        }
        Instant end = parse("--until", () -> HumanTime.parseInclusiveEnd(until, now, ZoneId.systemDefault()));
        return end.isAfter(now) && !time("--until", until, now).isAfter(now) ? now : end;
    }

    private static Instant parse(String option, Supplier<Instant> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(option + ": " + e.getMessage(), e);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw CtlException.usage(message);
        }
    }
}
