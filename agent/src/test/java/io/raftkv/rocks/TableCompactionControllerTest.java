package io.raftkv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.Await;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.StoredValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class TableCompactionControllerTest {
    private static final int KEYS = 30_000;

    /** Has no repetition, so that compression leaves it searchable. */
    private static final String SECRET = "q7Zp1xLw9VbN3kTr";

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

            Await.that("the tables are empty", Duration.ofSeconds(30), () -> state.tableBytes() < KEYS);
        }
    }

    @ParameterizedTest
    @EnumSource(KeyNamespace.class)
    void shouldPurgeADeletedValueOnceEarlierViewsAreClosed(KeyNamespace namespace) throws IOException {
        try (RebuildableKeySpace state =
                RebuildableKeySpace.empty(new LocalDisk(), directory, RocksOptions.ofBudget(96 << 20))) {
            // Otherwise, RocksDB could drop the value in the background when the view is closed.
            state.setAutomaticCompaction(false);
            ChangeSet put = new ChangeSet();
            put.put(namespace, Bytes.utf8("password"), new StoredValue(1, Bytes.utf8(SECRET)));
            ChangeSet delete = new ChangeSet();
            delete.remove(namespace, Bytes.utf8("password"));
            state.commit(put, StateHeader.EMPTY);
            state.compact();
            BooleanSupplier viewsClosed;
            try (KeySpaceView earlier = state.view()) {
                state.commit(delete, StateHeader.EMPTY);
                viewsClosed = state.trackOpenViews();
                state.compact();
                assertThat(viewsClosed.getAsBoolean()).isFalse();
                assertThat(tableContents(state)).contains(SECRET);
                assertThat(state.retainsDeletedValuesIn(state.tableFiles())).isTrue();
            }

            try (KeySpaceView later = state.view()) {
                List<Path> oldTables = state.tableFiles();
                state.compact();

                assertThat(viewsClosed.getAsBoolean()).isTrue();
                Await.that(
                        "the old tables are gone",
                        Duration.ofSeconds(10),
                        () -> !state.retainsDeletedValuesIn(oldTables));
                assertThat(tableContents(state)).doesNotContain(SECRET);
            }
        }
    }

    private static String tableContents(RebuildableKeySpace state) throws IOException {
        StringBuilder contents = new StringBuilder();
        for (Path table : state.tableFiles()) {
            try {
                contents.append(Files.readString(table, StandardCharsets.ISO_8859_1));
            } catch (NoSuchFileException compactedMeanwhile) {
                return tableContents(state);
            }
        }
        return contents.toString();
    }
}
