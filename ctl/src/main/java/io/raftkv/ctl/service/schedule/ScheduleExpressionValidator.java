package io.raftkv.ctl.service.schedule;

import io.raftkv.ctl.base.host.CommandOutcome;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates systemd calendar expressions and cron expressions. */
public final class ScheduleExpressionValidator {
    private static final int COMMAND_NOT_FOUND = 127;
    private static final int FIELDS = 5;
    private static final Pattern PART = Pattern.compile("(?:\\*|(\\w+)(?:[-~](\\w+))?)(?:/([1-9]\\d*))?");
    private static final List<String> MONTHS =
            List.of("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec");
    private static final List<String> DAYS = List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
    private static final Pattern ONCE_AN_HOUR = Pattern.compile("\\d{1,2}(:\\d{1,2}(\\.\\d+)?)?");

    /** The cron fields and their valid ranges. */
    private enum Field {
        MINUTE(0, 59, List.of()),
        HOUR(0, 23, List.of()),
        DAY(1, 31, List.of()),
        MONTH(1, 12, MONTHS),
        WEEKDAY(0, 7, DAYS);

        private final int first;
        private final int last;
        private final List<String> names;

        Field(int first, int last, List<String> names) {
            this.first = first;
            this.last = last;
            this.names = names;
        }

        private boolean accepts(String text) {
            for (String part : text.split(",", -1)) {
                Matcher matcher = PART.matcher(part);
                if (!matcher.matches()
                        || matcher.group(1) != null && !isNumber(matcher.group(1))
                        || matcher.group(2) != null && !isNumber(matcher.group(2))) {
                    return false;
                }
            }
            return true;
        }

        private boolean isNumber(String text) {
            if (text.matches("\\d{1,2}")) {
                int number = Integer.parseInt(text);
                return number >= first && number <= last;
            }
            return names.contains(text.toLowerCase(Locale.ROOT));
        }
    }

    private ScheduleExpressionValidator() {}

    /** Returns the problem with a cron expression, or empty if it is valid. */
    public static Optional<String> validateCron(String expression) {
        String[] fields = expression.strip().split("\\s+");
        if (fields.length != FIELDS) {
            return Optional.of("is not a five-field cron expression, e.g. \"0 4 * * *\"");
        }
        Field[] known = Field.values();
        for (int i = 0; i < FIELDS; i++) {
            if (!known[i].accepts(fields[i])) {
                return Optional.of(
                        "is not a valid cron expression: the " + known[i].name().toLowerCase(Locale.ROOT)
                                + " must be from " + known[i].first + " to " + known[i].last + ", not " + fields[i]);
            }
        }
        return Optional.empty();
    }

    /** Returns the problem with a systemd calendar expression, or empty if this machine detects none. */
    public static Optional<String> validateSystemd(String expression, Host machine) {
        if (expression.strip().split("\\s+").length == FIELDS) {
            return Optional.of("is a cron expression; use the systemd format, e.g. \"*-*-* 04:00\", or add --cron");
        }
        CommandOutcome outcome = machine.run(HostCommand.of("systemd-analyze", "calendar", expression));
        if (outcome.exitStatus() == COMMAND_NOT_FOUND) {
            return Optional.empty();
        }
        if (!outcome.isSuccess()) {
            return Optional.of("is not a valid systemd calendar expression, e.g. \"*-*-* 04:00\" or hourly");
        }
        return outcome.text().contains("Next elapse: never")
                ? Optional.of("is in the past, so the schedule would never run")
                : Optional.empty();
    }

    /** Returns whether a timer fires at most once per hour. */
    static boolean isAtMostHourly(String expression) {
        if (expression.strip().equalsIgnoreCase("minutely")) {
            return false;
        }
        for (String word : expression.strip().split("\\s+")) {
            int colon = word.indexOf(':');
            if (colon >= 0 && !ONCE_AN_HOUR.matcher(word.substring(colon + 1)).matches()) {
                return false;
            }
        }
        return true;
    }
}
