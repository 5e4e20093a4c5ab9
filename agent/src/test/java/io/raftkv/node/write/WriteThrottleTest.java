package io.raftkv.node.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that writes slow down while a snapshot runs, so that the WAL stays near twice the {@link ReplayLimit} of 256
 * MiB or one million changes. Throttling starts at 1.5 times the limit, and the rate never falls below 1 MiB per
 * second. The argument of {@code snapshotStarted} is the existing WAL as a multiple of the limit, and is capped at 1.
 */
final class WriteThrottleTest {
    private static final Command MEBIBYTE = puts(1, 1 << 20);
    private static final Command SMALL = puts(1, 10);

    private long nanos;
    private int throttled;
    private final WriteThrottle throttle = new WriteThrottle(Duration.ofSeconds(10), () -> nanos, () -> throttled++);

    @Test
    void shouldNotDelayWritesWhileSnapshotsKeepUp() {
        write(MEBIBYTE, 1000);
        throttle.snapshotStarted(12);
        write(MEBIBYTE, 127);
        throttle.snapshotEnded();
        write(MEBIBYTE, 1000);

        assertThat(nanos).isZero();
        assertThat(throttled).isZero();
    }

    @Test
    void shouldBoundTheBytesWrittenDuringASlowSnapshot() {
        throttle.snapshotStarted(1);

        assertThat(writesWithin(Duration.ofMinutes(1), MEBIBYTE)).isBetween(256, 256 + 60);
        assertThat(writesWithin(Duration.ofMinutes(1), MEBIBYTE))
                .as("writes never stop")
                .isBetween(59, 61);
        assertThat(throttled).isPositive();
    }

    @Test
    void shouldBoundTheChangesWrittenDuringASlowSnapshot() {
        throttle.snapshotStarted(1);

        assertThat(1000L * writesWithin(Duration.ofMinutes(1), puts(1000, 0)))
                .isBetween(ReplayLimit.CHANGES, ReplayLimit.CHANGES * 5 / 4);
    }

    @Test
    void shouldRejectABulkLoadsExcessWithoutDelayingSmallWrites() {
        throttle.snapshotStarted(1);
        List<OptionalLong> burst =
                Stream.generate(() -> throttle.admit(MEBIBYTE)).limit(1000).toList();

        assertThat(burst)
                .allMatch(delay -> delay.orElse(0) <= Duration.ofSeconds(2).toNanos());
        assertThat(throttle.admit(MEBIBYTE)).isEmpty();
        assertThat(throttle.admit(SMALL)).hasValue(0);
        throttle.snapshotEnded();
        assertThat(throttle.admit(MEBIBYTE)).hasValue(0);
    }

    private void write(Command command, int count) {
        for (int i = 0; i < count; i++) {
            nanos += throttle.admit(command).orElseThrow();
        }
    }

    private int writesWithin(Duration time, Command command) {
        long end = nanos + time.toNanos();
        int count = 0;
        for (; nanos < end && count < 100_000; count++) {
            write(command, 1);
        }
        return count;
    }

    private static Command puts(int count, int valueBytes) {
        Mutation put = new Mutation.Put(Bytes.utf8("k"), Bytes.wrap(new byte[valueBytes]));
        return new Command.Write(KeyNamespace.DATA, List.of(), Collections.nCopies(count, put));
    }
}
