package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the {@code kv} commands never add or drop a key's TTL without saying so. */
final class ExpiringKeysTest {
    private static final String PLAIN = "{'key':'plain','value':'1'}\n";
    private static final String TIMED = "{'key':'timed','value':'1','ttl_ms':5000}\n";

    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String line) {
        return runWithStdin("", line);
    }

    private CtlRun runWithStdin(String input, String line) {
        return CtlRun.with(home)
                .endpoints(cluster.endpoints())
                .input(input.replace('\'', '"'))
                .run(line.split(" "));
    }

    private void putOneOfEachKind() {
        cluster.put(Bytes.utf8("lock"), new byte[] {'1'}, new KeyTtl.OfSession("58"));
        cluster.put(Bytes.utf8("plain"), new byte[] {'1'});
        cluster.put(Bytes.utf8("timed"), new byte[] {'1'}, new KeyTtl.Timed(29_500));
    }

    @Test
    void shouldPutKeyWithTtl() {
        CtlRun run = run("kv put k v --ttl 90s");

        assertThat(run.err()).isEmpty();
        assertThat(run.out()).isEqualTo("k  revision 1  expires in 1m30s\n");
        assertThat(cluster.life("k")).isEqualTo(new KeyTtl.Timed(90_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"999ms", "367d", "soon"})
    void shouldRejectInvalidTtlWithoutSendingRequest(String ttl) {
        assertThat(run("kv put k v --ttl " + ttl).code()).isEqualTo(ExitCode.USAGE);
        assertThat(cluster.node(1).requests()).isEmpty();
    }

    @Test
    void shouldShowRemainingTtlOrSession() {
        putOneOfEachKind();

        assertThat(run("kv get timed -o wide").out()).contains("in 30s");
        assertThat(run("kv get timed -o json").out()).contains("\"expires_in_ms\" : 30000");
        assertThat(run("kv get lock -o json").out()).contains("\"session\" : \"58\"");
        assertThat(run("kv list --values").outLines())
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("EXPIRES"),
                        line -> assertThat(line).endsWith("with session 58"),
                        line -> assertThat(line).endsWith("-"),
                        line -> assertThat(line).endsWith("in 29s"));
        assertThat(run("kv list plain --values").outLines().get(0)).endsWith("SIZE");
    }

    @Test
    void shouldExportRemainingTtlAndSkipSessionKeys() {
        putOneOfEachKind();

        CtlRun export = run("kv export");
        run("kv delete timed");
        runWithStdin(export.out(), "kv import");

        assertThat(export.out()).contains("\"ttl_ms\":29500").doesNotContain("lock");
        assertThat(export.err()).contains("exported 2 keys, 1 skipped (attached to sessions)");
        assertThat(cluster.life("timed")).isEqualTo(new KeyTtl.Timed(29_500));
        assertThat(cluster.life("plain")).isEqualTo(KeyTtl.PERMANENT);
    }

    @Test
    void shouldWarnThatDirectoryExportDropsTtls() {
        putOneOfEachKind();
        Path tree = home.resolve("tree");

        assertThat(run("kv export --dir " + tree).err()).contains("1 key has a TTL, which the files do not preserve");
        assertThat(tree.toFile().list()).containsExactlyInAnyOrder("plain", "timed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'key':'a','value':'1','expires_in_ms':1500}      | 1500
            {'key':'a','value':'1','ttl_ms':0}                | 1000
            {'key':'a','value':'1','ttl_ms':31622409000}      | 31622400000
            key,value,ttl_ms\\nb,1,\\na,1,7000                | 7000
            """)
    void shouldImportNearestValidTtl(String text, long millis) {
        assertThat(runWithStdin(text.translateEscapes(), "kv import").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.life("a")).isEqualTo(new KeyTtl.Timed(millis));
    }

    @Test
    void shouldKeepTtlOfLargeUnbatchedValue() {
        runWithStdin("{'key':'a','ttl_ms':2000,'value':'" + "x".repeat(300_000) + "'}", "kv import");

        assertThat(cluster.life("a")).isEqualTo(new KeyTtl.Timed(2000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1.5", "'30s'", "true", "31700000000", "99999999999999999999", "5,'session':'58'"})
    void shouldRejectFileWithInvalidTtlWithoutWriting(String ttl) {
        CtlRun run = runWithStdin(PLAIN + "{'key':'a','value':'1','ttl_ms':" + ttl + "}", "kv import");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("stdin:2", "ttl_ms");
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldSkipSessionKeysOnImport() {
        CtlRun run = runWithStdin("{'key':'lock','value':'1','session':'58'}\n" + PLAIN, "kv import");

        assertThat(run.err()).contains("1 key has a lease or session and is skipped");
        assertThat(cluster.value("lock")).isNull();
        assertThat(cluster.value("plain")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'header':{},'kvs':[{'key':'YQ==','value':'MQ==','mod_revision':2,'lease':1353510474878679306},"
                        + "{'key':'Yg==','value':'MQ==','mod_revision':3}]}",
                "[{'LockIndex':1,'Key':'a','Flags':0,'Value':'MQ==','CreateIndex':1,'Session':'adf4238a-882b'},"
                        + "{'LockIndex':0,'Key':'b','Flags':0,'Value':'MQ==','CreateIndex':1}]"
            })
    void shouldImportLeasedKeysOnlyAsAnOptionSays(String export) {
        CtlRun refused = runWithStdin(export, "kv import --yes --accept-incomplete");
        assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(refused.err()).contains("1 key has an etcd lease", "--skip-leased", "--lease-ttl", "--drop-ttl");
        assertThat(cluster.keyCount()).isZero();

        assertThat(runWithStdin(export, "kv import --skip-leased").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.value("a")).isNull();
        assertThat(cluster.value("b")).isEqualTo("1");

        assertThat(runWithStdin(export, "kv import --drop-ttl").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.life("a")).isEqualTo(KeyTtl.PERMANENT);

        assertThat(runWithStdin(export, "kv import --lease-ttl 10m").err()).doesNotContain("warning");
        assertThat(cluster.life("a")).isEqualTo(new KeyTtl.Timed(600_000));
        assertThat(cluster.life("b")).isEqualTo(KeyTtl.PERMANENT);
    }

    @Test
    void shouldCountKeysWithTtlInDryRun() {
        assertThat(runWithStdin(PLAIN + TIMED, "kv import --dry-run").out()).contains("1 key gets a TTL");
        assertThat(cluster.node(1).requests()).allMatch(request -> request.startsWith("GET"));
    }
}
