package io.raftkv.command;

import io.raftkv.util.Check;

/**
 * The term and index of an entry in the replicated log. Indexes start at 1; index 0 is the position before the first
 * entry. Positions are ordered by term first, as Raft compares logs (Raft paper, section 5.4.1).
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    public static final LogPosition START = new LogPosition(0, 0);

    public LogPosition {
        Check.argument(term >= 0, "term is negative: %s", term);
        Check.argument(index >= 0, "index is negative: %s", index);
    }

    /** Returns whether one log cannot contain both positions, because its terms never decrease. */
    public boolean contradicts(LogPosition other) {
        return term != other.term && Long.compare(term, other.term) != Long.compare(index, other.index);
    }

    @Override
    public int compareTo(LogPosition other) {
        int byTerm = Long.compare(term, other.term);
        return byTerm != 0 ? byTerm : Long.compare(index, other.index);
    }
}
