package io.raftkv.ctl.feature.report;

import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.base.output.HumanSize;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats numbers, times and lists for the maintenance report. */
final class ReportValueFormat {
    private static final int LISTED_MAX = 5;
    private static final MathContext DIGITS = new MathContext(3);
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("uuuu-MM-dd", Locale.ROOT);
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT);

    private ReportValueFormat() {}

    /** Removes secrets from an external message, and also token grants, which contain key prefixes. */
    static String redact(String message) {
        return HostOutputRedactor.of(message.replaceFirst("(?s), but the token's role is .*", ""));
    }

    static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    /** Formats a count: {@code no errors}, {@code 1 error}, {@code 1,200 errors}. */
    static String count(long number, String noun) {
        return (number == 0 ? "no" : number(number)) + " " + noun + (number == 1 ? "" : "s");
    }

    /** Formats a value with at most three significant digits: {@code 0.25}, {@code 120}, {@code 1.5k}, {@code 20M}. */
    static String rounded(double value) {
        if (value >= 1e6) {
            return digits(value / 1e6) + "M";
        }
        return value >= 1e3 ? digits(value / 1e3) + "k" : digits(value);
    }

    private static String digits(double value) {
        return BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros().toPlainString();
    }

    static String micros(double micros) {
        return micros >= 1e6 ? digits(micros / 1e6) + " s" : digits(micros / 1e3) + " ms";
    }

    static String bytes(double bytes) {
        return HumanSize.format(Math.round(bytes)).replaceFirst("(\\.0)?(?=[A-Z])", " ");
    }

    static String percent(double part, double whole) {
        return Math.round(100 * part / whole) + "%";
    }

    /** Formats a relative change: {@code up 12%}, {@code down 3%}, {@code unchanged}. */
    static String change(long before, long now) {
        if (before == 0 && now != 0) {
            return "up from zero";
        }
        long percent = now == before ? 0 : Math.round(100.0 * (now - before) / before);
        return percent == 0 ? "unchanged" : (percent > 0 ? "up " : "down ") + number(Math.abs(percent)) + "%";
    }

    static String day(Instant time, ZoneId zone) {
        return DAY.format(time.atZone(zone));
    }

    static String minute(Instant time, ZoneId zone) {
        return MINUTE.format(time.atZone(zone));
    }

    /** Lists the first few names and counts the rest. */
    static String truncatedList(Collection<String> names) {
        String first = names.stream().limit(LISTED_MAX).collect(Collectors.joining(", "));
        return names.size() > LISTED_MAX ? first + " and " + number(names.size() - LISTED_MAX) + " more" : first;
    }

    /** Lists names by descending frequency: {@code ada (12 times), bob}. */
    static String byFrequency(Stream<String> names) {
        Map<String, Long> counts =
                names.collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
        return truncatedList(counts.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(each -> each.getKey() + (each.getValue() == 1 ? "" : " (" + number(each.getValue()) + " times)"))
                .toList());
    }
}
