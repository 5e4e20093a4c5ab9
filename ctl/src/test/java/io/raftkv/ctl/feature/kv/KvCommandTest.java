package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

final class KvCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun.Setup setup() {
        return CtlRun.with(home).endpoints(cluster.endpoints());
    }

    @Test
    void shouldReturnAValueByteForByte() {
        byte[] value = {0, (byte) 0xff, '\n', 'x'};

        CtlRun put = setup().input(value).run("kv", "put", "a/ü b%c/../d", "-");
        CtlRun get = setup().run("kv", "get", "a/ü b%c/../d");

        assertThat(put.code()).isEqualTo(ExitCode.OK);
        assertThat(put.out()).isEqualTo("a/ü b%c/../d  revision 1\n");
        assertThat(get.outBytes()).isEqualTo(value);
        assertThat(get.err()).isEmpty();
    }

    @Test
    void shouldIncludeBase64ValueAndRevisionInJson() throws Exception {
        setup().run("kv", "put", "k", "hello");

        CtlRun run = setup().run("kv", "get", "k", "-o", "json");

        JsonNode document = Json.mapper().readTree(run.outBytes());
        assertThat(document.path("value").asText()).isEqualTo("aGVsbG8=");
        assertThat(document.path("revision").asLong()).isEqualTo(1);
    }

    @Test
    void shouldReadSeveralKeysAtOneRevision() throws Exception {
        setup().run("kv", "put", "a", "1");
        setup().run("kv", "put", "b", "2");

        CtlRun run = setup().run("kv", "get", "Yg==", "YQ==", "--key-base64", "-o", "json");

        JsonNode document = Json.mapper().readTree(run.outBytes());
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(document.path("keys").findValuesAsText("value")).containsExactly("Mg==", "MQ==");
        assertThat(document.path("revision").asLong()).isEqualTo(2);
        assertThat(run.err()).isEmpty();
    }

    @Test
    void shouldPrintExistingKeysAndExitFourIfAnotherIsMissing() throws Exception {
        setup().run("kv", "put", "a", "1");

        CtlRun run = setup().run("kv", "get", "absent", "a", "-o", "json");

        JsonNode document = Json.mapper().readTree(run.outBytes());
        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(document.path("keys").findValuesAsText("key")).containsExactly("a");
        assertThat(document.path("missing")).hasToString("[\"absent\"]");
        assertThat(document.hasNonNull("revision")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-o name", "-o table", "-o name --values", "--match *", "--grep v"})
    void shouldPipeNoLineThatIsNotAListedKeysExactName(String options) {
        for (String key : List.of("tmp/a\\n\tb", "tmp/x\nprod/db", "tmp/y\r", "tmp/y\0", "tmp/y\u2028", "tmp/z")) {
            cluster.put(Bytes.utf8(key), new byte[] {'v'});
        }
        cluster.put(Bytes.wrap(new byte[] {'t', 'm', 'p', '/', '~', (byte) 0xff}), new byte[] {'v'});

        CtlRun run = setup().run(("kv list tmp/ " + options).split(" "));

        assertThat(run.out()).isEqualTo("tmp/a\\n\tb\ntmp/z\n");
        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("tmp/x\\nprod/db", "-o json");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get k",
                "get k --to -",
                "list",
                "list --values",
                "list --values -o yaml",
                "list --values -o json",
                "export"
            })
    void shouldSendNoControlSequenceToATerminal(String command) {
        String hostile = "\033]52;c;eA==\007\u009b2J\r\u202e";
        cluster.put(Bytes.utf8("k"), Bytes.utf8(hostile).unsafeArray());
        cluster.put(Bytes.utf8("k" + hostile), Bytes.utf8("\u202e").unsafeArray());

        CtlRun run = setup().terminal().environment("NO_COLOR", "1").run(("kv " + command).split(" "));

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).endsWith("\n").doesNotContainPattern("[\\p{Cc}\\p{Cf}&&[^\\n]]");
    }

    @Test
    void shouldRefuseToPrintSeveralRawValues() {
        CtlRun run = setup().run("kv", "get", "a", "b");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("-o json");
    }

    @Test
    void shouldExitFourForMissingKey() {
        CtlRun run = setup().run("kv", "get", "nothing");

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).isEqualTo("error: no such key\n");
    }

    @Test
    void shouldWriteOnlyWhenTheConditionHolds() {
        assertThat(setup().run("kv", "put", "k", "1", "--if-absent").code()).isEqualTo(ExitCode.OK);
        assertThat(setup().run("kv", "put", "k", "2", "--if-absent").code()).isEqualTo(ExitCode.REFUSED);
        assertThat(setup().run("kv", "put", "k", "2", "--if-revision", "7").code())
                .isEqualTo(ExitCode.REFUSED);
        assertThat(setup().run("kv", "put", "k", "2", "--if-revision", "1").code())
                .isEqualTo(ExitCode.OK);
        assertThat(setup().run("kv", "delete", "k", "--if-revision", "1").code())
                .isEqualTo(ExitCode.REFUSED);
        assertThat(cluster.value("k")).isEqualTo("2");
    }

    @Test
    void shouldNotExpandAtFileArgument() {
        setup().run("kv", "put", "k", "@/etc/passwd");

        assertThat(cluster.value("k")).isEqualTo("@/etc/passwd");
    }

    @Test
    void shouldRetryWriteThatHadNoEffect() {
        cluster.node(1).failNext(ErrorCode.NO_LEADER, ErrorCode.OVERLOADED);
        cluster.node(2).failNext(ErrorCode.NO_LEADER);

        CtlRun run = setup().run("kv", "put", "k", "v");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("k")).isEqualTo("v");
    }

    @Test
    void shouldNotRetryWriteWithUnknownOutcome() {
        cluster.node(1).failNext(ErrorCode.OUTCOME_UNKNOWN);

        CtlRun run = setup().run("kv", "put", "k", "v");

        assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
        assertThat(run.err()).contains("check before you retry");
        assertThat(cluster.node(1).requests()).containsOnlyOnce("PUT /keys/k");
        assertThat(cluster.node(2).requests()).isEmpty();
    }

    @Test
    void shouldNotRetryWriteAfterConnectionLoss() throws Exception {
        try (InterceptedCluster first = new InterceptedCluster(home)) {
            first.intercept(request -> InterceptedCluster.Fate.KILLED_BEFORE);

            CtlRun run =
                    setup().endpoints(first.url() + "," + cluster.endpoints()).run("kv", "put", "k", "v");

            assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
            assertThat(run.err()).contains("may still have taken effect");
            assertThat(cluster.node(1).requests()).isEmpty();
        }
    }

    @Test
    void shouldRetryReadOnAnotherNodeAfterConnectionLoss() {
        setup().run("kv", "put", "k", "v");
        cluster.node(1).dropConnections();

        assertThat(setup().run("kv", "get", "k").out()).isEqualTo("v");
    }

    @Test
    void shouldGoToTheNextEndpointWhenOneIsDown() {
        String endpoints = cluster.endpoints();
        cluster.node(1).stop();

        assertThat(CtlRun.with(home)
                        .endpoints(endpoints)
                        .run("kv", "put", "k", "v")
                        .code())
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldExitSevenWhenThereIsNoLeaderForTooLong() {
        ErrorCode[] always = new ErrorCode[500];
        java.util.Arrays.fill(always, ErrorCode.NO_LEADER);
        cluster.node(1).failNext(always);
        cluster.node(2).failNext(always);

        CtlRun run = setup().run("kv", "put", "k", "v", "--timeout", "300ms");

        assertThat(run.code()).isEqualTo(ExitCode.NO_LEADER);
    }

    @Test
    void shouldListInOrderAcrossPages() {
        for (int i = 0; i < 25; i++) {
            setup().run("kv", "put", String.format("k%02d", i), "v" + i);
        }

        assertThat(setup().run("kv", "list", "k1").outLines()).hasSize(10).startsWith("k10", "k11");
        assertThat(setup().run("kv", "list", "--limit", "3").outLines()).containsExactly("k00", "k01", "k02");
        assertThat(setup().run("kv", "list", "k24", "--values").outLines())
                .containsExactly("KEY  REVISION  SIZE", "k24        25    3B");

        // A page has 1,000 keys.
        for (int i = 0; i < 1000; i++) {
            cluster.put(Bytes.utf8("z" + i), new byte[0]);
        }
        assertThat(setup().run("kv", "list").outLines()).hasSize(1025).isSorted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "list --values", "list absent"})
    void shouldListAsOneDocumentInJsonAndYaml(String command) throws Exception {
        cluster.put(Bytes.utf8("a\n\n"), Bytes.utf8("x: 1\n\n").unsafeArray());
        cluster.put(Bytes.utf8("b"), new byte[] {'='});

        JsonNode json = Json.mapper()
                .readTree(setup().run(("kv " + command + " -o json").split(" ")).out());
        Object yaml = new Yaml()
                .load(setup().run(("kv " + command + " -o yaml").split(" ")).out());

        assertThat(json.path("kind").asText()).isEqualTo("KeyList");
        assertThat(json.path("keys"))
                .hasSize(command.endsWith("absent") ? 0 : 2)
                .hasSize(json.get("count").asInt());
        assertThat(Json.text(yaml)).isEqualTo(json.toString());
    }

    @Test
    void shouldRefuseToMixClusters() throws Exception {
        try (FakeCluster other = FakeCluster.withId(java.util.UUID.randomUUID())) {
            cluster.node(1).failNext(ErrorCode.NO_LEADER);

            CtlRun run = CtlRun.with(home)
                    .endpoints(cluster.node(1).url() + "," + other.node(1).url())
                    .run("kv", "put", "k", "v");

            assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(run.err()).contains("the endpoints belong to different clusters");
        }
    }

    @Test
    void shouldDeleteBinaryKey() {
        setup().run("kv", "put", "--key-base64", "/wA=", "v");
        assertThat(cluster.keyCount()).isEqualTo(1);

        assertThat(setup().run("kv", "delete", "--key-base64", "/wA=").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.keyCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"list a/", "list --prefix a/", "list a/ --prefix", "export a/", "export --prefix a/"})
    void shouldAcceptAPrefixAsArgumentOrOption(String form) {
        cluster.put(Bytes.utf8("a/1"), new byte[0]);
        cluster.put(Bytes.utf8("b/1"), new byte[0]);

        assertThat(setup().run(("kv " + form).split(" ")).out()).contains("a/1").doesNotContain("b/1");
    }

    @Test
    void shouldRefuseAHugeFileWithoutReadingIt() throws Exception {
        Path file = home.resolve("huge");
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }

        CtlRun run = setup().run("kv", "put", "k", "--file", file.toString());

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(file + ": it is larger than the limit of 64 MiB");
    }
}
