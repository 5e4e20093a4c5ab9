package io.raftkv.ctl.base.output;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a time zone rule such as {@code CET-1CEST,M3.5.0,M10.5.0/3} (POSIX.1-2024, section 8.3). */
final class PosixZoneRule {
    private static final String NAME = "(?:[A-Za-z]{3,}|<[A-Za-z0-9+-]{3,}>)";
    private static final String TIME = "([+-]?\\d{1,3}(?::\\d\\d?){0,2})";
    private static final String CHANGE = ",(M\\d\\d?\\.[1-5]\\.[0-6]|J?\\d{1,3})(?:/" + TIME + ")?";
    private static final Pattern RULE =
            Pattern.compile(NAME + TIME + "(" + NAME + TIME + "?(?:" + CHANGE + CHANGE + ")?)?");
    private static final int YEAR_MIN = 1970;
    private static final int YEAR_MAX = 2200;

    private PosixZoneRule() {}

    /** @throws DateTimeException if the text is not a valid rule */
    static ZoneRules parse(String text) {
        Matcher rule = RULE.matcher(text);
        if (!rule.matches()) {
            throw new DateTimeException("it is not a valid POSIX rule");
        }
        // POSIX offsets are positive west of Greenwich.
        ZoneOffset standard = ZoneOffset.ofTotalSeconds(-seconds(rule.group(1)));
        ZoneOffset summer = ZoneOffset.ofTotalSeconds(
                rule.group(3) == null ? standard.getTotalSeconds() + 3600 : -seconds(rule.group(3)));
        if (rule.group(2) == null || summer.equals(standard)) {
            return standard.getRules();
        }
        // Without dates, the C library applies those of the United States.
        String start = Objects.requireNonNullElse(rule.group(4), "M3.2.0");
        String end = Objects.requireNonNullElse(rule.group(6), "M11.1.0");
        List<ZoneOffsetTransition> transitions = new ArrayList<>();
        for (int year = YEAR_MIN; year <= YEAR_MAX; year++) {
            transitions.add(ZoneOffsetTransition.of(at(date(year, start), rule.group(5)), standard, summer));
            transitions.add(ZoneOffsetTransition.of(at(date(year, end), rule.group(7)), summer, standard));
        }
        Collections.sort(transitions);
        return ZoneRules.of(standard, transitions.get(0).getOffsetBefore(), List.of(), transitions, List.of());
    }

    private static LocalDateTime at(LocalDate date, String time) {
        return date.atStartOfDay().plusSeconds(seconds(time == null ? "2" : time));
    }

    private static LocalDate date(int year, String text) {
        if (text.startsWith("J")) { // February 29 is never counted
            return LocalDate.ofYearDay(YEAR_MIN, Integer.parseInt(text.substring(1)))
                    .withYear(year);
        }
        if (!text.startsWith("M")) {
            return LocalDate.ofYearDay(year, 1).plusDays(Integer.parseInt(text));
        }
        String[] parts = text.substring(1).split("\\.", -1);
        int week = Integer.parseInt(parts[1]);
        DayOfWeek day = DayOfWeek.SUNDAY.plus(Integer.parseInt(parts[2]));
        return LocalDate.of(year, Integer.parseInt(parts[0]), 1)
                .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, day));
    }

    private static int seconds(String time) {
        int seconds = 0;
        int unit = 3600;
        for (String part : time.split(":", -1)) {
            seconds += Math.abs(Integer.parseInt(part)) * unit;
            unit /= 60;
        }
        return time.startsWith("-") ? -seconds : seconds;
    }
}
