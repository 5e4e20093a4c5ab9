package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/** One deterministic change to the state, as written to the log. */
public sealed interface Command {

    /** Calls the case of {@code visitor} that fits: a new command compiles only when every reader handles it. */
    <R> R accept(Visitor<R> visitor);

    /** Whether it is about keys that end or about sessions, which version 1 of the format cannot say. */
    default boolean isTimed() {
        return true;
    }

    /** One branch per command. */
    interface Visitor<R> {
        R write(Write write);

        R openEpoch(OpenEpoch openEpoch);

        R openSession(OpenSession openSession);

        R endSession(EndSession endSession);

        R expire(Expire expire);
    }

    /**
     * Changes some keys of one space: all of the mutations, in order, if every condition holds, else none. A single
     * put is a write of one mutation; compare-and-set is a write with a condition; a batch is a write of many.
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
     * The first command of a new epoch: raises the revision counter, so that a revision handed out in a future that was
     * lost never matches again. Applied for an epoch that is already open, it changes nothing.
     *
     * <p>An epoch is the second in which it was opened, and each second has 2^21 revisions of its own, more than
     * anybody can hand out: so two restores of one backup, on disks that know nothing of each other, give no revision
     * twice. The counter also rises by 2^32 at least, for clocks that went back. Up to the year 2106 it stays below
     * 2^53, which is as far as many clients read a number of JSON exactly.
     */
    record OpenEpoch(long epoch) implements Command {
        private static final long REVISION_BUMP_MIN = 1L << 32;
        private static final int REVISIONS_PER_SECOND_BITS = 21;
        /** Whoever made up an archive may have made up a higher one. */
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
         * Where the counter stands when the epoch is open.
         *
         * @param before where it stood; at most {@code Long.MAX_VALUE} - 2^32
         */
        public long revisionAfter(long before) {
            long epochBase = epoch <= EPOCH_IN_SECONDS_MAX ? epoch << REVISIONS_PER_SECOND_BITS : 0;
            return Math.max(Math.addExact(before, REVISION_BUMP_MIN), epochBase);
        }
    }

    /**
     * Opens a session. Its id is the revision at which this happens.
     *
     * @param by who opens it; empty for somebody without credentials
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
     * Ends a session and deletes its keys. Of more than {@link #KEYS_MAX} keys the rest is left to a repetition.
     *
     * @param expiredInTerm 0 if its client closes it. Else the term of the leader that found its time over: in any other
     *     the command does nothing, because a leader in between may have confirmed a renewal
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

    /** Deletes each of these keys if it still has that revision, and the service clock has reached its deadline. */
    record Expire(List<Condition.RevisionIs> keys) implements Command {
        /** Only brings the service clock into the log. */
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
