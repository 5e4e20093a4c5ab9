package io.raftkv.ctl.feature.access;

import io.raftkv.api.access.StoredToken;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** Parses the {@code --expires} option and formats token expiry times. */
final class TokenExpiryOption {
    private static final Pattern YEARS = Pattern.compile("(\\d{1,3})\\s*(?:y|years?)");
    private static final Duration MAX = Duration.ofDays(365_000);
    private static final Duration SOON = Duration.ofDays(2);

    /** Allows for the time at a prompt, and for the difference between this machine's clock and the leader's. */
    private static final Duration TTL_TOLERANCE = Duration.ofMinutes(5);

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description =
                    "Time until the token expires, such as 12h, 90d, 2y or 'never' (default: 1y for a new token, and the token's TTL for a rotation).")
    private String text = "1y";

    /** Returns the expiry time in epoch milliseconds, or {@code null} if the token never expires. */
    Long expiryMillis() {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (word.equals("never")) {
            return null;
        }
        try {
            Matcher years = YEARS.matcher(word);
            Duration ttl =
                    years.matches() ? Duration.ofDays(365 * Long.parseLong(years.group(1))) : HumanDuration.parse(text);
            if (ttl.toSeconds() >= 1 && ttl.compareTo(MAX) <= 0) {
                return Instant.now().plus(ttl).toEpochMilli();
            }
        } catch (IllegalArgumentException ignored) {
            // Reported below, because the parser's message does not mention years or "never".
        }
        throw CtlException.usage(
                "--expires: '" + text + "' is not a valid duration", "use a value such as 12h, 90d, 2y or never");
    }

    /** Returns whether the token's current secret was issued with this TTL. */
    boolean matches(StoredToken token) {
        Long expiry = expiryMillis();
        if (expiry == null || token.expiresMs() == null) {
            return Objects.equals(expiry, token.expiresMs());
        }
        return Math.abs(expiry - renewedExpiryMillis(token)) <= TTL_TOLERANCE.toMillis();
    }

    /**
     * Returns the expiry time that gives a new secret the current secret's TTL, or {@code null} if the token never expires.
     * The stored times come from two clocks, so the TTL is rounded. Otherwise, their offset would add up over rotations.
     */
    static Long renewedExpiryMillis(StoredToken token) {
        if (token.expiresMs() == null) {
            return null;
        }
        long ttlMillis = token.expiresMs() - token.secrets().get(0).sinceMs();
        long unitMillis = Duration.ofMillis(ttlMillis).toMinutes() < 20 ? 1000 : 60_000;
        return System.currentTimeMillis() + Math.max(1, (ttlMillis + unitMillis / 2) / unitMillis) * unitMillis;
    }

    /**
     * Formats the date, and includes the time of day if it is close to the present.
     *
     * @param millis the expiry time, or {@code null} for never
     */
    static String formatExpiry(Long millis) {
        if (millis == null) {
            return "never";
        }
        Instant time = Instant.ofEpochMilli(millis);
        boolean near = Duration.between(Instant.now(), time).abs().compareTo(SOON) < 0;
        return DateTimeFormatter.ofPattern(near ? "uuuu-MM-dd HH:mm" : "uuuu-MM-dd", Locale.ROOT)
                .format(time.atZone(ZoneId.systemDefault()));
    }

    /** Returns text such as {@code until 2027-12-22} or {@code with no expiration}. */
    static String describeValidity(Long millis) {
        return millis == null ? "with no expiration" : "until " + formatExpiry(millis);
    }
}
