package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.service.keys.KeySelection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the undo commands that {@code kv history} suggests for bursts of changes. A burst can span pauses of up to ten
 * seconds. The changes get consecutive log indexes, starting at 1.
 */
final class UndoHintsTest {
    private final KeyHistoryBuffer history = new KeyHistoryBuffer(3);
    private int index;

    @Test
    void shouldSeparateADeployFromTheInitialLoadAndFromLaterWrites() {
        changes(60, "created", "app/", 200);
        changes(60, "put", "app/", 50);
        changes(61, "created", "app/new", 5);
        change(63, "put", "app/7");
        change(65, "put", "app/100");
        change(67, "created", "app/good");

        assertThat(hints())
                .satisfiesExactly(
                        hint -> assertThat(hint)
                                .startsWith("to undo the largest burst (50 overwrites, 5 new keys ")
                                .endsWith("raftkvctl kv undo --prefix app/ --since-index 201 --until-index 255"),
                        hint -> assertThat(hint)
                                .startsWith("to undo the last burst")
                                .endsWith("256 --until-index 258"));
    }

    @Test
    void shouldUndoAWholeBurstThatHasAPauseAndIsFollowedByAWrite() {
        change(20, "deleted", "app/obsolete");
        changes(60, "deleted", "app/a", 100);
        changes(64, "deleted", "app/b", 100);
        change(66, "put", "app/counter");

        assertThat(hints())
                .satisfiesExactly(
                        hint -> assertThat(hint)
                                .contains("200 deletions")
                                .endsWith("--since-index 2 --until-index 201"),
                        hint -> assertThat(hint).endsWith("kv undo app/counter --since-index 202 --until-index 202"),
                        hint -> assertThat(hint).startsWith("other deletions in this history: at least 1;"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldFindAMassDeletionAmongRoutineWrites(int intervalSeconds) {
        for (int i = 1; i <= 200; i++) {
            change(60 + i * intervalSeconds, "put", "app/heartbeat" + i % 2);
            changes(60 + i * intervalSeconds, "deleted", "app/", i == 100 ? 20 : 0);
        }

        assertThat(hints()).anyMatch(hint -> hint.endsWith("--since-index 101 --until-index 120"));
    }

    @Test
    void shouldFirstSuggestAnUndoThatKeepsTheNewKeysAroundAMassDeletion() {
        for (int second = 60; second < 80; second++) {
            changes(second, "created", "app/new" + second, 2);
            changes(second, "deleted", "app/old", second == 70 ? 900 : 0);
        }

        assertThat(hints().get(0)).contains("(900 deletions ").endsWith("--since-index 23 --until-index 922");
    }

    @Test
    void shouldUndoOverwritesOfAllKeysAndWarnIfTheyMayPrecedeTheHistory() {
        change(1, "put", "-a");
        change(5, "put", "b");

        assertThat(hints(new KeySelection(List.of(Bytes.utf8("-a"), Bytes.utf8("b")), List.of())))
                .singleElement()
                .asString()
                .contains("--since-index 1 --until-index 2 -- -a b", "an earlier --since");
    }

    @Test
    void shouldSuggestRestoreKeysOnlyBeforeAGap() {
        changes(60, "put", "app/", 20);
        history.add(new KeyHistoryGap(Instant.ofEpochSecond(60), Instant.ofEpochSecond(61), null));
        changes(61, "put", "app/", 10);

        assertThat(hints())
                .satisfiesExactly(
                        hint -> assertThat(hint)
                                .contains("restore keys --prefix app/ --to-index 0 --overwrite", "later changes"),
                        hint -> assertThat(hint).endsWith("kv undo --prefix app/ --since-index 21 --until-index 30"));
    }

    @Test
    void shouldEncodeAKeyWithControlCharacters() {
        change(60, "put", "app/\0\n");

        assertThat(hints()).singleElement().asString().contains("kv undo YXBwLwAK --key-base64 ");
    }

    @Test
    void shouldReferToTheKubernetesGuideForADeletedNamespace() {
        String key = "/registry/namespaces/shop";
        KeySelection selection = new KeySelection(List.of(Bytes.utf8(key)), List.of());
        change(10, "created", key);
        change(60, "put", key);
        assertThat(hints(selection)).singleElement().asString().contains("kv undo");

        change(65, "put", key);
        change(65, "deleted", key);

        assertThat(hints(selection))
                .singleElement()
                .asString()
                .contains("'Undelete a namespace'", "runbook show kubernetes")
                .doesNotContain("kv undo");
    }

    private void changes(int second, String change, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            change(second, change, prefix + i);
        }
    }

    private void change(int second, String change, String key) {
        history.add(
                Json.text(Map.of(
                        "stamp_millis",
                        second * 1000,
                        "index",
                        ++index,
                        "change",
                        change.replace("created", "put"),
                        "replaced",
                        !change.equals("created"),
                        "key",
                        Map.of("data", key, "encoding", "utf8"))),
                null,
                1,
                Optional.empty());
    }

    private List<String> hints() {
        return hints(new KeySelection(List.of(), List.of("app/")));
    }

    private List<String> hints(KeySelection selection) {
        return new UndoHints(
                        new SuggestedCommands(selection, List.of()),
                        Instant.EPOCH,
                        1,
                        point -> Optional.of(List.of("--to-index", "" + point.index())),
                        "")
                .of(history.burstTracker());
    }
}
