package io.raftkv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import io.raftkv.disk.LocalDisk;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.RandomEntries;
import io.raftkv.statemachine.StateTotals;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the state machine behaves identically on RocksDB and in memory, even across a snapshot. */
class StateMachineOnRocksTest {
    private static final RocksOptions SMALL = RocksOptions.ofBudget(8 << 20);

    @TempDir
    private Path directory;

    /** Only RocksDB prefetches the replaced values. The larger ones do not all fit. */
    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void shouldApplyLargeWritesIdenticallyOnRocksDbAndInMemory(int valueBytes) throws Exception {
        MemoryKeySpace memory = new MemoryKeySpace();
        Random random = new Random(1);
        try (RebuildableKeySpace state =
                RebuildableKeySpace.empty(new LocalDisk(), directory.resolve("state"), SMALL)) {
            for (int index = 1; index <= 3; index++) {
                List<Mutation> mutations = random.ints(600, 0, 800)
                        .mapToObj(number -> Bytes.utf8("key" + number))
                        .<Mutation>map(key -> random.nextInt(4) == 0
                                ? new Mutation.Delete(key)
                                : new Mutation.Put(key, Bytes.wrap(new byte[valueBytes])))
                        .toList();
                List<CommittedEntry> entry = List.of(new CommittedEntry(
                        new LogPosition(1, index),
                        new CommandGroup(0, List.of(new Command.Write(KeyNamespace.DATA, List.of(), mutations)))));

                // A new state machine has no cached metadata.
                assertThat(new KvStateMachine(state).apply(entry).results())
                        .isEqualTo(new KvStateMachine(memory).apply(entry).results());
                assertThat(state.header()).isEqualTo(memory.header());
            }
        }
    }

    @RepeatedTest(5)
    void shouldBehaveIdenticallyOnRocksDbAndInMemory() throws Exception {
        long seed = new Random().nextLong();
        List<CommittedEntry> log = new RandomEntries(seed).next(400);
        MemoryKeySpace memory = new MemoryKeySpace();
        var expected = new KvStateMachine(memory).apply(log);
        LocalDisk disk = new LocalDisk();
        Path checkpoint = directory.resolve("checkpoint");

        try (RebuildableKeySpace state = RebuildableKeySpace.empty(disk, directory.resolve("state"), SMALL)) {
            KvStateMachine machine = new KvStateMachine(state);
            assertThat(machine.apply(log.subList(0, 200)).results())
                    .as("seed %s", seed)
                    .isEqualTo(expected.results().subList(0, 200));
            state.checkpoint(checkpoint);
            state.replace(new CheckpointFiles(
                    checkpoint,
                    disk.list(checkpoint).stream()
                            .map(file -> file.getFileName().toString())
                            .toList()));
            // The first 100 of these entries are already in the snapshot, and must not be applied again.
            assertThat(machine.apply(log.subList(100, 400)).results().subList(100, 300))
                    .as("seed %s", seed)
                    .isEqualTo(expected.results().subList(200, 400));
            assertThat(state.header()).as("seed %s", seed).isEqualTo(memory.header());
            assertThat(StateTotals.of(state)).isEqualTo(StateTotals.of(memory));
        }
    }
}
