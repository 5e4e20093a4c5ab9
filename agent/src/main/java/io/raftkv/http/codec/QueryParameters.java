package io.raftkv.http.codec;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.config.NameSuggester;
import io.raftkv.config.ValueParsers;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A strictly parsed query string. An unknown, repeated or malformed parameter causes a 400 that names it. */
public final class QueryParameters {
    public static final String WAIT = "wait";

    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final String INVALID_WAIT_MESSAGE =
            "query parameter 'wait' must be a duration of at most 10m, such as 500ms or 30s";

    private final Map<String, Bytes> values = new HashMap<>();
    private final boolean strict;

    /** @param allowed all parameters that the route accepts */
    public QueryParameters(String query, List<String> allowed) {
        this(query, allowed, true);
    }

    /** Parses as Consul does: unknown parameters are ignored, and the first of repeated parameters counts. */
    public static QueryParameters lenient(String query, List<String> known) {
        return new QueryParameters(query, known, false);
    }

    private QueryParameters(String query, List<String> allowed, boolean strict) {
        this.strict = strict;
        if (query == null || query.isEmpty()) {
            return;
        }
        for (int start = 0; start <= query.length(); ) {
            int ampersand = query.indexOf('&', start);
            int end = ampersand < 0 ? query.length() : ampersand;
            if (end > start) {
                add(query, start, end, allowed);
            }
            start = end + 1;
        }
    }

    private void add(String query, int start, int end, List<String> allowed) {
        int equals = query.indexOf('=', start);
        int nameEnd = equals < 0 || equals > end ? end : equals;
        String name;
        Bytes value;
        try {
            name = PercentEncoding.decode(query, start, nameEnd, true).toUtf8();
            value = nameEnd == end ? Bytes.EMPTY : PercentEncoding.decode(query, nameEnd + 1, end, true);
        } catch (IllegalArgumentException e) {
            if (!strict) {
                // The name is not quoted, because it may be a mistyped token parameter.
                throw badRequest("the query is not valid: " + e.getMessage());
            }
            throw badRequest("query parameter " + quoted(query.substring(start, nameEnd)) + ": " + e.getMessage());
        }
        if (!allowed.contains(name)) {
            if (!strict) {
                return;
            }
            throw badRequest("unknown query parameter " + quoted(name) + ": "
                    + (allowed.isEmpty() ? "this route accepts none" : NameSuggester.hint(name, allowed)));
        }
        if (values.putIfAbsent(name, value) != null && strict) {
            throw badRequest("query parameter " + quoted(name) + " is given twice");
        }
    }

    /** Encodes the known parameters as a query string. */
    public String encode() {
        return values.entrySet().stream()
                .map(parameter -> parameter.getKey() + "=" + PercentEncoding.encode(parameter.getValue()))
                .collect(Collectors.joining("&"));
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public Optional<Bytes> bytes(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public Optional<String> text(String name) {
        return bytes(name).map(Bytes::toUtf8);
    }

    public Instant time(String name, Instant fallback) {
        try {
            // In a query, the + of an offset arrives as a space.
            return text(name).map(text -> Instant.parse(text.replace(' ', '+'))).orElse(fallback);
        } catch (DateTimeParseException e) {
            throw badRequest("query parameter " + quoted(name) + " must be a time such as 2026-01-02T03:04:05Z");
        }
    }

    public boolean flag(String name) {
        return text(name)
                .map(text -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "true", "1" -> true;
                    case "false", "0" -> false;
                    default -> throw badRequest("query parameter " + quoted(name) + " must be true or false");
                })
                .orElse(false);
    }

    /** Parses an integer within bounds. Only ASCII digits are accepted, with no sign. */
    public int integer(String name, int fallback, int min, int max) {
        Optional<String> text = text(name);
        if (text.isEmpty()) {
            return fallback;
        }
        if (text.get().matches("[0-9]{1,9}")) {
            int value = Integer.parseInt(text.get());
            if (value >= min && value <= max) {
                return value;
            }
        }
        throw badRequest("query parameter " + quoted(name) + " must be a number from " + min + " to " + max);
    }

    /** Parses a number of up to 18 digits. */
    public Optional<Long> nonNegativeLong(String name) {
        Optional<String> text = text(name);
        if (text.isPresent() && !text.get().matches("[0-9]{1,18}")) {
            throw badRequest("query parameter " + quoted(name) + " must be a number of at most 18 digits");
        }
        return text.map(Long::parseLong);
    }

    /** Returns whether a raw query string contains {@code wait}, even if the name is percent-encoded. */
    public static boolean hasWait(String query) {
        return Arrays.stream(query.split("&", -1)).anyMatch(QueryParameters::isWait);
    }

    public static String withoutWait(String query) {
        return Arrays.stream(query.split("&", -1))
                .filter(parameter -> !isWait(parameter))
                .collect(Collectors.joining("&"));
    }

    private static boolean isWait(String parameter) {
        int equals = parameter.indexOf('=');
        try {
            return equals > 0
                    && PercentEncoding.decode(parameter, 0, equals, true)
                            .toUtf8()
                            .equals(WAIT);
        } catch (IllegalArgumentException rejectedLater) {
            return false;
        }
    }

    /** Returns how long the client wants to wait for a change. */
    public Optional<Duration> waitTimeout() {
        try {
            Optional<Duration> waitTimeout = text(WAIT).map(ValueParsers::duration);
            if (waitTimeout.isPresent() && waitTimeout.get().compareTo(WAIT_MAX) > 0) {
                throw badRequest(INVALID_WAIT_MESSAGE);
            }
            return waitTimeout;
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw badRequest(INVALID_WAIT_MESSAGE);
        }
    }

    public static ApiException badRequest(String message) {
        return new ApiException(ErrorCode.BAD_REQUEST, message);
    }

    /** Quotes a name for an error message, truncating it if necessary. */
    private static String quoted(String name) {
        return "'" + (name.length() > 64 ? name.substring(0, 64) + "..." : name) + "'";
    }
}
