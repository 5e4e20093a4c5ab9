package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares an overlay with a key space in which the same changes are committed. */
final class OverlayReaderTest {
    private static final int KEYS = 8;

    @Test
    void shouldScanAsIfTheChangesWereCommittedButKeepTheHeaderAndLocalValues() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            MemoryKeySpace base = new MemoryKeySpace();
            base.commit(changes(random, 1), StateHeader.EMPTY.withApplied(new LogPosition(1, 1)));
            ChangeSet pending = changes(random, 2);
            MemoryKeySpace committed = base.copy();
            committed.commit(pending, StateHeader.EMPTY);
            KeyRange range = new KeyRange(key(random), random.nextBoolean() ? key(random) : null);
            boolean reverse = random.nextBoolean();
            int limit = 1 + random.nextInt(KEYS / 2);

            OverlayReader overlay = new OverlayReader(base, pending);

            assertThat(scan(overlay, range, reverse, limit))
                    .as("seed %s", seed)
                    .isEqualTo(scan(committed, range, reverse, limit));
            assertThat(overlay.header()).isEqualTo(base.header());
            assertThat(overlay.local("revision")).isEqualTo(Bytes.utf8("1"));
        }
    }

    private static ChangeSet changes(Random random, long revision) {
        ChangeSet changes = new ChangeSet();
        changes.putLocal("revision", Bytes.utf8(Long.toString(revision)));
        for (int i = 0; i < KEYS; i++) {
            changes.put(KeyNamespace.DATA, key(random), new StoredValue(revision, Bytes.EMPTY));
        }
        changes.remove(KeyNamespace.DATA, key(random));
        return changes;
    }

    private static Bytes key(Random random) {
        return Bytes.utf8("k" + random.nextInt(KEYS));
    }

    private static List<Map.Entry<Bytes, StoredValue>> scan(
            KeySpaceReader reader, KeyRange range, boolean reverse, int limit) {
        List<Map.Entry<Bytes, StoredValue>> found = new ArrayList<>();
        reader.scan(
                KeyNamespace.DATA,
                range,
                reverse,
                (key, value) -> found.add(Map.entry(key, value)) && found.size() < limit);
        return found;
    }
}
