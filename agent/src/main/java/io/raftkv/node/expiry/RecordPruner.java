package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.LockDelays;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.statemachine.Tombstones;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Selects the tombstones and lock delays that the leader can remove. Only the expiry thread calls {@link #next}. */
final class RecordPruner implements SystemRecordCache {
    /** Above this count, the floor rises, and blocking queries on unchanged prefixes return once without a change. */
    static final int TOMBSTONES_MAX = 100_000;

    private static final int BATCH_RECORDS = 1000;
    private static final long NO_DELAY = Long.MAX_VALUE;

    private final KeySpaceReader state;
    /** No lock delay ends before this time. */
    private final AtomicLong nextDelayEndMillis = new AtomicLong(NO_DELAY);

    private volatile Optional<ConsulRecord> consul = Optional.empty();
    /** The tombstones that the current sweep has not visited, or {@code null} between sweeps. */
    private volatile KeyRange sweep;

    private long sweepFloor;

    RecordPruner(KeySpaceReader state) {
        this.state = state;
    }

    @Override
    public void load(KeySpaceReader reader) {
        consul = ConsulRecord.read(reader);
        nextDelayEndMillis.set(consul.isPresent() ? 0 : NO_DELAY);
    }

    @Override
    public void onApplied(Bytes key, StoredValue value) {
        if (key.equals(ConsulRecord.KEY)) {
            consul = Optional.of(ConsulRecord.decode(value));
        } else if (value != null && LockDelays.ALL.contains(key)) {
            nextDelayEndMillis.accumulateAndGet(LockDelays.endMillis(value), Math::min);
        }
    }

    Optional<ConsulRecord> consul() {
        return consul;
    }

    /** Returns whether the expiry thread must run. It also advances the clock on which lock delays end. */
    boolean hasWork() {
        return nextDelayEndMillis.get() != NO_DELAY || sweep != null || hasTooManyTombstones();
    }

    private boolean hasTooManyTombstones() {
        return consul.filter(record -> record.tombstones() > TOMBSTONES_MAX).isPresent();
    }

    Optional<Command.Prune> next(long nowMillis) {
        List<Bytes> records = new ArrayList<>();
        if (nextDelayEndMillis.get() <= nowMillis) {
            addEndedDelays(nowMillis, records);
        }
        if (sweep == null && hasTooManyTombstones()) {
            sweep = Tombstones.ALL;
            sweepFloor = state.header().revision();
        }
        if (sweep != null) {
            addTombstones(records);
        }
        return records.isEmpty() ? Optional.empty() : Optional.of(new Command.Prune(sweepFloor, records));
    }

    /** Ended delays stay scheduled until a later scan finds them removed, so a failed command is repeated. */
    private void addEndedDelays(long nowMillis, List<Bytes> records) {
        nextDelayEndMillis.set(NO_DELAY);
        try {
            state.scan(KeyNamespace.SYSTEM, LockDelays.ALL, false, (key, delay) -> {
                onApplied(key, delay);
                if (LockDelays.endMillis(delay) <= nowMillis) {
                    records.add(key);
                }
                return records.size() < BATCH_RECORDS;
            });
        } catch (RuntimeException e) {
            nextDelayEndMillis.set(0);
            throw e;
        }
    }

    private void addTombstones(List<Bytes> records) {
        KeyRange remaining = sweep;
        sweep = null;
        state.scan(KeyNamespace.SYSTEM, remaining, false, (key, tombstone) -> {
            if (records.size() >= BATCH_RECORDS) {
                sweep = new KeyRange(key, remaining.end());
                return false;
            }
            if (tombstone.revision() <= sweepFloor) {
                records.add(key);
            }
            return true;
        });
    }
}
