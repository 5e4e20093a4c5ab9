package io.raftkv.store;

import io.raftkv.check.Check.InvariantViolation;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandResult;
import io.raftkv.command.CommandResult.MutationResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Space;
import io.raftkv.store.KvStateMachine.KeyChange;
import io.raftkv.store.RecentValues.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** From one state to the next: collects the effect of a run of entries on top of a key space that stays as it is. */
final class Transition implements Command.Cases<CommandResult> {
    /** Far more than one epoch raises the counter by. */
    private static final long REVISIONS_LEFT_MIN = 1L << 33;

    private final KeySpaceReader before;
    private final RecentValues recent;
    private final StateHasher hasher;
    private final Consumer<KeyChange> listener;
    private final Changes changes = new Changes();

    private ChangeTrail trail;
    private LogPosition position;
    private long revision;
    private long stampMillis;
    private long epoch;
    private long keyCount;
    private long dataBytes;
    private StateHash hash;

    /** @param recent what it knows is true of {@code before}, and will be of the state afterwards */
    Transition(
            KeySpaceReader before,
            StateHeader header,
            RecentValues recent,
            StateHasher hasher,
            Consumer<KeyChange> listener) {
        this.before = before;
        this.recent = recent;
        this.hasher = hasher;
        this.listener = listener;
        this.trail = new ChangeTrail(header.revision(), new ArrayList<>());
        this.position = header.applied();
        this.revision = header.revision();
        this.stampMillis = header.stampMillis();
        this.epoch = header.epoch();
        this.keyCount = header.keyCount();
        this.dataBytes = header.dataBytes();
        this.hash = header.hash();
    }

    List<CommandResult> apply(KvStateMachine.Entry entry) {
        position = entry.position();
        // A leader whose clock lies behind its predecessor's must not take time back.
        stampMillis = Math.max(stampMillis, entry.group().stampMillis());
        List<CommandResult> results = new ArrayList<>(entry.group().commands().size());
        for (Command command : entry.group().commands()) {
            results.add(command.accept(this));
        }
        return results;
    }

    LogPosition position() {
        return position;
    }

    Changes changes() {
        return changes;
    }

    ChangeTrail trail() {
        return trail;
    }

    StateHeader header() {
        return new StateHeader(position, revision, stampMillis, epoch, keyCount, dataBytes, hash);
    }

    @Override
    public CommandResult write(Command.Write write) {
        List<Condition> conditions = write.conditions();
        for (int i = 0; i < conditions.size(); i++) {
            Condition condition = conditions.get(i);
            Figures present = figures(write.space(), condition.key());
            if (!holds(condition, present)) {
                return new CommandResult.ConditionFailed(i, condition.key(), present == null ? 0 : present.revision());
            }
        }
        List<MutationResult> results = new ArrayList<>(write.mutations().size());
        long begun = revision;
        for (Mutation mutation : write.mutations()) {
            results.add(mutate(write.space(), mutation, revision == begun));
        }
        return new CommandResult.Written(revision, results);
    }

    @Override
    public CommandResult openEpoch(Command.OpenEpoch openEpoch) {
        if (openEpoch.epoch() > epoch) {
            epoch = openEpoch.epoch();
            revision = openEpoch.revisionAfter(raised(REVISIONS_LEFT_MIN) - REVISIONS_LEFT_MIN);
            trail = new ChangeTrail(revision, new ArrayList<>());
        }
        return new CommandResult.EpochOpened(epoch, revision);
    }

    private static boolean holds(Condition condition, Figures present) {
        if (condition instanceof Condition.RevisionIs expected) {
            return expected.revision() == (present == null ? 0 : present.revision());
        }
        return present != null;
    }

    /** @param first whether its command has changed nothing so far */
    private MutationResult mutate(Space space, Mutation mutation, boolean first) {
        Bytes key = mutation.key();
        Figures present = figures(space, key);
        if (present == null && !(mutation instanceof Mutation.Put)) {
            return new MutationResult(0, false);
        }
        revision = raised(1);
        StoredValue next = mutation instanceof Mutation.Put put ? new StoredValue(revision, put.value()) : null;
        if (listener != KvStateMachine.UNHEARD) {
            listener.accept(new KeyChange(position, stampMillis, revision, space, key, get(space, key), next));
        }
        if (space == Space.DATA) {
            long previous = present == null ? 0 : present.revision();
            trail.steps().add(new ChangeTrail.Step(revision, previous, first, key, next == null ? null : next.value()));
        }
        if (present != null) {
            hash = hash.minus(present.hash());
            count(space, -1, -present.bytes());
        }
        if (next == null) {
            changes.remove(space, key);
            recent.remove(space, key);
            return new MutationResult(0, true);
        }
        changes.put(space, key, next);
        Figures written = remembered(space, key, next);
        hash = hash.plus(written.hash());
        count(space, 1, written.bytes());
        return new MutationResult(revision, present != null);
    }

    private void count(Space space, int keys, long bytes) {
        if (space == Space.DATA) {
            keyCount += keys;
            dataBytes += bytes;
        }
    }

    /** Of the present value, {@code null} when there is none. */
    private Figures figures(Space space, Bytes key) {
        Figures known = recent.of(space, key);
        if (known != null) {
            return known;
        }
        StoredValue present = get(space, key);
        return present == null ? null : remembered(space, key, present);
    }

    private Figures remembered(Space space, Bytes key, StoredValue value) {
        long bytes = key.length() + value.value().length();
        Figures figures = new Figures(value.revision(), bytes, hasher.of(space, key, value));
        recent.put(space, key, figures);
        return figures;
    }

    private StoredValue get(Space space, Bytes key) {
        return changes.contains(space, key) ? changes.get(space, key) : before.get(space, key);
    }

    private long raised(long by) {
        if (revision > Long.MAX_VALUE - by) {
            throw new InvariantViolation("the revision counter is used up: " + revision);
        }
        return revision + by;
    }
}
