package io.raftkv.config;

import static java.util.Map.entry;

import io.raftkv.tls.CertificateNames;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parsers and range checks for configuration values. The public size and duration parsers are also used outside the
 * configuration.
 */
public final class ValueParsers {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?)\\s*([A-Za-z]*)");
    private static final Pattern GROUPED_SIZE = Pattern.compile("([1-9]\\d{0,2}[.,]\\d{3})\\s*([A-Za-z]*)");
    private static final Pattern DURATION_PART = Pattern.compile("\\s*(\\d{1,12})\\s*([A-Za-z]+)");
    private static final Pattern NODE_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    /** Single-letter units are powers of 1024, as in Java and systemd options. */
    private static final Map<String, Long> SIZE_UNITS = Map.ofEntries(
            entry("", 1L),
            entry("B", 1L),
            entry("K", 1L << 10),
            entry("KI", 1L << 10),
            entry("KIB", 1L << 10),
            entry("M", 1L << 20),
            entry("MI", 1L << 20),
            entry("MIB", 1L << 20),
            entry("G", 1L << 30),
            entry("GI", 1L << 30),
            entry("GIB", 1L << 30),
            entry("T", 1L << 40),
            entry("TI", 1L << 40),
            entry("TIB", 1L << 40),
            entry("KB", 1_000L),
            entry("MB", 1_000_000L),
            entry("GB", 1_000_000_000L),
            entry("TB", 1_000_000_000_000L));

    private ValueParsers() {}

    /**
     * Strips surrounding whitespace, line breaks and one pair of quotes. Editors and environment files leave them
     * around values, and {@code docker run --env-file} preserves all three.
     */
    public static String unquote(String text) {
        String value = text.strip();
        boolean quoted = value.length() > 1
                && (value.startsWith("\"") || value.startsWith("'"))
                && value.charAt(0) == value.charAt(value.length() - 1);
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    public static boolean bool(String text) {
        switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on":
                return true;
            case "false", "no", "off":
                return false;
            default:
                throw new IllegalArgumentException("'" + text + "' is neither true nor false");
        }
    }

    static ValueParser<Long> count(long min, long max) {
        return text -> {
            try {
                return requireRange(Long.parseLong(text.replace("_", "")), min, max);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("'" + text + "' is not a whole number", e);
            }
        };
    }

    static ValueParser<Integer> number(int min, int max) {
        ValueParser<Long> count = count(min, max);
        return text -> Math.toIntExact(count.parse(text));
    }

    /** Returns a parser for sizes such as {@code 64MiB}, {@code 64MB} or a number of bytes. */
    static ValueParser<Long> size(long minBytes, long maxBytes) {
        return text -> {
            long bytes = sizeBytes(text);
            if (bytes < minBytes || bytes > maxBytes) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not between " + formatSize(minBytes) + " and " + formatSize(maxBytes));
            }
            return bytes;
        };
    }

    /**
     * Parses a size such as {@code 64MiB}, {@code 20 MB}, {@code 1.5G} or a number of bytes.
     *
     * @return the size, capped at {@link Long#MAX_VALUE}
     * @throws IllegalArgumentException if the text is invalid; the message describes valid values
     */
    public static long sizeBytes(String text) {
        Matcher matcher = SIZE.matcher(text.strip());
        Long unit = matcher.matches() ? SIZE_UNITS.get(matcher.group(2).toUpperCase(Locale.ROOT)) : null;
        if (unit == null) {
            throw new IllegalArgumentException("'" + text + "' is not a size: write 64MiB, 1GiB or plain bytes");
        }
        try {
            return new BigDecimal(matcher.group(1))
                    .multiply(BigDecimal.valueOf(unit))
                    // Not a constant: BigDecimal initializes slowly on Java 25.
                    .min(BigDecimal.valueOf(Long.MAX_VALUE))
                    .longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is not a whole number of bytes", e);
        }
    }

    /**
     * Returns a warning with alternatives for a size such as {@code 1.000 MB}, whose dot is a thousands separator in
     * many locales.
     */
    public static Optional<String> ambiguityWarning(String size) {
        Matcher matcher = GROUPED_SIZE.matcher(size.strip());
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String number = matcher.group(1).replace(',', '.');
        String fraction = number.endsWith("0")
                ? new BigDecimal(number).stripTrailingZeros().toPlainString()
                : number + "0";
        return Optional.of("'" + size + "' is ambiguous: write " + number.replace(".", "") + matcher.group(2) + " or "
                + fraction + matcher.group(2));
    }

    static String formatSize(long bytes) {
        for (String unit : List.of("TiB", "GiB", "MiB", "KiB")) {
            long factor = SIZE_UNITS.getOrDefault(unit.toUpperCase(Locale.ROOT), 1L << 40);
            if (bytes >= factor && bytes % factor == 0) {
                return bytes / factor + unit;
            }
        }
        return Long.toString(bytes);
    }

    /**
     * Returns a parser for durations such as {@code 10ms}, {@code 30s}, {@code 1h} or {@code 1h30m}. Only zero may omit
     * the unit.
     */
    static ValueParser<Duration> duration(Duration min, Duration max) {
        return text -> {
            Duration duration = duration(text);
            if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
                throw new IllegalArgumentException(
                        "'" + text + "' is not between " + formatDuration(min) + " and " + formatDuration(max));
            }
            return duration;
        };
    }

    /**
     * Parses a duration such as {@code 10ms}, {@code 30 s}, {@code 5min}, {@code 1h30m} or {@code 0}.
     *
     * @throws IllegalArgumentException if the text is invalid; the message describes valid values
     */
    public static Duration duration(String input) {
        String text = input.strip();
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        Matcher part = DURATION_PART.matcher(text);
        Duration sum = Duration.ZERO;
        int end = 0;
        while (end < text.length() && part.find(end) && part.start() == end) {
            Optional<ChronoUnit> unit = timeUnit(part.group(2));
            if (unit.isEmpty()) {
                break;
            }
            sum = sum.plus(Duration.of(Long.parseLong(part.group(1)), unit.get()));
            end = part.end();
        }
        if (text.isEmpty() || end < text.length()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration: write 10ms, 30s, 1h or 0");
        }
        return sum;
    }

    private static Optional<ChronoUnit> timeUnit(String name) {
        if (name.equals("M")) {
            // Ambiguous: it could mean months or minutes.
            return Optional.empty();
        }
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "us" -> Optional.of(ChronoUnit.MICROS);
            case "ms", "msec" -> Optional.of(ChronoUnit.MILLIS);
            case "s", "sec", "secs", "second", "seconds" -> Optional.of(ChronoUnit.SECONDS);
            case "m", "min", "mins", "minute", "minutes" -> Optional.of(ChronoUnit.MINUTES);
            case "h", "hr", "hrs", "hour", "hours" -> Optional.of(ChronoUnit.HOURS);
            case "d", "day", "days" -> Optional.of(ChronoUnit.DAYS);
            default -> Optional.empty();
        };
    }

    /** Formats a duration in the largest unit that represents it exactly. */
    static String formatDuration(Duration duration) {
        if (duration.isZero()) {
            return "0";
        }
        if (duration.toNanosPart() % 1_000_000 != 0) {
            return duration.toNanos() / 1000 + "us";
        }
        long millis = duration.toMillis();
        return millis % 3_600_000 == 0
                ? millis / 3_600_000 + "h"
                : millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    static ValueParser<String> oneOf(String... allowed) {
        List<String> choices = List.of(allowed);
        return text -> {
            String choice = text.toLowerCase(Locale.ROOT);
            if (!choices.contains(choice)) {
                throw new IllegalArgumentException("'" + text + "' must be one of " + String.join(", ", choices));
            }
            return choice;
        };
    }

    public static String nodeId(String text) {
        if (!NODE_ID.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a node ID: use at most 63 letters, digits, '.', '_' and '-'");
        }
        return text;
    }

    static String dnsName(String text) {
        if (!CertificateNames.isDnsName(text)) {
            throw new IllegalArgumentException("must be a DNS name, such as member.raftkv or *.db.corp");
        }
        return text;
    }

    static ListenAddress listenAddress(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        boolean bareIpv6 = host.indexOf(':') >= 0 && !(host.startsWith("[") && host.endsWith("]"));
        if (colon < 0 || bareIpv6 || text.contains("/") || text.isBlank()) {
            throw new IllegalArgumentException("'" + text + "' is not an address: write host:port or :port");
        }
        try {
            return new ListenAddress(
                    host, Math.toIntExact(requireRange(Integer.parseInt(text.substring(colon + 1)), 0, 65535)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' has no port number: write host:port or :port", e);
        }
    }

    static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("'" + text + "' is not a path", e);
        }
    }

    static ValueParser<Secret> secret(int bytesMin) {
        return text -> {
            if (text.getBytes(StandardCharsets.UTF_8).length < bytesMin) {
                throw new IllegalArgumentException("shorter than " + bytesMin + " bytes");
            }
            return new Secret(text);
        };
    }

    private static long requireRange(long number, long min, long max) {
        if (number < min || number > max) {
            throw new IllegalArgumentException(number + " is not between " + min + " and " + max);
        }
        return number;
    }
}
