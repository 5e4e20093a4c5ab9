package io.raftkv.http.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.statemachine.MemoryKeySpace;
import io.raftkv.statemachine.RandomEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares a prefix's {@code X-Consul-Index} with a model that records every change, on random logs of all commands.
 * Deletions up to the floor revision may have been forgotten, so no index is below the floor.
 */
@Tag("seeded")
final class PrefixIndexPropertiesTest {
    @Test
    void shouldRiseWithEveryChangeBelowThePrefixAndOtherwiseOnlyWithTheFloor() {
        Campaign.of("prefix indexes", 30, 3000).forEachSeed(seed -> {
            List<CommittedEntry> log = new RandomEntries(seed).next(500);
            RandomEntries.PREFIXES.forEach(prefix -> check(log, prefix));
        });
    }

    private static void check(List<CommittedEntry> log, Bytes prefix) {
        MemoryKeySpace state = new MemoryKeySpace();
        List<Long> changes = new ArrayList<>();
        KvStateMachine machine = new KvStateMachine(state, change -> {
            if (change.space() == KeyNamespace.DATA && change.key().startsWith(prefix)) {
                changes.add(change.revision());
            }
        });
        long previous = 0;
        for (CommittedEntry entry : log) {
            changes.clear();
            machine.apply(entry.position(), entry.group());
            Optional<ConsulRecord> consul = ConsulRecord.read(state);
            if (consul.isEmpty()) {
                continue;
            }
            long expected =
                    changes.stream().reduce(Math.max(previous, consul.get().floor()), Math::max);
            long index = index(state, prefix);

            assertThat(index)
                    .as("the index of '%s' at %s", prefix.toUtf8(), entry.position())
                    .isEqualTo(expected)
                    .isGreaterThanOrEqualTo(changes.isEmpty() ? previous : previous + 1);
            previous = index;
        }
        assertThat(previous).as("the log enables the Consul API").isPositive();
    }

    private static long index(KeySpaceReader state, Bytes prefix) {
        return new PrefixListing(prefix, List.of(prefix), Optional.of(""), null).index(state);
    }
}
