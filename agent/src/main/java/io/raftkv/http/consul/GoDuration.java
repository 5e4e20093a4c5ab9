package io.raftkv.http.consul;

import io.raftkv.http.codec.QueryParameters;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations as Go's {@code time.ParseDuration} does, such as {@code 1m30s} or {@code 1.877206802s}. */
final class GoDuration {
    private static final int LENGTH_MAX = 64;
    private static final Pattern PART = Pattern.compile("\\G([0-9]+\\.?[0-9]*|\\.[0-9]+)(ns|[uµμ]s|ms|s|m|h)");

    private GoDuration() {}

    /** @throws ApiException BAD_REQUEST if the text is not a duration */
    static Duration parse(String name, String text) {
        boolean negative = text.startsWith("-");
        Duration magnitude = parseUnsigned(name, negative || text.startsWith("+") ? text.substring(1) : text);
        return negative ? magnitude.negated() : magnitude;
    }

    private static Duration parseUnsigned(String name, String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        BigDecimal nanos = BigDecimal.ZERO;
        int end = 0;
        for (Matcher part = PART.matcher(text); text.length() <= LENGTH_MAX && part.find(); end = part.end()) {
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitNanos(part.group(2)))));
        }
        if (end == 0 || end < text.length() || nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw QueryParameters.badRequest(name + " must be a duration such as 500ms, 30s or 1m30s");
        }
        return Duration.ofNanos(nanos.longValue());
    }

    private static long unitNanos(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000;
            case "m" -> 60_000_000_000L;
            case "h" -> 3_600_000_000_000L;
            default -> 1_000;
        };
    }
}
