package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class KeyHistoryBufferTest {
    private static final KeyHistoryGap GAP =
            new KeyHistoryGap(Instant.ofEpochSecond(10), Instant.ofEpochSecond(20), null);

    private static String putAt(long revision) {
        return "{\"kind\":\"KeyChange\",\"change\":\"put\",\"revision\":" + revision
                + ",\"key\":{\"data\":\"k\",\"encoding\":\"utf8\"},\"replaced\":false,\"size_bytes\":1}";
    }

    @Test
    void shouldKeepTheNewestAndCountTheOthers() {
        KeyHistoryBuffer buffer = new KeyHistoryBuffer(3);
        buffer.add(GAP);
        for (int i = 1; i <= 10_000; i++) {
            buffer.add(putAt(i), GAP, 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));
        }

        assertThat(buffer.items())
                .hasSize(3)
                .allSatisfy(item -> assertThat(item).isInstanceOf(KeyEvent.class));
        assertThat(((KeyEvent) buffer.items().get(0)).revision()).isEqualTo(9_998);
        assertThat(buffer.omitted()).isEqualTo(9_997);
        assertThat(buffer.gaps()).containsExactly(GAP);
    }

    @Test
    void shouldKeepDeletionCauseOfExpiredKey() {
        KeyHistoryBuffer buffer = new KeyHistoryBuffer(3);
        buffer.add(putAt(1), GAP, 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));
        buffer.add(
                putAt(2).replace("\"put\"", "\"deleted\",\"cause\":\"expired\""),
                GAP,
                1,
                Optional.of(new KeyHistoryPosition(1, 0, 0)));

        assertThat(buffer.items()).extracting(item -> ((KeyEvent) item).cause()).containsExactly(null, "expired");
    }

    @Test
    void shouldReportTimeRangeOfChangeInsideGap() {
        KeyHistoryBuffer buffer = new KeyHistoryBuffer(3);
        buffer.add(
                putAt(1), new KeyHistoryGap(null, GAP.from(), null), 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));
        buffer.add(GAP);
        buffer.add(putAt(2), GAP, 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));

        KeyEvent earlier = (KeyEvent) buffer.items().get(0);
        KeyEvent between = (KeyEvent) buffer.items().get(2);
        assertThat(earlier.isEarlier()).isTrue();
        assertThat(earlier.notAfter()).isEqualTo("1970-01-01T00:00:10Z");
        assertThat(between.isEarlier()).isFalse();
        assertThat(between.time()).isNull();
        assertThat(between.notBefore()).isEqualTo("1970-01-01T00:00:10Z");
        assertThat(between.notAfter()).isEqualTo("1970-01-01T00:00:20Z");
    }
}
