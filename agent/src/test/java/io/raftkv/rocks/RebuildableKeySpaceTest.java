package io.raftkv.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.FileHasher;
import io.raftkv.statemachine.KeySpace;
import io.raftkv.statemachine.KeySpaceContract;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.RandomEntries;
import io.raftkv.statemachine.StateTotals;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the RocksDB state that is rebuilt from a snapshot at each start, and that another snapshot can replace while it
 * is being read. Each replacement is a new generation in its own directory.
 */
class RebuildableKeySpaceTest extends KeySpaceContract {
    private static final RocksOptions SMALL_BUDGET = RocksOptions.ofBudget(8 << 20);

    private static final long LOG_SEED = 7;

    private final LocalDisk disk = new LocalDisk();

    @TempDir
    private Path directory;

    @Override
    protected KeySpace open() throws IOException {
        return RebuildableKeySpace.empty(disk, directory.resolve("contract"), SMALL_BUDGET);
    }

    @Test
    void shouldNotModifySourceSnapshot() throws Exception {
        Path snapshot = snapshot("snapshot", 200);
        Map<String, String> before = digests(snapshot);

        try (RebuildableKeySpace state =
                RebuildableKeySpace.of(disk, stateDirectory(), SMALL_BUDGET, source(snapshot))) {
            new KvStateMachine(state).apply(new RandomEntries(LOG_SEED).next(2000));
            state.checkpoint(directory.resolve("flushes"));
            assertThat(digests(snapshot)).isEqualTo(before);
        }

        assertThat(digests(snapshot)).isEqualTo(before);
    }

    @Test
    void shouldStartFromSnapshotAndDiscardExistingState() throws Exception {
        Path snapshot = snapshot("snapshot", 50);
        StateHeader expected;
        try (KeySpaceView view = RocksKeySpace.openReadOnly(snapshot)) {
            expected = view.header();
        }
        Files.createDirectories(stateDirectory().resolve("generation-1"));
        Files.writeString(stateDirectory().resolve("generation-1/CURRENT"), "rubbish");

        try (RebuildableKeySpace state =
                RebuildableKeySpace.of(disk, stateDirectory(), SMALL_BUDGET, source(snapshot))) {
            assertThat(state.header()).isEqualTo(expected);
            assertThat(StateTotals.of(state).matches(expected)).isTrue();
        }
    }

