package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** One deterministic change to the state, as written to the log. */
public sealed interface Command {

    /** Dispatches to the matching visitor method, so that a new command compiles only once every visitor handles it. */
    <R> R accept(Visitor<R> visitor);

    /** Returns the oldest {@link FormatVersions format version} that can encode this command. */
    int formatVersion();

    /**
     * Estimates the stored data that applying this command may hold in memory. A command of a few bytes can load megabytes,
     * so log entries and apply batches are limited by this estimate as well as by their encoded size.
     */
    default int loadedBytesMax() {
        return 0;
    }

    /** A visitor with one method per command type. */
    interface Visitor<R> {
        R write(Write write);

        R openEpoch(OpenEpoch openEpoch);

        R openSession(OpenSession openSession);

        R endSession(EndSession endSession);

        R expire(Expire expire);

        R enableConsul(EnableConsul enable);

        R transaction(Transaction transaction);

        R prune(Prune prune);

        R enableHistory(EnableHistory enable);

        R pruneHistory(PruneHistory prune);

        R rangeTransaction(RangeTransaction transaction);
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
        public int formatVersion() {
            if (Mutation.anyFlagged(mutations)) {
                return FormatVersions.CONSUL;
            }
            return Mutation.anyTimed(mutations) ? FormatVersions.TTL : FormatVersions.INITIAL;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.write(this);
        }
    }

    /**
     * The first command of a new epoch. Raises the revision counter so that revisions lost in a restore are not
     * reused. Has no effect if the epoch is already open.
     *
     * <p>An epoch's number is the second in which it was opened, and each second has its own range of 2^21 revisions,
     * more than a cluster can issue in that time. The counter also rises by at least 2^32, in case the clock moved
     * backward. That minimum can put the counter ahead of the clock, in which case the next restore needs several of these
     * commands to exceed it ({@code agent/docs/adr/0004-determinism-time-revisions.md}). Until
     * the year 2106, the counter stays below 2^53, the limit up to which many JSON clients parse integers exactly.
     */
    record OpenEpoch(long epoch) implements Command {
        private static final long REVISION_BUMP_MIN = 1L << 32;
        private static final int REVISIONS_PER_SECOND_BITS = 21;
        /** The largest epoch that is treated as a time. A forged archive may contain a larger one. */
        private static final long EPOCH_IN_SECONDS_MAX = 1L << 32;

        /** The time that the clock needs to catch up with the minimum increase. */
        public static final long MINIMUM_INCREASE_SECONDS = secondOf(REVISION_BUMP_MIN);

        /** Returns the Unix second whose range contains the revision. */
        public static long secondOf(long revision) {
            return revision >> REVISIONS_PER_SECOND_BITS;
        }

        public OpenEpoch {
            Check.argument(epoch >= 1, "epochs start at 1: %s", epoch);
        }

