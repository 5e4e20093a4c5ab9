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

class RebuildableKeySpaceTest extends KeySpaceContract {
    private static final RocksOptions SMALL = RocksOptions.ofBudget(8 << 20);

    private static final long LOG_SEED = 7;

    private final LocalDisk disk = new LocalDisk();

    @TempDir
    private Path directory;

    @Override
    protected KeySpace open() throws IOException {
        return RebuildableKeySpace.empty(disk, directory.resolve("contract"), SMALL);
    }

    @Test
    void shouldNotModifySourceSnapshot() throws Exception {
        Path snapshot = snapshot("snapshot", 200);
        Map<String, String> before = digests(snapshot);

        try (RebuildableKeySpace state = RebuildableKeySpace.of(disk, stateDirectory(), SMALL, source(snapshot))) {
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

        try (RebuildableKeySpace state = RebuildableKeySpace.of(disk, stateDirectory(), SMALL, source(snapshot))) {
            assertThat(state.header()).isEqualTo(expected);
            assertThat(StateTotals.of(state).matches(expected)).isTrue();
        }
    }

    @Test
    void shouldServeOldViewsFromTheOldStateAfterItWasReplaced() throws Exception {
        Path snapshot = snapshot("snapshot", 60);
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, stateDirectory(), SMALL)) {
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

    /** What the state machine remembers of the old state must not be counted in the new one. */
    @Test
    void shouldContinueWithASnapshotThatReplacedTheState() throws Exception {
        Path snapshot = snapshot("snapshot", 60);
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, stateDirectory(), SMALL)) {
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
        try (RebuildableKeySpace state = RebuildableKeySpace.of(disk, stateDirectory(), SMALL, source(snapshot))) {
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

    /** RocksDB would fail in the middle, and then accept no more writes. */
    @Test
    void shouldNotCheckpointWithoutDiskSpaceForUnflushedWrites() throws Exception {
        AtomicLong free = new AtomicLong(1 << 20);
        Disk measured = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) ->
                        method.getName().equals("usableBytes") ? free.get() : method.invoke(disk, arguments));
        Path copy = directory.resolve("copy");
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(measured, stateDirectory(), SMALL)) {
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

    /** RocksDB accepts no more writes once a flush has found the disk full, and that ends the node. */
    @Test
    void shouldKeepUnflushedBytesBelowDefaultDiskReserve() throws Exception {
        long reserve = ConfigLoader.load(new ConfigSources(Map.of("raft.node_id", "node1"), Map.of(), Optional.empty()))
                .config()
                .storage()
                .reserveBytes();
        Bytes value = Bytes.wrap(new byte[1 << 20]);
        long most = 0;
        try (RocksKeySpace state = RocksKeySpace.open(stateDirectory(), RocksOptions.ofBudget(16L << 30))) {
            KvStateMachine machine = new KvStateMachine(state);
            for (int i = 1; i <= 300; i++) {
                Mutation put = new Mutation.Put(Bytes.utf8("key" + i), value);
                Command write = new Command.Write(KeyNamespace.DATA, List.of(), List.of(put));
                machine.apply(new LogPosition(1, i), new CommandGroup(i, List.of(write)));
                most = Math.max(most, state.unflushedBytes());
            }
        }
        assertThat(most).as("with much memory").isLessThan(reserve / 2);
    }

    @Test
    void shouldRefuseReadersAfterItWasClosed() throws Exception {
        RebuildableKeySpace state = RebuildableKeySpace.empty(disk, stateDirectory(), SMALL);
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
        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, directory.resolve("origin"), SMALL)) {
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
