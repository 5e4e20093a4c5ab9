package io.raftkv.command;

import io.raftkv.util.Check;
import io.raftkv.util.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first entry with commands in one Raft term.
 *
 * @param previous the applied position just before the entry, in an earlier term; {@link LogPosition#START} if this
 *     term begins its epoch
 * @param fingerprint a digest of the entry's timestamp and the state after the entry, as 16 hexadecimal digits
 */
public record TermStart(LogPosition previous, LogPosition position, String fingerprint) {
    private static final int FINGERPRINT_DIGITS = 16;
    private static final Pattern TEXT = Pattern.compile("(\\d+)/(\\d+)-(\\d+)/([1-9]\\d*):([0-9a-f]{16})");

    public static TermStart of(LogPosition previous, LogPosition position, long stampMillis, String stateHash) {
        String digest = Sha256.of((stampMillis + " " + stateHash).getBytes(StandardCharsets.UTF_8));
        return new TermStart(previous, position, digest.substring(0, FINGERPRINT_DIGITS));
    }

    static TermStart parse(String text) {
        Matcher fields = TEXT.matcher(text);
        Check.argument(fields.matches(), "the lineage is malformed");
        return new TermStart(
                new LogPosition(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2))),
                new LogPosition(Long.parseLong(fields.group(3)), Long.parseLong(fields.group(4))),
                fields.group(5));
    }

    /** Returns whether a log with this term start cannot contain the position. */
    boolean contradicts(LogPosition other) {
        // A leader begins its term with an entry that has no commands (Raft paper, section 8).
        boolean replacedByElection = other.term() < position.term() && other.index() == position.index() - 1;
        return replacedByElection || previous.contradicts(other) || position.contradicts(other);
    }

    TermStart beginningEpoch() {
        return new TermStart(LogPosition.START, position, fingerprint);
    }

    /** Returns whether this term begins its epoch, and the position is an entry of an earlier term. */
    boolean beginsEpochAfter(LogPosition other) {
        return previous.equals(LogPosition.START) && other.index() > 0 && other.term() < position.term();
    }

    /** Returns whether one log cannot contain both term starts. */
    boolean contradicts(TermStart other) {
        if (position.term() == other.position.term()) {
            return !position.equals(other.position) || !fingerprint.equals(other.fingerprint);
        }
        return contradicts(other.position) || other.contradicts(position);
    }

    @Override
    public String toString() {
        return previous.term() + "/" + previous.index() + "-" + position.term() + "/" + position.index() + ":"
                + fingerprint;
    }
}
