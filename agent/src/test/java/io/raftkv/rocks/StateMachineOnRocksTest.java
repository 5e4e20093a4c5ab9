package io.raftkv.rocks;

import static org.assertj.core.api.Assertions.assertThat;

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

/** Tests that the state machine behaves identically on RocksDB and in memory, even across a snapshot. */
class StateMachineOnRocksTest {
    private static final RocksOptions SMALL = RocksOptions.ofBudget(8 << 20);

    @TempDir
    private Path directory;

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
