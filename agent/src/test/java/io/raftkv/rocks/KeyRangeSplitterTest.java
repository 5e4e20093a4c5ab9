package io.raftkv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.StateTotals;
import io.raftkv.statemachine.StoredValue;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the key space is split into ranges of similar size for parallel scans. */
class KeyRangeSplitterTest {
    private static final int KEYS = 20_000;
    private static final int VALUE_BYTES = 500;

    @TempDir
    private Path directory;

    /** Writes more than the memtables hold, because the split is based on the SST files. */
    private RocksKeySpace filled() {
        RocksKeySpace keySpace = RocksKeySpace.open(directory, RocksOptions.ofBudget(3 << 20));
        Random random = new Random(1);
        for (int begin = 0; begin < KEYS; begin += 1_000) {
            ChangeSet changeSet = new ChangeSet();
            for (int i = begin; i < begin + 1_000; i++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                changeSet.put(
                        KeyNamespace.DATA,
                        Bytes.utf8("key%06d".formatted(i)),
                        new StoredValue(i + 1, Bytes.wrap(value)));
            }
            changeSet.put(KeyNamespace.SYSTEM, Bytes.utf8("record" + begin), new StoredValue(begin + 1, Bytes.EMPTY));
            keySpace.commit(changeSet, keySpace.header());
        }
        return keySpace;
    }

    @Test
    void shouldCoverEveryKeyOnce() {
        try (RocksKeySpace keySpace = filled()) {
            List<KeyRange> parts = keySpace.splitRanges(4);

            assertThat(parts).hasSize(4);
            assertThat(parts.get(0).start()).isEqualTo(Bytes.EMPTY);
            assertThat(parts.get(3).end()).isNull();
            StateTotals together = StateTotals.EMPTY;
            for (KeyRange part : parts) {
                StateTotals totals = StateTotals.of(keySpace, part);
                assertThat(totals.keyCount()).as("keys in one part").isBetween(KEYS / 20L, KEYS / 2L);
                together = together.plus(totals);
            }
            assertThat(together).isEqualTo(StateTotals.of(keySpace, KeyRange.ALL));
            assertThat(together.keyCount()).isEqualTo(KEYS);
        }
    }

    @Test
    void shouldHaveOnePartWithoutFiles() {
        try (RocksKeySpace keySpace = RocksKeySpace.open(directory, RocksOptions.ofBudget(3 << 20))) {
            assertThat(keySpace.splitRanges(4)).containsExactly(KeyRange.ALL);
        }
    }
}