    @Test
    void shouldServeOldViewsFromTheOldStateAfterItWasReplaced() throws Exception {
        Path snapshot = snapshot("snapshot", 60);
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, stateDirectory(), SMALL_BUDGET)) {
            new KvStateMachine(state).apply(new RandomEntries(5).next(3));
            StateHeader old = state.header();
            try (KeySpaceView view = state.view()) {
                state.replace(source(snapshot));

                assertThat(view.header()).isEqualTo(old);
                assertThat(StateTotals.of(view).matches(old)).isTrue();
                assertThat(state.header().applied().index())
                        .isGreaterThan(old.applied().index());
                assertThat(stateDirectory().resolve("generation-1")).exists();
            }
            assertThat(stateDirectory().resolve("generation-1")).doesNotExist();
        }
    }

    /** Data that the state machine cached from the old state must not affect the totals of the new state. */
    @Test
    void shouldContinueWithASnapshotThatReplacedTheState() throws Exception {
        Path snapshot = snapshot("snapshot", 60);
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, stateDirectory(), SMALL_BUDGET)) {
            KvStateMachine machine = new KvStateMachine(state);
            machine.apply(new RandomEntries(5).next(50));
            state.replace(source(snapshot));

            machine.apply(new RandomEntries(LOG_SEED).next(300));

            assertThat(StateTotals.of(state).matches(state.header())).isTrue();
        }
    }

    @Test
    void shouldNeverShowAClosedDatabaseToReaders() throws Exception {
        Path snapshot = snapshot("snapshot", 60);
        AtomicBoolean stop = new AtomicBoolean();
        try (RebuildableKeySpace state =
                RebuildableKeySpace.of(disk, stateDirectory(), SMALL_BUDGET, source(snapshot))) {
            StateHeader expected = state.header();
            List<CompletableFuture<Void>> readers = IntStream.range(0, 2)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> readUntil(stop, state, expected)))
                    .toList();
            for (int i = 0; i < 15; i++) {
                state.replace(source(snapshot));
            }
            stop.set(true);
            readers.forEach(CompletableFuture::join);
            try (Stream<Path> generations = Files.list(stateDirectory())) {
                assertThat(generations).hasSize(1);
            }
        }
    }

    /** Otherwise RocksDB would fail during the flush and then reject all writes. */
    @Test
    void shouldNotCheckpointWithoutDiskSpaceForUnflushedWrites() throws Exception {
        AtomicLong free = new AtomicLong(1 << 20);
        Disk limitedDisk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) ->
                        method.getName().equals("usableBytes") ? free.get() : method.invoke(disk, arguments));
        Path copy = directory.resolve("copy");
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(limitedDisk, stateDirectory(), SMALL_BUDGET)) {
            new KvStateMachine(state).apply(new RandomEntries(LOG_SEED).next(100));
            assertThatThrownBy(() -> state.checkpoint(copy))
                    .isInstanceOfSatisfying(
                            KeySpaceException.class,
                            failure -> assertThat(failure.isOutOfSpace()).isTrue());
            assertThat(copy).doesNotExist();

            free.set(Long.MAX_VALUE);
            state.checkpoint(copy);
            assertThat(copy).isNotEmptyDirectory();
        }
    }

    /** After a flush fails on a full disk, RocksDB rejects all writes and the node exits. */
    @Test
    void shouldKeepUnflushedBytesBelowDefaultDiskReserve() throws Exception {
        long reserve = ConfigLoader.load(new ConfigSources(Map.of("raft.node_id", "node1"), Map.of(), Optional.empty()))
                .config()
                .storage()
                .reserveBytes();
        Bytes value = Bytes.wrap(new byte[1 << 20]);
        long peakUnflushedBytes = 0;
        try (RocksKeySpace state = RocksKeySpace.open(stateDirectory(), RocksOptions.ofBudget(16L << 30))) {
            KvStateMachine machine = new KvStateMachine(state);
            for (int i = 1; i <= 300; i++) {
                Mutation put = new Mutation.Put(Bytes.utf8("key" + i), value);
                Command write = new Command.Write(KeyNamespace.DATA, List.of(), List.of(put));
                machine.apply(new LogPosition(1, i), new CommandGroup(i, List.of(write)));
                peakUnflushedBytes = Math.max(peakUnflushedBytes, state.unflushedBytes());
            }
        }
        assertThat(peakUnflushedBytes)
                .as("peak unflushed bytes with a 16 GiB memory budget")
                .isLessThan(reserve / 2);
    }

    @Test
    void shouldRefuseReadersAfterItWasClosed() throws Exception {
        RebuildableKeySpace state = RebuildableKeySpace.empty(disk, stateDirectory(), SMALL_BUDGET);
        state.close();
        state.close();
        assertThatThrownBy(() -> state.get(KeyNamespace.DATA, Bytes.utf8("a")))
                .isInstanceOf(IllegalStateException.class);
    }

    private static void readUntil(AtomicBoolean stop, RebuildableKeySpace state, StateHeader expected) {
        while (!stop.get()) {
            assertThat(state.header()).isEqualTo(expected);
            assertThat(StateTotals.of(state).matches(expected)).isTrue();
            try (KeySpaceView view = state.view()) {
                assertThat(StateTotals.of(view).matches(expected)).isTrue();
            }
        }
    }

    private Path stateDirectory() {
        return directory.resolve("state");
    }

    private Path snapshot(String name, int entries) throws IOException {
        Path snapshot = directory.resolve(name);
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, directory.resolve("origin"), SMALL_BUDGET)) {
            new KvStateMachine(state).apply(new RandomEntries(LOG_SEED).next(entries));
            state.checkpoint(snapshot);
        }
        return snapshot;
    }

    private CheckpointFiles source(Path snapshot) {
        try {
            return new CheckpointFiles(
                    snapshot,
                    disk.list(snapshot).stream()
                            .map(file -> file.getFileName().toString())
                            .toList());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private Map<String, String> digests(Path snapshot) throws IOException {
        Map<String, String> digests = new TreeMap<>();
        for (Path file : disk.list(snapshot)) {
            digests.put(file.getFileName().toString(), FileHasher.sha256(disk, file));
        }
        return digests;
    }
}
