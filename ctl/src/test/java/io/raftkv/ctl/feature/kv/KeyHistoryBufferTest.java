package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class KeyHistoryBufferTest {
    private static final KeyHistoryGap GAP =
            new KeyHistoryGap(Instant.ofEpochSecond(10), Instant.ofEpochSecond(20), null);

    private static String line(long revision) {
        return "{\"kind\":\"KeyChange\",\"change\":\"put\",\"revision\":" + revision
                + ",\"key\":{\"data\":\"k\",\"encoding\":\"utf8\"},\"replaced\":false,\"size_bytes\":1}";
    }

    @Test
    void shouldKeepTheNewestAndCountTheOthers() {
        KeyHistoryBuffer found = new KeyHistoryBuffer(3);
        found.add(GAP);
        for (int i = 1; i <= 10_000; i++) {
            found.add(line(i), GAP, 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));
        }

        assertThat(found.items()).hasSize(3).allSatisfy(item -> assertThat(item).isInstanceOf(KeyEvent.class));
        assertThat(((KeyEvent) found.items().get(0)).revision()).isEqualTo(9_998);
        assertThat(found.omitted()).isEqualTo(9_997);
        assertThat(found.gaps()).containsExactly(GAP);
    }

    @Test
    void shouldKeepDeletionCauseOfExpiredKey() {
        KeyHistoryBuffer found = new KeyHistoryBuffer(3);
        found.add(line(1), GAP, 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));
        found.add(
                line(2).replace("\"put\"", "\"deleted\",\"cause\":\"expired\""),
                GAP,
                1,
                Optional.of(new KeyHistoryPosition(1, 0, 0)));

        assertThat(found.items()).extracting(item -> ((KeyEvent) item).cause()).containsExactly(null, "expired");
    }

    @Test
    void shouldReportTimeRangeOfChangeInsideGap() {
        KeyHistoryBuffer found = new KeyHistoryBuffer(3);
        found.add(line(1), new KeyHistoryGap(null, GAP.from(), null), 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));
        found.add(GAP);
        found.add(line(2), GAP, 1, Optional.of(new KeyHistoryPosition(1, 0, 0)));

        KeyEvent earlier = (KeyEvent) found.items().get(0);
        KeyEvent between = (KeyEvent) found.items().get(2);
        assertThat(earlier.isEarlier()).isTrue();
        assertThat(earlier.notAfter()).isEqualTo("1970-01-01T00:00:10Z");
        assertThat(between.isEarlier()).isFalse();
        assertThat(between.time()).isNull();
        assertThat(between.notBefore()).isEqualTo("1970-01-01T00:00:10Z");
        assertThat(between.notAfter()).isEqualTo("1970-01-01T00:00:20Z");
    }
}
