package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Checks on random logs the properties that replication, restarts and snapshots rely on. */
class StateMachinePropertiesTest {
    private static final int ENTRIES = 120;

    private final long seed = new Random().nextLong();

    @RepeatedTest(20)
    void shouldProduceSameStateFromSameLog() {
        List<CommittedEntry> log = new RandomEntries(seed).next(ENTRIES);
        assertThat(content(replayed(log))).as("seed %s", seed).isEqualTo(content(replayed(log)));
    }

    @RepeatedTest(20)
    void shouldNotDependOnHowEntriesAreGroupedIntoCommits() {
        List<CommittedEntry> log = new RandomEntries(seed).next(ENTRIES);
        List<List<CommandResult>> oneByOne = new ArrayList<>();
        MemoryKeySpace single = new MemoryKeySpace();
        KvStateMachine machine = new KvStateMachine(single);
        log.forEach(entry ->
                oneByOne.add(machine.apply(entry.position(), entry.group()).results()));

        MemoryKeySpace grouped = new MemoryKeySpace();
        List<List<CommandResult>> inRuns = new ArrayList<>();
        Random random = new Random(seed);
        for (int from = 0; from < log.size(); ) {
            int to = Math.min(log.size(), from + 1 + random.nextInt(30));
            inRuns.addAll(
                    new KvStateMachine(grouped).apply(log.subList(from, to)).results());
            from = to;
        }

        assertThat(inRuns).as("seed %s", seed).isEqualTo(oneByOne);
        assertThat(content(grouped)).as("seed %s", seed).isEqualTo(content(single));
        assertThat(grouped.commits()).isLessThan(single.commits());
    }

    @RepeatedTest(20)
    void shouldMatchFullReplayAfterSnapshotAndOverlappingLog() {
        List<CommittedEntry> log = new RandomEntries(seed).next(ENTRIES);
        int snapshotLength = new Random(seed).nextInt(log.size());
        MemoryKeySpace snapshot = replayed(log.subList(0, snapshotLength)).copy();

        // Replay begins before the snapshot, as it does when the log reaches further back.
        new KvStateMachine(snapshot).apply(log.subList(snapshotLength / 2, log.size()));

        assertThat(content(snapshot)).as("seed %s", seed).isEqualTo(content(replayed(log)));
    }

    @RepeatedTest(20)
    void shouldKeepCountBytesAndHashConsistentWithFullScan() {
        MemoryKeySpace keySpace = new MemoryKeySpace();
        KvStateMachine machine = new KvStateMachine(keySpace);
        for (CommittedEntry entry : new RandomEntries(seed).next(ENTRIES)) {
            StateHeader header = machine.apply(entry.position(), entry.group()).header();
            assertThat(StateTotals.of(keySpace).matches(header))
                    .as("seed %s at %s", seed, entry.position())
                    .isTrue();
        }
    }

    @RepeatedTest(20)
    void shouldIndexExactlyTheExpiringKeysAndLeaveNoOrphanedSessionKeys() {
        MemoryKeySpace keySpace = new MemoryKeySpace();
        KvStateMachine machine = new KvStateMachine(keySpace);

        for (CommittedEntry entry : new RandomEntries(seed).next(ENTRIES)) {
            machine.apply(entry.position(), entry.group());

            Map<Bytes, Long> expected = new HashMap<>();
            keySpace.scan(KeyNamespace.DATA, KeyRange.ALL, false, (key, value) -> {
                KeyExpiry end = value.expiry();
                if (end != null) {
                    expected.put(end.indexKey(key), value.revision());
                    assertThat(end.kind() == ExpiryKind.DEADLINE
                                    || keySpace.get(KeyNamespace.SYSTEM, SessionRecord.key(end.number())) != null)
                            .as("seed %s", seed)
                            .isTrue();
                }
                return true;
            });
            Map<Bytes, Long> indexed = new HashMap<>();
            for (ExpiryKind kind : ExpiryKind.values()) {
                keySpace.scan(
                        KeyNamespace.SYSTEM,
                        kind.index(),
                        false,
                        (key, value) -> indexed.put(key, value.revision()) == null);
            }
            assertThat(indexed).as("seed %s at %s", seed, entry.position()).isEqualTo(expected);
        }
    }

    @RepeatedTest(20)
    void shouldNeverDecreaseRevisionOrTimestamp() {
        MemoryKeySpace keySpace = new MemoryKeySpace();
        KvStateMachine machine = new KvStateMachine(keySpace);
        StateHeader before = keySpace.header();
        for (CommittedEntry entry : new RandomEntries(seed).next(ENTRIES)) {
            StateHeader after = machine.apply(entry.position(), entry.group()).header();
            assertThat(after.revision()).as("seed %s", seed).isGreaterThanOrEqualTo(before.revision());
            assertThat(after.stampMillis()).isGreaterThanOrEqualTo(before.stampMillis());
            assertThat(after.stampMillis()).isGreaterThanOrEqualTo(entry.group().stampMillis());
            before = after;
        }
    }

    @RepeatedTest(20)
    void shouldCountTombstonesExactly() {
        MemoryKeySpace keySpace = replayed(new RandomEntries(seed).next(ENTRIES));
        List<Bytes> tombstones = new ArrayList<>();
        keySpace.scan(KeyNamespace.SYSTEM, Tombstones.ALL, false, (key, value) -> tombstones.add(key));

        assertThat(ConsulRecord.read(keySpace).map(ConsulRecord::tombstones).orElse(0L))
                .as("seed %s", seed)
                .isEqualTo(tombstones.size());
    }

    @Test
    void shouldHashDifferentStatesDifferently() {
        StateHasher hasher = new StateHasher();
        var value = new StoredValue(1, Bytes.utf8("bc"));
        var hash = hasher.of(KeyNamespace.DATA, Bytes.utf8("a"), value);
        assertThat(List.of(
                        hasher.of(KeyNamespace.SYSTEM, Bytes.utf8("a"), value),
                        hasher.of(KeyNamespace.DATA, Bytes.utf8("b"), value),
                        hasher.of(KeyNamespace.DATA, Bytes.utf8("a"), new StoredValue(2, Bytes.utf8("bc"))),
                        hasher.of(KeyNamespace.DATA, Bytes.utf8("a"), new StoredValue(1, Bytes.utf8("bd")))))
                .doesNotContain(hash);
        assertThat(hash.toHex()).isEqualTo("20ff2e648eae546ab8e9823afc2417b4");
    }

    private static MemoryKeySpace replayed(List<CommittedEntry> log) {
        MemoryKeySpace keySpace = new MemoryKeySpace();
        new KvStateMachine(keySpace).apply(log);
        return keySpace;
    }

    /** Returns the header and all keys and values, for comparing two states. */
    private static List<Object> content(KeySpaceReader reader) {
        List<Object> content = new ArrayList<>();
        content.add(reader.header());
        for (KeyNamespace keyNamespace : KeyNamespace.values()) {
            reader.scan(
                    keyNamespace, KeyRange.ALL, false, (key, value) -> content.add(List.of(keyNamespace, key, value)));
        }
        return content;
    }
}
