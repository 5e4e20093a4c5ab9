package io.raftkv.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests a limit of 16 MiB with a reserve of 4 MiB. */
final class WorkingMemoryTest {
    private static final long MIB = 1 << 20;

    private final SharedLimit limit = SharedLimit.unreported(16 * MIB, 4 * MIB);
    private final WorkingMemory running = requestOf("heavy");

    @Test
    void shouldAdmitSmallRequestsAndOtherClientsAtTheLimit() {
        running.charge(16 * MIB);

        requestOf("heavy").charge(32 << 10);
        requestOf("other").charge(3 * MIB);
        assertThatThrownBy(() -> requestOf("heavy").charge(MIB)).isInstanceOf(MemoryShortage.class);
    }

    @Test
    void shouldRepeatAStepOnceItsMemoryIsFree() {
        running.charge(16 * MIB);
        WorkingMemory waiting = requestOf("heavy");
        AtomicBoolean granted = new AtomicBoolean();

        waiting.await(shortage(waiting, 5 * MIB), () -> granted.set(true));
        assertThat(granted).isFalse();
        running.release();

        assertThat(granted).isTrue();
        waiting.charge(10 * MIB);
    }

    @Test
    void shouldNotWaitForMoreThanTheLimit() {
        assertThat(running.canAwait(shortage(running, 16 * MIB + 1))).isFalse();
    }

    @Test
    void shouldReserveNothingAfterTheRequestHasEnded() {
        running.close();

        running.await(shortage(running, 8 * MIB), () -> {});

        requestOf("heavy").charge(16 * MIB);
    }

    private WorkingMemory requestOf(String token) {
        return new WorkingMemory(limit, Client.ofToken(token));
    }

    private static MemoryShortage shortage(WorkingMemory memory, long bytes) {
        return catchThrowableOfType(MemoryShortage.class, () -> memory.charge(bytes));
    }
}
