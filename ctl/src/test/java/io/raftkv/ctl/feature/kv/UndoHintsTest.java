package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class UndoHintsTest {
    private final KeyHistoryBuffer history = new KeyHistoryBuffer(3);

    private void change(int second, String change, String key) {
        history.add(
                Json.text(Map.of(
                        "stamp_millis",
                        second * 1000,
                        "index",
                        second,
                        "change",
                        change,
                        "replaced",
                        true,
                        "key",
                        Map.of("data", key, "encoding", "utf8"))),
                null,
                1,
                Optional.empty());
    }

    private List<String> hints(List<String> keys, List<String> prefixes) {
        return new UndoHints(
                        keys,
                        prefixes,
                        List.of(),
                        Instant.EPOCH,
                        point -> Optional.of(List.of("--to-index", "" + point.index())),
                        "")
                .of(history.burstTracker());
    }

    @Test
    void shouldUndoAWholeBurstThatIsLongerThanTheDisplayAndFollowedByAWrite() {
        change(20, "deleted", "app/obsolete");
        for (int i = 0; i < 200; i++) {
            change(60 + i / 50, "deleted", "app/" + i);
        }
        change(65, "put", "app/counter");

        assertThat(hints(List.of(), List.of("app/")))
                .satisfiesExactly(
                        hint -> assertThat(hint)
                                .startsWith("to undo the 200 deletions")
                                .endsWith("raftkvctl restore keys --prefix app/ --to-index 59"),
                        hint -> assertThat(hint).endsWith("keys app/counter --to-index 64 --overwrite"),
                        hint -> assertThat(hint).startsWith("other deletions in this history: 1;"));
    }

    @Test
    void shouldUndoOverwritesOfAllKeysAndWarnIfTheyMayPrecedeTheHistory() {
        change(1, "put", "-a");
        change(2, "put", "b");

        assertThat(hints(List.of("-a", "b"), List.of()))
                .singleElement()
                .asString()
                .contains("--to-index 0 --overwrite -- -a b", "an earlier --since");
    }
}
