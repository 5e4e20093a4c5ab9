package io.raftkv.ctl.feature.lock;

import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a holder tells others of itself. Agents keep no times of keys, so the time is part of the text.
 *
 * @param who such as {@code ada@ops1 pid 4711}
 * @param program without its arguments, which may be secret
 * @param chosenValue stands in the key in place of all this
 */
record HolderInfo(String key, String who, String program, Optional<String> chosenValue) {
    private static final Pattern STAMPED = Pattern.compile("(?s)(.*), since ([0-9T:-]{19}Z)");
    /** Leaves room for the rest in the name of a session. */
    private static final int USER_AND_HOST_MAX = 72;

    private static final int MAX_DISPLAY_LENGTH = 200;

    static HolderInfo of(String key, OperatorIdentity operator, String program, Optional<String> chosenValue) {
        String user = operator.sudoUser() == null ? operator.user() : operator.sudoUser();
        String userAndHost =
                truncate((user + "@" + operator.host()).replaceAll("[^\\x20-\\x7e]", "?"), USER_AND_HOST_MAX);
        return new HolderInfo(
                key, userAndHost + " pid " + ProcessHandle.current().pid(), program, chosenValue);
    }

    String value(Instant now) {
        return chosenValue.orElse(who + ": " + program + ", since " + now.truncatedTo(ChronoUnit.SECONDS));
    }

    String sessionName(Instant now) {
        return who + ", asked at " + now.truncatedTo(ChronoUnit.SECONDS);
    }

    /** The time in a value that {@link #value} has made; empty for any other. */
    static Optional<Instant> acquiredAt(String value) {
        Matcher parts = STAMPED.matcher(value);
        try {
            return parts.matches() ? Optional.of(Instant.parse(parts.group(2))) : Optional.empty();
        } catch (DateTimeException malformed) {
            return Optional.empty();
        }
    }

    /** A value for people. */
    static String summarize(String value) {
        return truncate(value, MAX_DISPLAY_LENGTH).replaceAll("\\R", " ");
    }

    /** The same, with its age if it tells one. The holder's clock may be ahead. */
    static String summarizeWithAge(String value, Instant now) {
        String shown = summarize(value);
        return acquiredAt(value)
                .filter(acquiredAt -> !acquiredAt.isAfter(now))
                .map(acquiredAt -> shown + " (" + HumanDuration.format(Duration.between(acquiredAt, now)) + " ago)")
                .orElse(shown);
    }

    private static String truncate(String text, int maxLength) {
        return text.length() <= maxLength ? text : text.substring(0, maxLength) + "...";
    }
}
