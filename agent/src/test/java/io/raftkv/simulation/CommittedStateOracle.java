package io.raftkv.simulation;

import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Records one group's committed entries independently of any node, and computes the expected state from them. */
final class CommittedStateOracle {
    private static final long REVISIONS_PER_EPOCH = 1L << 32;

    private final long epoch;
    private final MemoryKeySpace keySpace;
    private final KvStateMachine reference;
    private final TreeMap<Long, WalEntry> entries = new TreeMap<>();
    private final TreeMap<Long, List<CommandResult>> results = new TreeMap<>();
    private final TreeMap<Long, StateHeader> headers = new TreeMap<>();
    private final MembershipOracle membership;
    private long committed;

    /** @param initialState the state from which the group was bootstrapped */
    CommittedStateOracle(long epoch, MemoryKeySpace initialState) {
        this.epoch = epoch;
        this.keySpace = initialState;
        this.reference = new KvStateMachine(initialState);
        this.committed = initialState.header().applied().index();
        this.membership = new MembershipOracle(initialState);
        headers.put(committed, initialState.header());
    }

    MembershipOracle membership() {
        return membership;
    }

    long committed() {
        return committed;
    }

    MemoryKeySpace keySpace() {
        return keySpace;
    }

    void commit(WalEntry entry) {
        require(entry.index() == committed + 1, "entry %d committed after %d", entry.index(), committed);
        committed = entry.index();
        entries.put(committed, entry);
        if (entry.type() != WalEntryType.DATA) {
            return;
        }
        StateHeader before = keySpace.header();
        KvStateMachine.AppliedEntry applied =
                reference.apply(new LogPosition(entry.term(), entry.index()), CommandCodec.decode(entry.payload()));
        results.put(committed, applied.results());
        headers.put(committed, applied.header());
        StateHeader after = applied.header();
        membership.onCommitted(committed, applied.changes(), after.epoch() >= epoch);
        require(after.revision() >= before.revision(), "revision decreased from %s to %s", before, after);
        require(
                after.epoch() == before.epoch() || after.revision() >= before.revision() + REVISIONS_PER_EPOCH,
                "epoch %d started, but the revision only advanced from %d to %d",
                after.epoch(),
                before.revision(),
                after.revision());
    }

    /** Returns whether the entry matches the committed entry at its index, or true if none is recorded there. */
    boolean matchesCommitted(WalEntry entry) {
        WalEntry known = entries.get(entry.index());
        return known == null
                || known.term() == entry.term()
                        && known.type() == entry.type()
                        && Arrays.equals(known.payload(), entry.payload());
    }

    /** Returns the term of a committed entry, or 0 if the term is unknown. */
    long termAt(long index) {
        WalEntry known = entries.get(index);
        if (known != null) {
            return known.term();
        }
        StateHeader initialState = headers.firstEntry().getValue();
        return initialState.applied().index() == index ? initialState.applied().term() : 0;
    }

    /** Checks a node's state against the expected state at the node's applied index. */
    void checkState(String nodeId, StateHeader header) {
        if (header.applied().index() == 0) {
            return;
        }
        var known = headers.floorEntry(header.applied().index());
        if (known == null) {
            // A joining node replays entries that precede the group's initial state.
            return;
        }
        if (header.applied().index() > committed) {
            throw new Violation(nodeId + " has applied " + header.applied() + ", but the commit index is " + committed);
        }
        StateHeader expected = known.getValue();
        require(
                expected.hash().equals(header.hash())
                        && expected.revision() == header.revision()
                        && expected.keyCount() == header.keyCount(),
                "%s has state %s, expected %s",
                nodeId,
                header,
                expected);
    }

    /** Checks the results that a node computed for one entry. */
    void checkResults(String nodeId, long index, List<CommandResult> actual) {
        List<CommandResult> expected = results.get(index);
        require(expected == null || actual.equals(expected), "%s returns %s for entry %d", nodeId, actual, index);
    }

    /** Returns the state at a committed index, or empty if the index is outside this group's history. */
    Optional<StateHeader> headerAt(long index) {
        return Optional.ofNullable(headers.floorEntry(index))
                .filter(entry -> index <= committed)
                .map(Map.Entry::getValue);
    }

    private void require(boolean condition, String format, Object... arguments) {
        if (!condition) {
            throw new Violation("epoch " + epoch + ": " + String.format(format, arguments));
        }
    }
}