        @Override
        public int formatVersion() {
            return FormatVersions.INITIAL;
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
     * @param ttlMillis 0 if the session never expires, which requires options
     * @param by the caller's name; empty if unauthenticated
     * @param options {@code null} for a session that deletes its keys and has no lock delay
     */
    record OpenSession(long ttlMillis, Bytes name, Bytes by, SessionOptions options) implements Command {
        public OpenSession {
            Check.argument(ttlMillis > 0 || (ttlMillis == 0 && options != null), "invalid TTL: %s ms", ttlMillis);
        }

        public OpenSession(long ttlMillis, Bytes name, Bytes by) {
            this(ttlMillis, name, by, null);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.openSession(this);
        }

        @Override
        public int formatVersion() {
            return options == null ? FormatVersions.TTL : FormatVersions.CONSUL;
        }
    }

    /**
     * Ends a session, and deletes or releases up to {@link #KEYS_MAX} of its keys. The command must be repeated for any
     * remaining keys.
     *
     * @param expiredInTerm 0 if the client closed the session; otherwise the term of the leader that detected the
     *     expiry. In any other term the command has no effect, because an intervening leader may have acknowledged a
     *     renewal
     */
    record EndSession(long id, long expiredInTerm) implements Command {
        public static final int KEYS_MAX = 1000;
        /** A command stops releasing keys once it has rewritten this many bytes. */
        public static final int RELEASED_BYTES_MAX = 256 << 10;

        public EndSession {
            Check.argument(id > 0, "invalid session ID: %s", id);
            Check.argument(expiredInTerm >= 0, "term is negative: %s", expiredInTerm);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.endSession(this);
        }

        @Override
        public int loadedBytesMax() {
            return RELEASED_BYTES_MAX;
        }

        @Override
        public int formatVersion() {
            return FormatVersions.TTL;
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

        @Override
        public int formatVersion() {
            return FormatVersions.TTL;
        }
    }

    /** Switches the state to format version 3, in which deletions leave tombstones. Repeating it changes the name. */
    record EnableConsul(Bytes datacenter) implements Command {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.enableConsul(this);
        }

        @Override
        public int formatVersion() {
            return FormatVersions.CONSUL;
        }
    }

    /** Runs steps on client keys in order. Each step sees the earlier steps, and all or none of them take effect. */
    record Transaction(List<TransactionStep> steps) implements Command {
        /** Limits the keys that all prefix steps of one transaction read or delete. */
        public static final int PREFIX_KEYS_MAX = 10_000;
        /** Limits the size of one transaction's results, together with the names of the keys that it deletes by prefix. */
        public static final int RESULT_BYTES_MAX = 8 << 20;

        public Transaction {
            steps = List.copyOf(steps);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.transaction(this);
        }

        @Override
        public int loadedBytesMax() {
            for (TransactionStep step : steps) {
                if (step.type().loadsData()) {
                    return RESULT_BYTES_MAX;
                }
            }
            return 0;
        }

        @Override
        public int formatVersion() {
            return FormatVersions.CONSUL;
        }
    }

    /**
     * Raises the revision floor. Then removes those of the given system records that are tombstones at or below the floor,
     * or lock delays that have ended.
     */
    record Prune(long floor, List<Bytes> records) implements Command {
        public Prune {
            records = List.copyOf(records);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.prune(this);
        }

        @Override
        public int formatVersion() {
            return FormatVersions.CONSUL;
        }
    }

    /**
     * Switches the state to format version 4, which retains replaced values. Repeating it changes the limits.
     *
     * @param revisionAbove a number that all later revisions exceed. If the counter must jump, the history starts again
     */
    record EnableHistory(long maxAgeMillis, long maxBytes, long revisionAbove) implements Command {
        /** Keeps revisions exact in JSON, and below the range of any epoch that a restore opens. */
        public static final long REVISION_ABOVE_MAX = 1L << 50;

        public EnableHistory {
            Check.argument(maxAgeMillis > 0 && maxBytes > 0, "the history's limits must be positive");
            Check.argument(
                    revisionAbove >= 0 && revisionAbove <= REVISION_ABOVE_MAX, "invalid revision: %s", revisionAbove);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.enableHistory(this);
        }

        @Override
        public int formatVersion() {
            return FormatVersions.HISTORY;
        }
    }

    /** Raises the history's floor, and removes up to {@link #CHANGES_MAX} of the changes below the floor. */
    record PruneHistory(long floor) implements Command {
        public static final int CHANGES_MAX = 5000;

        @Override
        public int loadedBytesMax() {
            return 256 * CHANGES_MAX;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pruneHistory(this);
        }

        @Override
        public int formatVersion() {
            return FormatVersions.HISTORY;
        }
    }

    /**
     * Runs one of two branches atomically, depending on whether all conditions hold. Each operation sees the earlier
     * operations, but all conditions, including nested ones, see the state before the outermost transaction. The limits
     * of {@link Transaction} apply.
     */
    record RangeTransaction(List<RangeCondition> conditions, List<RangeStep> success, List<RangeStep> failure)
            implements Command, RangeStep {
        /** The number of levels of transactions within a transaction. */
        public static final int NESTING_MAX = 8;

        /** Switches the state to format version 5, as any transaction with a nested one does, and changes no key. */
        public static final RangeTransaction ENABLE_NESTING = of(new RangeTransaction(List.of(), List.of(), List.of()));

        public RangeTransaction {
            conditions = List.copyOf(conditions);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
            Check.argument(
                    Math.max(nestingOf(success), nestingOf(failure)) <= NESTING_MAX,
                    "transactions are nested too deeply");
        }

        public static RangeTransaction of(RangeStep step) {
            return new RangeTransaction(List.of(), List.of(step), List.of());
        }

        public List<RangeStep> branch(boolean succeeded) {
            return succeeded ? success : failure;
        }

        private List<RangeStep> steps() {
            List<RangeStep> both = new ArrayList<>(success);
            both.addAll(failure);
            return both;
        }

        @Override
        public List<RangeOperation> operations() {
            List<RangeOperation> all = new ArrayList<>();
            steps().forEach(step -> all.addAll(step.operations()));
            return all;
        }

        /** Returns the conditions of this transaction and of those within it. */
        public List<RangeCondition> allConditions() {
            List<RangeCondition> all = new ArrayList<>(conditions);
            for (RangeStep step : steps()) {
                if (step instanceof RangeTransaction nested) {
                    all.addAll(nested.allConditions());
                }
            }
            return all;
        }

        /** Returns the number of levels of transactions within this one. */
        public int nesting() {
            return Math.max(nestingOf(success), nestingOf(failure));
        }

        private static int nestingOf(List<RangeStep> branch) {
            int levels = 0;
            for (RangeStep step : branch) {
                if (step instanceof RangeTransaction nested) {
                    levels = Math.max(levels, 1 + nested.nesting());
                }
            }
            return levels;
        }

        /** Returns a copy in which the conditions and operations of all levels are replaced. */
        public RangeTransaction map(UnaryOperator<RangeCondition> condition, UnaryOperator<RangeOperation> operation) {
            UnaryOperator<RangeStep> replace = step -> step instanceof RangeTransaction nested
                    ? nested.map(condition, operation)
                    : operation.apply((RangeOperation) step);
            return new RangeTransaction(
                    conditions.stream().map(condition).toList(),
                    success.stream().map(replace).toList(),
                    failure.stream().map(replace).toList());
        }

        public boolean writes() {
            return anyOperation(RangeOperation::writes);
        }

        public boolean anyOperation(Predicate<RangeOperation> test) {
            for (RangeOperation operation : operations()) {
                if (test.test(operation)) {
                    return true;
                }
            }
            return false;
        }

        /** Returns whether the result depends on the order of values, which an offline replay of the log does not know. */
        public boolean ordersValues() {
            return allConditions().stream()
                            .anyMatch(condition -> condition.comparison().ordersValues())
                    || anyOperation(operation ->
                            operation instanceof RangeOperation.Read read && read.sortBy() == KeyField.VALUE);
        }

        /** Reads are not counted, because nearly every transaction has one. The state machine limits their results. */
        @Override
        public int loadedBytesMax() {
            return anyOperation(operation -> operation instanceof RangeOperation.Put put
                            ? put.keepsValue()
                            : operation.writes() && !operation.range().isSingleKey())
                    ? Transaction.RESULT_BYTES_MAX
                    : 0;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.rangeTransaction(this);
        }

        @Override
        public int formatVersion() {
            return nesting() > 0 ? FormatVersions.NESTING : FormatVersions.HISTORY;
        }
    }
}
