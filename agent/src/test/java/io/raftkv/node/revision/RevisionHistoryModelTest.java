package io.raftkv.node.revision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.RandomEntries;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;

/**
 * Compares the revision history of random logs with a copy of the state after each change. The floor is the oldest
 * readable revision, like the compact revision in etcd.
 */
final class RevisionHistoryModelTest {
    private static final int ENTRIES = 200;

    private final NavigableMap<Long, NavigableMap<Bytes, StoredValue>> states =
            new TreeMap<>(Map.of(0L, new TreeMap<>()));
    private final NavigableMap<Long, KeyChange> changes = new TreeMap<>();
    private final MemoryKeySpace state = new MemoryKeySpace();
    private final KvStateMachine machine = new KvStateMachine(state, this::record);

    private final RevisionReaderCache cache = new RevisionReaderCache(0);

    private void record(KeyChange change) {
        if (change.space() == KeyNamespace.DATA) {
            NavigableMap<Bytes, StoredValue> next =
                    new TreeMap<>(states.lastEntry().getValue());
            next.compute(change.key(), (key, value) -> change.after());
            states.put(change.revision(), next);
            changes.put(change.revision(), change);
        }
    }

    @RepeatedTest(10)
    void shouldReadEveryRevisionFromTheFloorOnward(RepetitionInfo seed) {
        RandomEntries random = new RandomEntries(seed.getCurrentRepetition());
        for (CommittedEntry entry : random.next(ENTRIES)) {
            assertThat(CommandCodec.decode(CommandCodec.encode(entry.group()))).isEqualTo(entry.group());
            machine.apply(List.of(entry));
            RevisionsRecord.read(state).ifPresent(history -> {
                checkRecords(history);
                checkChanges(history.floor());
                for (long revision = history.floor(); revision <= state.header().revision(); revision++) {
                    KeyRange range = random.range();
                    checkRead(RevisionReader.at(state, revision, range), revision, range);
                }
                // The floor rarely moves, so most of these reads reuse the scan of an earlier state.
                for (KeyRange range : List.of(KeyRange.ALL, random.range())) {
                    checkRead(cache.at(state, history.floor(), range), history.floor(), range);
                }
            });
        }
        long floor = RevisionsRecord.read(state).orElseThrow().floor();
        assertThatThrownBy(() -> RevisionReader.at(state, floor - 1, KeyRange.ALL))
                .hasMessageContaining("compacted");
    }

    private void checkRead(KeySpaceReader old, long revision, KeyRange range) {
        NavigableMap<Bytes, StoredValue> expected =
                new TreeMap<>(states.floorEntry(revision).getValue());
        expected.keySet().removeIf(key -> !range.contains(key));
        boolean reverse = revision % 2 == 0;
        List<Map.Entry<Bytes, StoredValue>> found = new ArrayList<>();
        old.scanData(range, reverse, (key, value) -> found.add(Map.entry(key, value)));
        assertThat(found).isEqualTo(List.copyOf((reverse ? expected.descendingMap() : expected).entrySet()));
        assertThat(old.count(range)).isEqualTo(expected.size());
    }

    private void checkChanges(long floor) {
        List<KeyChange> stored = new ArrayList<>();
        ChangeRecord.scan(
                state,
                floor - 1,
                Long.MAX_VALUE,
                change -> stored.add(new KeyChange(
                        new LogPosition(
                                changes.get(change.revision()).position().term(), change.index()),
                        change.stampMillis(),
                        change.revision(),
                        KeyNamespace.DATA,
                        change.key(),
                        change.loadBefore(state),
                        change.loadAfter(state),
                        change.cause())));
        assertThat(stored).isEqualTo(List.copyOf(changes.tailMap(floor).values()));
        assertThat(stored).filteredOn(change -> change.after() != null).allSatisfy(put -> {
            assertThat(StoredValue.decode(put.after().encode())).isEqualTo(put.after());
            assertThat(put.after().version())
                    .isEqualTo(put.before() == null ? 1 : put.before().version() + 1);
            assertThat(put.after().createRevision())
                    .isEqualTo(
                            put.before() == null ? put.revision() : put.before().createRevision());
        });
    }

    private void checkRecords(RevisionsRecord history) {
        List<Long> previous = new ArrayList<>();
        ChangeRecord.scan(state, 0, Long.MAX_VALUE, change -> previous.add(change.previous()));
        List<Long> replaced = new ArrayList<>();
        state.scan(
                KeyNamespace.SYSTEM,
                ChangeRecord.REPLACED_VALUES,
                false,
                (key, value) -> replaced.add(value.revision()));
        assertThat(history.changes()).isEqualTo(previous.size());
        assertThat(history.bytes()).isBetween(0L, history.maxBytes());
        assertThat(replaced)
                .isEqualTo(previous.stream()
                        .filter(revision -> revision != 0)
                        .sorted()
                        .toList());
    }
}
