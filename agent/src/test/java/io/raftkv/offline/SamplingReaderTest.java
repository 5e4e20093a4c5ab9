package io.raftkv.offline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.StateTotals;
import io.raftkv.statemachine.StoredValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the reader that draws a random sample of the data keys while another caller scans all keys through it. */
class SamplingReaderTest {
    private static final int KEYS = 40;

    private final MemoryKeySpace state = new MemoryKeySpace();

    SamplingReaderTest() {
        ChangeSet changeSet = new ChangeSet();
        for (int i = 0; i < KEYS; i++) {
            changeSet.put(
                    KeyNamespace.DATA, Bytes.utf8("key%02d".formatted(i)), new StoredValue(i + 1, Bytes.utf8("v" + i)));
        }
        changeSet.put(KeyNamespace.SYSTEM, Bytes.utf8("record"), new StoredValue(100, Bytes.utf8("not for clients")));
        state.commit(changeSet, state.header());
    }

    private List<SamplingReader.SampledKey> sample(int size, long seed) {
        SamplingReader sample = new SamplingReader(state, size, seed);
        assertThat(StateTotals.of(sample)).as("the scan still sees every key").isEqualTo(StateTotals.of(state));
        return sample.keys();
    }

    @Test
    void shouldChooseTheSameKeysForTheSameSeed() {
        assertThat(sample(10, 7)).hasSize(10).isEqualTo(sample(10, 7)).isNotEqualTo(sample(10, 8));
        assertThat(sample(KEYS + 1, 7)).hasSize(KEYS);
        assertThat(sample(0, 7)).isEmpty();
    }

    /** 4,000 samples of 10 of 40 keys: each is expected 1,000 times, with a standard deviation of 27. */
    @Test
    void shouldChooseEachKeyEquallyOften() {
        Map<String, Integer> chosen = new HashMap<>();
        for (long seed = 0; seed < 4_000; seed++) {
            sample(10, seed).forEach(key -> chosen.merge(key.key(), 1, Integer::sum));
        }

        assertThat(chosen).hasSize(KEYS).doesNotContainKey("record");
        assertThat(chosen.values()).allSatisfy(times -> assertThat(times).isBetween(860, 1_140));
    }
}
