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

    private static final int SHOWN_MAX = 200;

    static HolderInfo of(String key, OperatorIdentity operator, String program, Optional<String> chosenValue) {
        String user = operator.sudoUser() == null ? operator.user() : operator.sudoUser();
        String place = shortened((user + "@" + operator.host()).replaceAll("[^\\x20-\\x7e]", "?"), USER_AND_HOST_MAX);
        return new HolderInfo(key, place + " pid " + ProcessHandle.current().pid(), program, chosenValue);
    }

    String value(Instant now) {
        return chosenValue.orElse(who + ": " + program + ", since " + now.truncatedTo(ChronoUnit.SECONDS));
    }

    String sessionName(Instant now) {
        return who + ", asked at " + now.truncatedTo(ChronoUnit.SECONDS);
    }

    /** The time in a value that {@link #value} has made; empty for any other. */
    static Optional<Instant> since(String value) {
        Matcher parts = STAMPED.matcher(value);
        try {
            return parts.matches() ? Optional.of(Instant.parse(parts.group(2))) : Optional.empty();
        } catch (DateTimeException notOurs) {
            return Optional.empty();
        }
    }

    /** A value for people. */
    static String line(String value) {
        return shortened(value, SHOWN_MAX).replaceAll("\\R", " ");
    }

    /** The same, with its age if it tells one. The holder's clock may be ahead. */
    static String words(String value, Instant now) {
        String shown = line(value);
        return since(value)
                .filter(since -> !since.isAfter(now))
                .map(since -> shown + " (" + HumanDuration.of(Duration.between(since, now)) + " ago)")
                .orElse(shown);
    }

    private static String shortened(String text, int most) {
        return text.length() <= most ? text : text.substring(0, most) + "...";
    }
}
