package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.LogPosition;
import io.raftkv.command.Mutation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A node splits a batch of entries at the indexes where replicas compare their state hashes. The split must not affect
 * the changes that watchers receive.
 */
final class AppliedChangesTest {
    @Test
    void shouldProduceSameChangesWhereverEntriesAreSplit() {
        List<CommittedEntry> all = entries(put("a"), put("a"), new Command.OpenEpoch(1), put("b"), put("a"));
        for (int length = 2; length <= all.size(); length++) {
            List<CommittedEntry> run = all.subList(0, length);
            AppliedChanges whole =
                    new KvStateMachine(new MemoryKeySpace()).apply(run).appliedChanges();
            // The third entry opens an epoch, which discards the changes before it.
            assertThat(whole.steps()).hasSize(length < 3 ? length : length - 3);
            for (int cut = 1; cut < length; cut++) {
                KvStateMachine machine = new KvStateMachine(new MemoryKeySpace());
                ApplyResult first = machine.apply(run.subList(0, cut));
                ApplyResult second = machine.apply(run.subList(cut, length));
                assertThat(first.appliedChanges()
                                .concat(second.appliedChanges(), first.header().revision()))
                        .isEqualTo(whole);
            }
        }
    }

    private static Command put(String key) {
        return new Command.Write(KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(Bytes.utf8(key), Bytes.EMPTY)));
    }

    private static List<CommittedEntry> entries(Command... commands) {
        return IntStream.range(0, commands.length)
                .mapToObj(i -> new CommittedEntry(new LogPosition(1, i + 1), new CommandGroup(0, List.of(commands[i]))))
                .toList();
    }
}
