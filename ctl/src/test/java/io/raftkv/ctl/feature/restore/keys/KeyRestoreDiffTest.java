package io.raftkv.ctl.feature.restore.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.campaign.Campaign;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyDiffKind;
import io.raftkv.ctl.service.keys.KeyWriteResult;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code restore keys} copies the selected keys from a backup, and skips keys that change concurrently. */
@Tag("seeded")
final class KeyRestoreDiffTest {
    private static final int KEYS = 700;
    private static final String PREFIX = "app/é ";

    @TempDir
    private Path directory;

    @Test
    void shouldRestoreOnlySelectedKeysAndSkipConcurrentlyModifiedOnes() throws Exception {
        Campaign.of("keys brought back", 6, 200).forEachSeed(this::run);
    }

    /** Key lists often come from spreadsheets, Windows files or other commands. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app/a\\r      | app/a
            \uFEFFapp/a  | app/a
            ' app/a '     | app/a
            "app/a"       | app/a
            /app/a        | app/a
            APP/a         | app/a
            app/gru\u0308n | app/gr\u00FCn
            app/a,app/b   | app/a app/b
            app/*         |
            app/none      |
            """)
    void shouldSuggestSimilarKeyForMissingKey(String escaped, String meant) throws Exception {
        String key = escaped.translateEscapes();
        try (FakeCluster backup = FakeCluster.of(1);
                FakeCluster live = FakeCluster.of(1);
                AgentClient backupClient = client(backup);
                AgentClient liveClient = client(live)) {
            put(backupClient, "app/a", 1);
            put(backupClient, "app/gr\u00FCn", 1);
            put(liveClient, "app/now", 1);

            KeyRestoreDiff changes = KeyRestoreDiff.compare(
                    new AgentKeyState(backupClient),
                    new AgentKeyState(liveClient),
                    List.of("app/n", "nowhere/"),
                    List.of("app/a", key),
                    directory.resolve("changes"));

            assertThat(changes.writes().changed(KeyDiffKind.DELETED).shown()).containsExactly("app/a");
            assertThat(changes.absent())
                    .containsExactly(
                            new AbsentKey("nowhere/", null),
                            new AbsentKey(key, meant == null ? null : meant.translateEscapes()));
        }
    }

    @Test
    void shouldSkipKeysAttachedToSessionInBackupOrLiveCluster() throws Exception {
        KeyTtl bound = new KeyTtl.OfSession("58");
        try (FakeCluster backup = FakeCluster.of(1);
                FakeCluster live = FakeCluster.of(1);
                AgentClient backupClient = client(backup);
                AgentClient liveClient = client(live)) {
            put(backup, "l/released", "then", bound);
            put(live, "l/taken", "now", bound);
            put(backup, "l/was-plain", "then", KeyTtl.PERMANENT);
            put(live, "l/was-plain", "now", bound);
            put(backup, "l/is-plain", "then", bound);
            put(live, "l/is-plain", "now", KeyTtl.PERMANENT);
            put(backup, "l/plain", "then", KeyTtl.PERMANENT);
            put(live, "named", "now", bound);

            KeyRestoreDiff changes = KeyRestoreDiff.compare(
                    new AgentKeyState(backupClient),
                    new AgentKeyState(liveClient),
                    List.of("l/"),
                    List.of("named"),
                    directory.resolve("changes"));
            KeyWriteResult result = changes.writes().write(liveClient, kind -> true, written -> {});

            assertThat(result.count()).isEqualTo(1);
            assertThat(live.value("l/plain")).isEqualTo("then");
            assertThat(live.value("l/released")).isNull();
            assertThat(List.of("l/taken", "l/was-plain", "l/is-plain", "named"))
                    .allSatisfy(key -> assertThat(live.value(key)).isEqualTo("now"));
            assertThat(changes.writes().sessionKeys().count()).isEqualTo(5);
            assertThat(changes.absent()).isEmpty();
        }
    }

    /** Several keys are written as a batch, and a single key as a put. */
    @ParameterizedTest
    @CsvSource({"t/, 4", "t/gone, 1"})
    void shouldRestoreKeysWithRemainingTtl(String prefix, int count) throws Exception {
        try (FakeCluster backup = FakeCluster.of(1);
                FakeCluster live = FakeCluster.of(1);
                AgentClient backupClient = client(backup);
                AgentClient liveClient = client(live)) {
            put(backup, "t/gone", "v", new KeyTtl.Timed(90_500));
            put(backup, "t/due", "v", new KeyTtl.Timed(0));
            put(backup, "t/older", "v", new KeyTtl.Timed(9_000));
            put(live, "t/older", "v", new KeyTtl.Timed(4_000));
            put(backup, "t/got-ttl", "v", KeyTtl.PERMANENT);
            put(live, "t/got-ttl", "v", new KeyTtl.Timed(4_000));
            put(live, "t/new", "v", new KeyTtl.Timed(4_000));

            KeyRestoreDiff changes = KeyRestoreDiff.compare(
                    new AgentKeyState(backupClient),
                    new AgentKeyState(liveClient),
                    List.of(prefix),
                    List.of(),
                    directory.resolve("changes"));

            assertThat(changes.writes()
                            .write(liveClient, kind -> true, written -> {})
                            .count())
                    .isEqualTo(count);
            assertThat(live.life("t/gone")).isEqualTo(new KeyTtl.Timed(90_500));
            assertThat(live.life("t/older")).isEqualTo(new KeyTtl.Timed(4_000));
            if (count > 1) {
                assertThat(live.life("t/due")).isEqualTo(new KeyTtl.Timed(1_000));
                assertThat(live.life("t/got-ttl")).isEqualTo(KeyTtl.PERMANENT);
                assertThat(live.value("t/new")).isNull();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"f/, 2", "f/flags-only, 1"})
    void shouldRestoreFlagsAndSkipOnlyKeysThatAreHeldNow(String prefix, int count) throws Exception {
        KeyTtl held = new KeyTtl.Held("58");
        try (FakeCluster backup = FakeCluster.of(1);
                FakeCluster live = FakeCluster.of(1);
                AgentClient backupClient = client(backup);
                AgentClient liveClient = client(live)) {
            live.enableConsul();
            backup.put(Bytes.utf8("f/flags-only"), new byte[] {'v'}, KeyTtl.PERMANENT, -1);
            put(live, "f/flags-only", "v", KeyTtl.PERMANENT);
            put(backup, "f/was-held", "then", held);
            put(backup, "f/is-held", "then", KeyTtl.PERMANENT);
            put(live, "f/is-held", "now", held);
            put(live, "named", "now", held);

            KeyRestoreDiff changes = KeyRestoreDiff.compare(
                    new AgentKeyState(backupClient),
                    new AgentKeyState(liveClient),
                    List.of(prefix),
                    List.of("named"),
                    directory.resolve("changes"));

            assertThatThrownBy(() -> changes.writes().requireStorableFlags(backupClient, KeyDiffKind.CHANGED::equals))
                    .hasMessageContaining("the Consul API is not enabled");
            changes.writes().requireStorableFlags(backupClient, KeyDiffKind.DELETED::equals);
            assertThat(changes.writes()
                            .write(liveClient, kind -> true, written -> {})
                            .count())
                    .isEqualTo(count);
            assertThat(live.flags("f/flags-only")).isEqualTo(-1);
            assertThat(live.life("f/is-held")).isEqualTo(held);
            assertThat(live.life("named")).isEqualTo(held);
        }
    }

    private void run(long seed) throws Exception {
        Random random = new Random(seed);
        try (FakeCluster backup = FakeCluster.of(1);
                FakeCluster live = FakeCluster.of(1);
                AgentClient backupClient = client(backup);
                AgentClient liveClient = client(live)) {
            for (int i = 0; i < KEYS; i++) {
                int before = random.nextInt(3);
                put(backupClient, key(i), before);
                put(liveClient, key(i), random.nextBoolean() ? before : random.nextInt(3));
            }
            put(liveClient, "other", 1);
            Set<KeyDiffKind> wanted = EnumSet.of(KeyDiffKind.DELETED);
            for (KeyDiffKind kind : List.of(KeyDiffKind.CHANGED, KeyDiffKind.CREATED)) {
                if (random.nextBoolean()) {
                    wanted.add(kind);
                }
            }

            KeyRestoreDiff changes = KeyRestoreDiff.compare(
                    new AgentKeyState(backupClient),
                    new AgentKeyState(liveClient),
                    List.of(PREFIX),
                    List.of(),
                    directory.resolve("changes" + seed));
            Set<String> concurrent = new TreeSet<>();
            for (int i = 0; i < random.nextInt(4); i++) {
                concurrent.add(key(random.nextInt(KEYS)));
            }
            concurrent.forEach(key -> put(liveClient, key, 9));
            KeyWriteResult result = changes.writes().write(liveClient, wanted::contains, written -> {});

            assertThat(concurrent).containsAll(result.leftAlone().shown());
            for (int i = 0; i < KEYS; i++) {
                int before = value(backupClient, key(i));
                int after = value(liveClient, key(i));
                if (concurrent.contains(key(i))) {
                    assertThat(after).as(key(i)).isEqualTo(9);
                } else if (before != after) {
                    KeyDiffKind left =
                            before == 0 ? KeyDiffKind.CREATED : after == 0 ? KeyDiffKind.DELETED : KeyDiffKind.CHANGED;
                    assertThat(wanted).as(key(i)).doesNotContain(left);
                }
            }
            assertThat(value(liveClient, "other")).isEqualTo(1);
        }
    }

    private static AgentClient client(FakeCluster cluster) {
        return AgentClient.of(
                Context.of("fake", List.of(cluster.node(1).url())), Optional.empty(), Duration.ofSeconds(30));
    }

    private static String key(int number) {
        return PREFIX + number;
    }

    private static void put(FakeCluster cluster, String key, String value, KeyTtl ttl) {
        cluster.put(Bytes.utf8(key), value.getBytes(StandardCharsets.UTF_8), ttl);
    }

    /** @param value 0 for none */
    private static void put(AgentClient client, String key, int value) {
        if (value > 0) {
            client.put(key.getBytes(StandardCharsets.UTF_8), new byte[] {(byte) value, -1}, WriteCondition.ALWAYS);
        }
    }

    private static int value(AgentClient client, String key) {
        try {
            return client.read(key.getBytes(StandardCharsets.UTF_8), false).value()[0];
        } catch (AgentException absent) {
            return 0;
        }
    }
}
