package io.raftkv.campaign;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the fuzzer notices faults in a parser. */
@Tag("seeded")
final class FuzzerTest {
    private final Fuzzer fuzzer = Fuzzer.of("faulty parser", 1000, new byte[] {0, 0, 0, 1});

    @Test
    void shouldFailOnAnExceptionThatIsNoRejection() {
        assertThatThrownBy(() -> fuzzer.run(
                        IOException.class, input -> ByteBuffer.wrap(input).getInt()))
                .hasMessageContaining("BufferUnderflowException");
    }

    @Test
    void shouldFailOnALargeAllocation() {
        assertThatThrownBy(() -> fuzzer.run(
                        RuntimeException.class,
                        input -> ByteBuffer.allocate(
                                Math.min(64 << 20, ByteBuffer.wrap(input).getInt()))))
                .hasMessageContaining("allocated bytes");
    }
}
