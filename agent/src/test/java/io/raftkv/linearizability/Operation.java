package io.raftkv.linearizability;

import java.util.Locale;

/**
 * One request and its outcome.
 *
 * @param number the operation's position in invocation order
 * @param client a label for the client and the node that it contacted, used in reports
 * @param invoked the time in nanoseconds just before the request was sent
 * @param returned the time in nanoseconds just after the response arrived, or {@link #NEVER} if the outcome is unknown
 */
public record Operation(int number, String client, long invoked, long returned, Request request, Outcome outcome) {
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (returned < invoked) {
            throw new IllegalArgumentException("returned before it was invoked: " + request);
        }
        if (outcome instanceof Outcome.Unknown != (returned == NEVER)) {
            throw new IllegalArgumentException("only an unknown outcome never returns: " + request);
        }
    }

    public boolean isUnknown() {
        return outcome instanceof Outcome.Unknown;
    }

    /** Formats the operation as one line, with times in milliseconds since {@code origin}. */
    public String describe(long origin) {
        return String.format(
                Locale.ROOT,
                "#%d %s [%.3f, %s] %s -> %s",
                number,
                client,
                (invoked - origin) / 1e6,
                isUnknown() ? "…" : String.format(Locale.ROOT, "%.3f", (returned - origin) / 1e6),
                request,
                outcome);
    }
}
