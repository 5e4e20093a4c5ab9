package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import io.raftkv.command.TermStart;
import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Applies committed entries to a key space, in order, on one thread. */
public final class KvStateMachine {

    /** The name of the local value that holds the {@link Lineage}. */
    private static final String LINEAGE = "lineage";

    private final KeySpace keySpace;
    private final Consumer<KeyChange> listener;
    private final StateHasher hasher = new StateHasher();
    private final ValueMetadataCache recent =
            new ValueMetadataCache(Runtime.getRuntime().maxMemory());
    private Optional<ConsulRecord> consul = Optional.empty();
    private Optional<RevisionsRecord> revisions = Optional.empty();
    private Lineage lineage = Lineage.UNKNOWN;
    /** Hash of the state that the cached fields reflect, or {@code null} during an apply. */
    private StateHash cachedStateHash;

    public KvStateMachine(KeySpace keySpace) {
        this(keySpace, PendingState.NO_LISTENER);
    }

    /**
     * Creates a state machine.
     *
     * @param listener receives every key change in order, even if the next command overwrites it
     */
    public KvStateMachine(KeySpace keySpace, Consumer<KeyChange> listener) {
        this.keySpace = keySpace;
        this.listener = listener;
    }

    /** Returns the lineage of the log that produced the state. */
    public static Lineage lineage(KeySpaceReader state) {
        Bytes stored = state.local(LINEAGE);
        return stored == null ? Lineage.UNKNOWN : Lineage.parse(stored.toUtf8());
    }

    /** The effect of one entry: a result per command, and the net changes that were committed. */
    public record AppliedEntry(List<CommandResult> results, ChangeSet changes, StateHeader header) {}

    /** Applies one entry and commits its effect. An entry at or below the applied index is skipped, without results. */
    public AppliedEntry apply(LogPosition position, CommandGroup group) {
        ApplyResult run = apply(List.of(new CommittedEntry(position, group)));
        return new AppliedEntry(run.results().get(0), run.changes(), run.header());
    }

    /**
     * Applies entries in order, usually in one commit, with the same result as applying them individually. Indexes must
     * increase, but may have gaps for entries without commands.
     */
    public ApplyResult apply(List<CommittedEntry> entries) {
        StateHeader before = keySpace.header();
        if (!before.hash().equals(cachedStateHash)) {
            // This is the first batch, or a snapshot replaced the state.
            recent.clear();
            consul = ConsulRecord.read(keySpace);
            revisions = RevisionsRecord.read(keySpace);
            lineage = lineage(keySpace);
        }
        cachedStateHash = null;
        BatchReadCache reads = new BatchReadCache(keySpace);
        reads.prefetch(keysToRead(entries));
        PendingState pending = new PendingState(reads, before, consul, revisions, recent, hasher, listener);
        BatchApplier applier = new BatchApplier(pending);
        List<List<CommandResult>> results = new ArrayList<>(entries.size());
        for (CommittedEntry entry : entries) {
            if (pending.history().needsCommit()) {
                keySpace.commit(pending.changes(), pending.header());
                pending.history().onCommitted();
            }
            results.add(
                    isApplied(entry.position(), pending.position())
                            ? List.of()
                            : applyAndTrace(entry, applier, pending));
        }
        StateHeader after = pending.header();
        if (!after.applied().equals(before.applied())) {
            keySpace.commit(pending.changes(), after);
        }
        consul = pending.consul();
        revisions = pending.history().record();
        cachedStateHash = after.hash();
        return new ApplyResult(
                results,
                pending.changes(),
                pending.appliedChanges(),
                after,
                pending.history().losses());
    }

    /** Returns the keys whose values the entries' plain writes will have to read from the store. */
    private List<Bytes> keysToRead(List<CommittedEntry> entries) {
        List<Bytes> keys = new ArrayList<>();
        for (CommittedEntry entry : entries) {
            for (Command command : entry.group().commands()) {
                if (command instanceof Command.Write write && write.space() == KeyNamespace.DATA) {
                    for (Mutation mutation : write.mutations()) {
                        if (revisions.isPresent() || !recent.contains(mutation.key())) {
                            keys.add(mutation.key());
                        }
                    }
                }
            }
        }
        return keys;
    }

    /** Applies an entry, and updates the lineage if the entry starts a term or an epoch. */
    private List<CommandResult> applyAndTrace(CommittedEntry entry, BatchApplier applier, PendingState pending) {
        LogPosition previous = pending.position();
        long previousEpoch = pending.epoch();
        List<CommandResult> results = applier.apply(entry);
        if (entry.position().term() > previous.term()) {
            String stateHash = pending.header().hash().toHex();
            setLineage(
                    lineage.plus(TermStart.of(
                            previous, entry.position(), entry.group().stampMillis(), stateHash)),
                    pending);
        }
        if (pending.epoch() != previousEpoch) {
            setLineage(lineage.forNewEpoch(), pending);
        }
        return results;
    }

    private void setLineage(Lineage changed, PendingState pending) {
        lineage = changed;
        pending.changes().putLocal(LINEAGE, Bytes.utf8(changed.toString()));
    }

    /** Advances the applied position past an entry without commands. */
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
     * Sets a local value in a separate commit. See {@link ChangeSet#putLocal}.
     *
     * @param name consists of lowercase letters, digits, dots and dashes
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
