package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Applies committed entries to a key space, in order, on one thread. */
public final class KvStateMachine {
    /** An agent that serves has no use for the values that were replaced, so none are read for it. */
    static final Consumer<KeyChange> NO_LISTENER = change -> {};

    private final KeySpace keySpace;
    private final Consumer<KeyChange> listener;
    private final StateHasher hasher = new StateHasher();
    private final ValueMetadataCache recent =
            new ValueMetadataCache(Runtime.getRuntime().maxMemory());
    /** The state that {@link #recent} knows; {@code null} while it changes. */
    private StateHash cachedStateHash;

    public KvStateMachine(KeySpace keySpace) {
        this(keySpace, NO_LISTENER);
    }

    /** @param listener hears every change to a key in order, also one that the next command undoes */
    public KvStateMachine(KeySpace keySpace, Consumer<KeyChange> listener) {
        this.keySpace = keySpace;
        this.listener = listener;
    }

    /** The effect of one entry: a result per command, and the net changes that were committed. */
    public record AppliedEntry(List<CommandResult> results, ChangeSet changes, StateHeader header) {}

    /** Applies one entry and commits its effect. An entry at or below the applied index is skipped, without results. */
    public AppliedEntry apply(LogPosition position, CommandGroup group) {
        ApplyResult run = apply(List.of(new CommittedEntry(position, group)));
        return new AppliedEntry(run.results().get(0), run.changes(), run.header());
    }

    /**
     * Applies entries in order and commits their effect at once: the state afterwards is that of applying them one by
     * one, at the price of one commit. Indexes rise but may leave gaps, where entries without commands stand.
     */
    public ApplyResult apply(List<CommittedEntry> entries) {
        StateHeader before = keySpace.header();
        if (!before.hash().equals(cachedStateHash)) {
            recent.clear(); // a snapshot took the place of the state
        }
        cachedStateHash = null;
        ApplyBatch applyBatch = new ApplyBatch(keySpace, before, recent, hasher, listener);
        List<List<CommandResult>> results = new ArrayList<>(entries.size());
        for (CommittedEntry entry : entries) {
            results.add(isApplied(entry.position(), applyBatch.position()) ? List.of() : applyBatch.apply(entry));
        }
        StateHeader after = applyBatch.header();
        if (!after.applied().equals(before.applied())) {
            keySpace.commit(applyBatch.changes(), after);
        }
        cachedStateHash = after.hash();
        return new ApplyResult(results, applyBatch.changes(), applyBatch.trail(), after);
    }

    /** Moves the applied position over an entry that carries no command. */
    public StateHeader skip(LogPosition position) {
        StateHeader header = keySpace.header();
        if (isApplied(position, header.applied())) {
            return header;
        }
        StateHeader advanced = header.withApplied(position);
        keySpace.commit(new ChangeSet(), advanced);
        return advanced;
    }

    /**
     * Sets a local value in a commit of its own, see {@link ChangeSet#putLocal}.
     *
     * @param name of lower-case letters, digits, dots and dashes
     */
    public void putLocal(String name, Bytes value) {
        ChangeSet changeSet = new ChangeSet();
        changeSet.putLocal(name, value);
        keySpace.commit(changeSet, keySpace.header());
    }

    public KeySpace keySpace() {
        return keySpace;
    }

    private static boolean isApplied(LogPosition position, LogPosition applied) {
        if (position.index() <= applied.index()) {
            return true;
        }
        Check.invariant(position.term() >= applied.term(), "%s follows %s: the term decreased", position, applied);
        return false;
    }
}
