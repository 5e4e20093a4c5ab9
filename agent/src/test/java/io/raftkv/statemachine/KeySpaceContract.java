package io.raftkv.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHash;
import io.raftkv.command.StateHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the behavior that every {@link KeySpace} implementation must provide. */
public abstract class KeySpaceContract {
    private KeySpace keySpace;

    protected abstract KeySpace open() throws Exception;

    @BeforeEach
    void openKeySpace() throws Exception {
        keySpace = open();
    }

    @AfterEach
    void closeKeySpace() {
        keySpace.close();
    }

    @Test
    void shouldBeginEmpty() {
        assertThat(keySpace.header()).isEqualTo(StateHeader.EMPTY);
        assertThat(keySpace.get(KeyNamespace.DATA, bytes("a"))).isNull();
        assertThat(keySpace.local("none")).isNull();
        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.ALL, false)).isEmpty();
    }

    @Test
    void shouldReturnWhatWasCommittedWithItsHeader() {
        ChangeSet changeSet = new ChangeSet();
        changeSet.put(KeyNamespace.DATA, bytes("a"), new StoredValue(7, bytes("value")));
        changeSet.put(KeyNamespace.DATA, bytes("empty"), new StoredValue(8, Bytes.EMPTY));
        changeSet.putLocal("configuration", bytes("n1"));
        StateHeader header =
                new StateHeader(new LogPosition(3, 9), 8, 1_700_000_000_000L, 2, 2, 11, new StateHash(-1, 5));

        keySpace.commit(changeSet, header);

        assertThat(keySpace.get(KeyNamespace.DATA, bytes("a"))).isEqualTo(new StoredValue(7, bytes("value")));
        assertThat(keySpace.get(KeyNamespace.DATA, bytes("empty"))).isEqualTo(new StoredValue(8, Bytes.EMPTY));
        assertThat(keySpace.local("configuration")).isEqualTo(bytes("n1"));
        assertThat(keySpace.header()).isEqualTo(header);
    }

    @Test
    void shouldRemoveKeys() {
        put("a");
        put("b");
        ChangeSet changeSet = new ChangeSet();
        changeSet.remove(KeyNamespace.DATA, bytes("a"));
        changeSet.remove(KeyNamespace.DATA, bytes("never there"));

        keySpace.commit(changeSet, StateHeader.EMPTY);

        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.ALL, false)).containsExactly("b");
    }

    @Test
    void shouldIsolateDataAndSystemSpaces() {
        ChangeSet changeSet = new ChangeSet();
        changeSet.put(KeyNamespace.SYSTEM, bytes("member/n1"), new StoredValue(1, bytes("x")));
        keySpace.commit(changeSet, StateHeader.EMPTY);

        assertThat(keySpace.get(KeyNamespace.DATA, bytes("member/n1"))).isNull();
        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.ALL, false)).isEmpty();
        assertThat(keys(keySpace, KeyNamespace.SYSTEM, KeyRange.ALL, false)).containsExactly("member/n1");
    }

    @Test
    void shouldScanHalfOpenRangesInBothDirections() {
        List.of("a", "b", "b1", "c", "d").forEach(this::put);

        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.ALL, false)).containsExactly("a", "b", "b1", "c", "d");
        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.ALL, true)).containsExactly("d", "c", "b1", "b", "a");
        KeyRange middle = new KeyRange(bytes("b"), bytes("d"));
        assertThat(keys(keySpace, KeyNamespace.DATA, middle, false)).containsExactly("b", "b1", "c");
        assertThat(keys(keySpace, KeyNamespace.DATA, middle, true)).containsExactly("c", "b1", "b");
        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.prefix(bytes("b")), true))
                .containsExactly("b1", "b");
        assertThat(keys(keySpace, KeyNamespace.DATA, new KeyRange(bytes("c"), bytes("b")), false))
                .isEmpty();
    }

    @Test
    void shouldOrderKeysAsUnsignedBytes() {
        ChangeSet changeSet = new ChangeSet();
        for (int first : new int[] {0x80, 0x00, 0xff, 0x7f}) {
            changeSet.put(KeyNamespace.DATA, Bytes.wrap(new byte[] {(byte) first}), new StoredValue(1, Bytes.EMPTY));
        }
        keySpace.commit(changeSet, StateHeader.EMPTY);

        List<Integer> visited = new ArrayList<>();
        keySpace.scan(KeyNamespace.DATA, KeyRange.ALL, false, (key, value) -> visited.add(key.unsafeArray()[0] & 0xff));
        assertThat(visited).containsExactly(0x00, 0x7f, 0x80, 0xff);
    }

    @Test
    void shouldStopScanningWhenVisitorReturnsFalse() {
        List.of("a", "b", "c").forEach(this::put);
        List<String> visited = new ArrayList<>();

        keySpace.scan(KeyNamespace.DATA, KeyRange.ALL, false, (key, value) -> {
            visited.add(key.toUtf8());
            return visited.size() < 2;
        });

        assertThat(visited).containsExactly("a", "b");
    }

    @Test
    void shouldSkipToTheKeyThatTheVisitorReturns() {
        List.of("a", "a1", "a2", "b", "c", "c1", "d").forEach(this::put);
        List<String> visited = new ArrayList<>();

        try (KeySpaceView view = keySpace.view()) {
            view.scanKeys(KeyNamespace.DATA, new KeyRange(bytes("a"), bytes("d")), key -> {
                visited.add(key.toUtf8());
                return Optional.of(key.endOfPrefix());
            });
            view.scanKeys(KeyNamespace.DATA, KeyRange.ALL, key -> {
                visited.add("stopped at " + key.toUtf8());
                return Optional.empty();
            });
        }

        assertThat(visited).containsExactly("a", "b", "c", "stopped at a");
    }

    @Test
    void shouldFindHighestRevisionOfRange() {
        ChangeSet changeSet = new ChangeSet();
        changeSet.put(KeyNamespace.DATA, bytes("a1"), new StoredValue(7, bytes("v"), KeyExpiry.withSession(2)));
        changeSet.put(KeyNamespace.DATA, bytes("a2"), new StoredValue(3, Bytes.EMPTY));
        changeSet.put(KeyNamespace.DATA, bytes("b"), new StoredValue(9, bytes("v")));
        keySpace.commit(changeSet, StateHeader.EMPTY);

        try (KeySpaceView view = keySpace.view()) {
            assertThat(List.of("", "a", "a2", "c"))
                    .map(prefix -> view.maxRevision(KeyNamespace.DATA, KeyRange.prefix(bytes(prefix))))
                    .containsExactly(9L, 7L, 3L, 0L);
        }
    }

    @Test
    void shouldProvidePointInTimeView() {
        put("a");
        StateHeader before = keySpace.header();
        try (KeySpaceView view = keySpace.view()) {
            put("b");
            ChangeSet changeSet = new ChangeSet();
            changeSet.remove(KeyNamespace.DATA, bytes("a"));
            changeSet.putLocal("later", bytes("x"));
            keySpace.commit(changeSet, before.withApplied(new LogPosition(1, 99)));

            assertThat(keys(view, KeyNamespace.DATA, KeyRange.ALL, false)).containsExactly("a");
            assertThat(view.get(KeyNamespace.DATA, bytes("a"))).isNotNull();
            assertThat(view.local("later")).isNull();
            assertThat(view.header()).isEqualTo(before);
        }
        assertThat(keys(keySpace, KeyNamespace.DATA, KeyRange.ALL, false)).containsExactly("b");
    }

    private void put(String key) {
        ChangeSet changeSet = new ChangeSet();
        changeSet.put(KeyNamespace.DATA, bytes(key), new StoredValue(1, bytes("value of " + key)));
        keySpace.commit(
                changeSet,
                keySpace.header()
                        .withApplied(
                                new LogPosition(1, keySpace.header().applied().index() + 1)));
    }

    private static List<String> keys(
            KeySpaceReader reader, KeyNamespace keyNamespace, KeyRange range, boolean reverse) {
        List<String> keys = new ArrayList<>();
        reader.scan(keyNamespace, range, reverse, (key, value) -> keys.add(key.toUtf8()));
        return keys;
    }

    private static Bytes bytes(String text) {
        return Bytes.utf8(text);
    }
}
