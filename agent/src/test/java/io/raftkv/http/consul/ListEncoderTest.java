package io.raftkv.http.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.Await;
import io.raftkv.util.DaemonThreads;
import org.junit.jupiter.api.Test;

final class ListEncoderTest {
    private static final byte[] LARGE = new byte[1 << 20];

    @Test
    void shouldEncodeOneLargeListAtATimeWithoutDelayingSmallLists() {
        Thread second;
        try (ListEncoder first = new ListEncoder()) {
            first.add(json -> json.writeBinary(LARGE));
            second = DaemonThreads.start("second-list", () -> encode(LARGE));
            Await.that(() -> second.getState() == Thread.State.WAITING || !second.isAlive());

            assertThat(second.isAlive()).isTrue();
            assertThat(encode(new byte[1])).asString().isEqualTo("[\"AA==\"]");
        }
        Await.that(() -> !second.isAlive());
    }

    private static byte[] encode(byte[] value) {
        try (ListEncoder list = new ListEncoder()) {
            list.add(json -> json.writeBinary(value));
            return list.finish();
        }
    }
}
