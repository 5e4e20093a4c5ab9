package io.raftkv.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In these command lines, {@code ^} marks the word to complete. */
final class KeyCompleterTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private CtlRun.Setup ctl;

    @BeforeEach
    void start() throws IOException {
        cluster = FakeCluster.of(1);
        Stream.of("app/", "app/db/host", "app/db/port", "app/name", "apple", "locks/job", "--yes")
                .forEach(this::put);
        ctl = CtlRun.with(home).endpoints(cluster.endpoints()).environment("_RAFTKVCTL_COMPLETION_MILLIS", "60000");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv get ^",
                "kv get a ^",
                "kv put ^",
                "kv edit ^",
                "kv delete ^",
                "kv delete --prefix ^",
                "kv list ^",
                "kv list --start ^",
                "kv watch ^",
                "kv copy ^",
                "kv move --prefix a/ ^",
                "kv export --prefix ^",
                "kv import --dir d --prefix ^",
                "kv history ^",
                "kv diff --prefix ^",
                "kv undo --prefix ^",
                "restore keys ^",
                "restore keys --prefix ^",
                "token create ci --write ^",
                "-o json kv get -- ^"
            })
    void shouldCompleteOneSegmentWhereverACommandTakesAKey(String line) {
        assertThat(complete(line, "ap")).containsExactly("keys", "app/", "apple");
        assertThat(complete(line, "app/")).containsExactly("keys", "app/db/", "app/name");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "^",
                "kv ^",
                "kv put a ^",
                "kv get -o ^",
                "kv get --key ^",
                "kv get --key-base64 ^",
                "kv export ^",
                "kv import --dir ^",
                "lock job -- ^",
                "config apply --unset ^",
                "token create ^",
                "restore run ^"
            })
    void shouldSendNoRequestForOtherWords(String line) {
        assertThat(complete(line, "ap")).startsWith("words");
        assertThat(cluster.node(1).requests()).isEmpty();
    }

    @Test
    void shouldCompleteALockWithoutItsKeyPrefix() {
        assertThat(complete("lock ^", "")).containsExactly("keys", "job");
    }

    @Test
    void shouldOmitKeysThatCannotBeTypedOrWouldBecomeOptions() {
        put("nul\0");
        cluster.put(Bytes.wrap(new byte[] {'x', -1}), new byte[0]);
        cluster.put(Bytes.wrap(new byte[] {'y', '/', -1}), new byte[0]);

        assertThat(complete("kv delete ^", "")).containsExactly("keys", "app/", "apple", "locks/", "y/");
        assertThat(complete("kv delete -- ^", "-")).containsExactly("keys", "--yes");
    }

    @Test
    void shouldSkipTheKeysBelowASegment() {
        IntStream.range(0, 5000).forEach(i -> put("app/db/" + i));

        assertThat(complete("kv get ^", "app/")).containsExactly("keys", "app/db/", "app/name");
        assertThat(listings()).hasSize(2);
    }

    @Test
    void shouldIncludeTheLastKeyIfThereAreTooManyToList() {
        IntStream.range(10_000, 15_000).forEach(i -> put("jobs/" + i));
        put("jobs/z");

        assertThat(complete("kv get ^", "jobs/")).hasSizeLessThan(2000).contains("jobs/10000", "jobs/z");
    }

    @Test
    void shouldListOnlyThePrefixesThatTheTokenMayRead() {
        cluster.records().caller("ci", new Grant(Role.WRITE, "app/db/"), Grant.of(Role.MONITOR));

        assertThat(complete("kv get ^", "")).containsExactly("keys", "app/");
        assertThat(complete("kv get ^", "app/db/h")).containsExactly("keys", "app/db/host");
        assertThat(complete("kv get ^", "locks/")).containsExactly("keys");
        assertThat(listings()).allMatch(request -> request.contains("prefix=app/db/"));
    }

    @Test
    void shouldUseTheOptionsOnBothSidesOfTheCursorAndWriteNoFile() throws IOException {
        Path token = Files.writeString(home.resolve("token"), "secret");
        ctl.endpoints("http://127.0.0.1:1");

        assertThat(complete("--token-file " + token + " kv delete ^ --endpoints " + cluster.endpoints(), "appl"))
                .containsExactly("keys", "apple");
        assertThat(cluster.node(1).lastAuthorization()).isEqualTo("Bearer secret");
        try (Stream<Path> files = Files.walk(home)) {
            assertThat(files.filter(Files::isRegularFile)).containsExactly(token);
        }
    }

    @Test
    void shouldGiveUpSilently() throws IOException {
        assertThat(complete("kv get --context unknown ^", "a")).containsExactly("keys");
        cluster.node(1).failNext(ErrorCode.UNAUTHENTICATED);
        assertThat(complete("kv get ^", "a")).containsExactly("keys");
        try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ctl = CtlRun.with(home).endpoints("http://127.0.0.1:" + frozen.getLocalPort());
            assertThat(complete("kv get --timeout 1h ^", "a")).containsExactly("keys");
        }
    }

    private void put(String key) {
        cluster.put(Bytes.utf8(key), new byte[0]);
    }

    private List<String> listings() {
        return cluster.node(1).requests().stream()
                .filter(request -> request.startsWith("GET /keys"))
                .toList();
    }

    private List<String> complete(String line, String typed) {
        List<String> words = List.of(line.split(" "));
        List<String> arguments = new ArrayList<>(List.of("__complete", "--at", "" + words.indexOf("^"), "--"));
        words.forEach(word -> arguments.add(word.equals("^") ? "" : word));
        arguments.add(typed);
        CtlRun run = ctl.run(arguments.toArray(new String[0]));
        assertThat(run.err()).isEmpty();
        return List.of(run.out().split("\0"));
    }
}
