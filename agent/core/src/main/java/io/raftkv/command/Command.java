package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/** One deterministic change to the state, as written to the log. */
public sealed interface Command {

    /** Dispatches to the matching visitor method, so that a new command compiles only once every visitor handles it. */
    <R> R accept(Visitor<R> visitor);

    /** Returns whether this command involves TTLs or sessions, which format version 1 cannot encode. */
    default boolean isTimed() {
        return true;
    }

    /** A visitor with one method per command type. */
    interface Visitor<R> {
        R write(Write write);

        R openEpoch(OpenEpoch openEpoch);

        R openSession(OpenSession openSession);

        R endSession(EndSession endSession);

        R expire(Expire expire);
    }

    /**
     * Applies mutations to one namespace, atomically and in order, if every condition holds. A single put has one
     * mutation, a compare-and-set adds a condition, and a batch has many mutations.
     */
    record Write(KeyNamespace space, List<Condition> conditions, List<Mutation> mutations) implements Command {
        public Write {
            conditions = List.copyOf(conditions);
            mutations = List.copyOf(mutations);
            Check.argument(!mutations.isEmpty() || !conditions.isEmpty(), "a write needs a mutation or a condition");
            Check.argument(space == KeyNamespace.DATA || !Mutation.anyTimed(mutations), "only client keys can expire");
        }

        @Override
        public boolean isTimed() {
            return Mutation.anyTimed(mutations);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.write(this);
        }
    }

    /**
     * The first command of a new epoch. Raises the revision counter so that revisions lost in a restore are never
     * reused. Has no effect if the epoch is already open.
     *
     * <p>An epoch's number is the second in which it was opened, and each second has its own range of 2^21 revisions,
     * more than a cluster can issue in that time. Two independent restores of the same backup therefore never issue the
     * same revision. The counter also rises by at least 2^32, in case the clock moved backward. Until the year 2106, it
     * stays below 2^53, the limit up to which many JSON clients parse integers exactly.
     */
    record OpenEpoch(long epoch) implements Command {
        private static final long REVISION_BUMP_MIN = 1L << 32;
        private static final int REVISIONS_PER_SECOND_BITS = 21;
        /** The largest epoch that is treated as a time. A forged archive may contain a larger one. */
        private static final long EPOCH_IN_SECONDS_MAX = 1L << 32;

        public OpenEpoch {
            Check.argument(epoch >= 1, "epochs start at 1: %s", epoch);
        }

        @Override
        public boolean isTimed() {
            return false;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.openEpoch(this);
        }

        /**
         * Returns the revision counter after the epoch is opened.
         *
         * @param before the previous value; at most {@code Long.MAX_VALUE} - 2^32
         */
        public long revisionAfter(long before) {
            long epochBase = epoch <= EPOCH_IN_SECONDS_MAX ? epoch << REVISIONS_PER_SECOND_BITS : 0;
            return Math.max(Math.addExact(before, REVISION_BUMP_MIN), epochBase);
        }
    }

    /**
     * Opens a session, whose ID is the revision at which it is opened.
     *
     * @param by the caller's name; empty if unauthenticated
     */
    record OpenSession(long ttlMillis, Bytes name, Bytes by) implements Command {
        public OpenSession {
            Check.argument(ttlMillis > 0, "invalid TTL: %s ms", ttlMillis);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.openSession(this);
        }
    }

    /**
     * Ends a session and deletes up to {@link #KEYS_MAX} of its keys. The command must be repeated for any remaining
     * keys.
     *
     * @param expiredInTerm 0 if the client closed the session; otherwise the term of the leader that detected the
     *     expiry. In any other term the command has no effect, because an intervening leader may have acknowledged a
     *     renewal
     */
    record EndSession(long id, long expiredInTerm) implements Command {
        public static final int KEYS_MAX = 1000;

        public EndSession {
            Check.argument(id > 0, "invalid session ID: %s", id);
            Check.argument(expiredInTerm >= 0, "term is negative: %s", expiredInTerm);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.endSession(this);
        }
    }

    /** Deletes each key that still has the given revision and whose deadline has passed on the service clock. */
    record Expire(List<Condition.RevisionIs> keys) implements Command {
        /** Records the service clock in the log without expiring any key. */
        public static final Expire TICK = new Expire(List.of());

        public Expire {
            keys = List.copyOf(keys);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.expire(this);
        }
    }
}
