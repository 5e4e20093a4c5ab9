package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KvCopyAndMoveTest {
    private static final Map<String, String> BEFORE = Map.of("a/1", "one", "a/2", "two", "ab/1", "sibling");

    @TempDir
    private Path home;

    private InterceptedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new InterceptedCluster(home);
        BEFORE.forEach(cluster::put);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldMoveAKeyWithItsFlagsAndTtl() {
        cluster.fake.enableConsul();
        cluster.fake.put(Bytes.utf8("a/1"), new byte[] {'x'}, new KeyTtl.Timed(60_000), 42);

        assertThat(cluster.run("kv move a/1 b").outLines()).contains("created 1 new key: b", "deleted 1 old key: a/1");
        assertThat(cluster.values()).containsOnlyKeys("b", "a/2", "ab/1").containsEntry("b", "x");
        assertThat(cluster.fake.flags("b")).isEqualTo(42);
        assertThat(cluster.fake.life("b")).isEqualTo(new KeyTtl.Timed(60_000));
    }

    @ParameterizedTest
    @CsvSource({"copy,5", "move,3"})
    void shouldChangeAPrefixOnlyOnce(String verb, int keys) throws IOException {
        List<JsonNode> changed = new ArrayList<>();
        for (String options : List.of("--dry-run", "--yes", "--dry-run", "--no-input")) {
            CtlRun run = cluster.run("kv " + verb + " --prefix a/ b/ -o json " + options);
            changed.add(Json.mapper().readTree(run.out()).get("changed"));
        }

        assertThat(changed).hasToString("[true, true, false, false]");
        assertThat(cluster.values()).hasSize(keys).containsEntry("b/1", "one").containsEntry("b/2", "two");
        assertThat(cluster.writes()).containsExactly("POST /batch");
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "move"})
    void shouldOverwriteOnlyIfAsked(String verb) {
        cluster.put("b/2", "theirs");

        CtlRun refused = cluster.run("kv " + verb + " --prefix a/ b/ --yes");

        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("1 existing key: b/2", "--overwrite");
        assertThat(cluster.writes()).isEmpty();
        assertThat(cluster.run("kv " + verb + " --prefix a/ b/ --yes --overwrite")
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(cluster.values()).containsEntry("b/2", "two");
    }

    @ParameterizedTest
    @CsvSource({"a/1,1", "b,1", "a/1,900000", "b,900000"})
    void shouldKeepTheSourceAndAConcurrentWrite(String key, int valueBytes) {
        cluster.put("a/1", "x".repeat(valueBytes));
        cluster.beforeFirstWrite(() -> cluster.put(key, "theirs"));

        assertThat(cluster.run("kv move a/1 b").out()).contains("1 conflicting key: " + key);
        assertThat(cluster.values()).containsKey("a/1").containsEntry(key, "theirs");
    }

    @ParameterizedTest
    @CsvSource({"1,1", "3,1", "300,1", "3,300000"})
    void shouldKeepTheKeysIfAnOppositeMoveRemovesTheirEqualCopies(int keys, int valueBytes) {
        for (int i = 0; i < keys; i++) {
            cluster.put("old/" + i, "x".repeat(valueBytes));
            cluster.put("new/" + i, "x".repeat(valueBytes));
        }
        cluster.beforeFirstWrite(() -> CtlRun.with(home)
                .endpoints(cluster.fake.endpoints())
                .run("kv", "move", "--prefix", "new/", "old/", "--yes"));

        assertThat(cluster.run("kv move --prefix old/ new/ --yes").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(cluster.revisions()).hasSize(BEFORE.size() + keys).containsKey("old/0");
    }

    @Test
    void shouldKeepALargeSourceWhoseNewCopyIsDeleted() {
        cluster.put("a/1", "x".repeat(900_000));
        cluster.intercept(request -> {
            if (!request.startsWith("GET") && cluster.fake.value("b") != null) {
                cluster.client.delete(new byte[] {'b'}, WriteCondition.ALWAYS);
            }
            return InterceptedCluster.Fate.SERVED;
        });

        assertThat(cluster.run("kv move a/1 b").code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(cluster.revisions()).containsKey("a/1");
    }

    @ParameterizedTest
    @CsvSource({"move,3600,10", "copy,3600,10", "move,10,3600", "copy,10,3600"})
    void shouldReplaceTheTtlOfAnEqualTargetOnlyIfAsked(String verb, int sourceSeconds, int targetSeconds) {
        cluster.put("x", "same", new KeyTtl.Timed(sourceSeconds * 1000L));
        cluster.put("y", "same", new KeyTtl.Timed(targetSeconds * 1000L));

        assertThat(cluster.run("kv " + verb + " x y").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(cluster.writes()).isEmpty();
        assertThat(cluster.run("kv " + verb + " x y --overwrite").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.fake.life("y")).isEqualTo(new KeyTtl.Timed(sourceSeconds * 1000L));
    }

    @Test
    void shouldAcceptTheCopyThatAnEarlierRunWrote() {
        cluster.put("x", "same", new KeyTtl.Timed(600_000));
        cluster.put("y", "same", new KeyTtl.Timed(605_000));

        assertThat(cluster.run("kv copy x y").out()).startsWith("nothing was written");
        assertThat(cluster.run("kv move x y").outLines()).contains("deleted 1 old key: x");
    }

    @Test
    void shouldLoseNoKeyWhereverAMoveIsKilled() throws IOException {
        Map<String, String> values = Map.of("1", "x".repeat(500_000), "2", "y".repeat(900_000), "3", "z");
        // The command is killed before and after each of its first six writes.
        for (int kill = 0; kill < 12; kill++) {
            try (InterceptedCluster killed = new InterceptedCluster(home)) {
                values.forEach((name, value) -> killed.put("a/" + name, value));
                AtomicInteger remaining = new AtomicInteger(kill / 2);
                InterceptedCluster.Fate fate =
                        kill % 2 == 0 ? InterceptedCluster.Fate.KILLED_BEFORE : InterceptedCluster.Fate.KILLED_AFTER;
                killed.intercept(request -> !request.startsWith("GET") && remaining.getAndDecrement() == 0
                        ? fate
                        : InterceptedCluster.Fate.SERVED);

                assertThat(killed.run("kv move --prefix a/ b/ --yes").code()).isIn(ExitCode.TIMEOUT, ExitCode.PARTIAL);
                assertThat(killed.values().values().containsAll(values.values()))
                        .isTrue();
                assertThat(killed.run("kv move --prefix a/ b/ --yes").code()).isEqualTo(ExitCode.OK);
                assertThat(killed.revisions()).containsOnlyKeys("b/1", "b/2", "b/3");
            }
        }
    }

    @Test
    void shouldLeaveSessionKeysAlone() {
        cluster.put("a/lock", "me", new KeyTtl.OfSession("7"));
        cluster.put("b/1", "me", new KeyTtl.Held("7"));

        assertThat(cluster.run("kv move --prefix a/ b/ --yes --overwrite").code())
                .isEqualTo(ExitCode.PARTIAL);
        assertThat(cluster.values())
                .containsOnlyKeys("a/1", "a/lock", "ab/1", "b/1", "b/2")
                .containsEntry("b/1", "me");
    }

    @ParameterizedTest
    @CsvSource({
        "move a/1 a/1,USAGE",
        "move a/1 b/,USAGE",
        "move --prefix a b/,USAGE",
        "move --prefix a/ a/old/,USAGE",
        "move a/ b/,NOT_FOUND",
        "copy absent a/1,NOT_FOUND",
        "copy a/1 b --yes,CONFIRMATION_NEEDED",
        "move --prefix a/ b/ --yes,CONFIRMATION_NEEDED"
    })
    void shouldRefuseWrongArgumentsAndAnUnconfirmedChangeToAProtectedCluster(String arguments, ExitCode code) {
        cluster.protect();

        assertThat(cluster.run("kv " + arguments).code()).isEqualTo(code);
        assertThat(cluster.writes()).isEmpty();
    }
}
