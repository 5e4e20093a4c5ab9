package io.raftkv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.raft.Await;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TableCompactionControllerTest {
    private static final int KEYS = 30_000;

    @TempDir
    private Path directory;

    @Test
    void shouldCompactTombstonesWithoutASnapshot() throws IOException {
        try (RebuildableKeySpace state =
                RebuildableKeySpace.empty(new LocalDisk(), directory, RocksOptions.ofBudget(96 << 20))) {
            ChangeSet puts = new ChangeSet();
            ChangeSet deletes = new ChangeSet();
            for (int i = 0; i < KEYS; i++) {
                puts.put(KeyNamespace.DATA, Bytes.utf8("queue/" + i), new StoredValue(i + 1, Bytes.utf8("job")));
                deletes.remove(KeyNamespace.DATA, Bytes.utf8("queue/" + i));
            }
            state.commit(puts, StateHeader.EMPTY);
            assertThat(state.compact()).isTrue();
            assertThat(state.tableBytes()).isGreaterThan(KEYS);
            state.commit(deletes, StateHeader.EMPTY);

            state.flushTombstones();

            Await.until("the tables are empty", () -> tableBytes(state) < KEYS);
        }
    }

    private static long tableBytes(RebuildableKeySpace state) {
        try {
            return state.tableBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
