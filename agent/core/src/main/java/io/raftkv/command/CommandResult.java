package io.raftkv.command;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The outcome of applying one command. Failures are represented as values, never as exceptions. */
public sealed interface CommandResult {

    /**
     * The write took effect.
     *
     * @param revision the revision counter after it
     * @param mutations one result per mutation, in order
     */
    record Written(long revision, List<MutationResult> mutations) implements CommandResult {
        public Written {
            mutations = List.copyOf(mutations);
        }
    }

    /**
     * A condition did not hold, so nothing changed.
     *
     * @param index the condition's zero-based index
     * @param actualRevision the key's revision; 0 if the key is absent
     */
    record ConditionFailed(int index, Bytes key, long actualRevision) implements CommandResult {}

    /** The epoch is open. */
    record EpochOpened(long epoch, long revision) implements CommandResult {}

    record SessionOpened(long id) implements CommandResult {}

    /**
     * The session was ended.
     *
     * @param whole false if keys remain and the command must be repeated
     */
    record SessionEnded(boolean whole) implements CommandResult {}

    /** The session has ended or never existed; nothing changed. */
    record SessionGone(long id) implements CommandResult {}

    /**
     * Expired keys were deleted.
     *
     * @param keys the number of deleted keys
     */
    record Expired(int keys) implements CommandResult {}

    /**
     * All steps of a transaction succeeded.
     *
     * @param entries the results of the steps, in order
     * @param overwrites the number of puts to existing keys
     * @param keysLeft whether a {@link StepType#DELETE_PREFIX_PART} must be repeated
     */
    record Committed(List<KeyEntry> entries, int puts, int overwrites, int deletes, boolean keysLeft)
            implements CommandResult {}

    /**
     * A branch of a {@link Command.RangeTransaction} ran.
     *
     * @param succeeded whether the conditions held
     * @param nestedOutcomes the same for each nested transaction that ran, depth first
     * @param revision the revision counter after it
     * @param results one result per operation that ran, or empty if the results were discarded for lack of memory
     */
    record Branched(
            boolean succeeded,
            List<Boolean> nestedOutcomes,
            long revision,
            Optional<List<RangeResult>> results,
            int puts,
            int overwrites,
            int deletes)
            implements CommandResult {
        public Branched withoutResults() {
            return new Branched(succeeded, nestedOutcomes, revision, Optional.empty(), puts, overwrites, deletes);
        }
    }

    /**
     * A transaction changed nothing.
     *
     * @param failures the failed steps by their zero-based index
     */
    record Aborted(SortedMap<Integer, StepFailure> failures) implements CommandResult {}

    /** A command that has no result was applied. */
    record Done() implements CommandResult {}
}
