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
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that copy keys preserve their Consul flags (an unsigned 64-bit number), or say that they cannot. */
final class KeyFlagsTest {
    private static final String FLAGS_MAX = "18446744073709551615";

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

    @ParameterizedTest
    @ValueSource(strings = {"3304740253564472344", FLAGS_MAX})
    void shouldImportFlagsExactlyEvenIfTheValueIsUnchanged(String flags) {
        cluster.enableConsul();
        cluster.put(Bytes.utf8("a"), new byte[] {'1'});

        CtlRun run = runWithStdin("[{'key':'a','flags':" + flags + ",'value':'MQ=='}]", "kv import --from=consul");

        assertThat(run.err()).isEmpty();
        assertThat(Long.toUnsignedString(cluster.flags("a"))).isEqualTo(flags);
    }

    @Test
    void shouldImportFlagsOfLargestValuesAndOfLeasedKeys() {
        cluster.enableConsul();

        runWithStdin(
                "{'key':'a','flags':'7','lease':5,'value':'" + "!".repeat(1 << 20) + "'}", "kv import --lease-ttl 5s");

        assertThat(cluster.flags("a")).isEqualTo(7);
        assertThat(cluster.life("a")).isEqualTo(new KeyTtl.Timed(5000));
    }

    @Test
    void shouldDropFlagsThatTheClusterCannotStoreOnlyIfAsked() {
        String keys = "{'key':'a','value':'1'}{'key':'b','value':'2','flags':'7'}";

        CtlRun run = runWithStdin(keys, "kv import --yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("1 key has flags", "raftkvctl consul enable", "--accept-incomplete");
        assertThat(cluster.keyCount()).isZero();
        assertThat(runWithStdin(keys, "kv import --accept-incomplete").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.keyCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "18446744073709551616", "3.3047402535644723e18", "'beta'", "[1]"})
    void shouldRefuseInvalidFlagsInsteadOfGuessing(String flags) {
        cluster.enableConsul();

        assertThat(runWithStdin("{'key':'a','value':'1','flags':" + flags + "}", "kv import")
                        .err())
                .contains("1 key has invalid flags");
        assertThat(cluster.keyCount()).isZero();
    }

    @Test
    void shouldExportHeldKeyWithFlagsAndWithoutHolder() {
        cluster.put(Bytes.utf8("a"), new byte[] {'1'}, new KeyTtl.Held("58"), -1);

        assertThat(runWithStdin("", "kv export").out().replace('"', '\''))
                .isEqualTo("{'key':'a','value':'1','encoding':'utf8','revision':1,'flags':'" + FLAGS_MAX + "'}\n");
        assertThat(runWithStdin("", "kv export --dir " + home.resolve("tree")).err())
                .contains("1 key has flags");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv get a -o wide", "kv get a -o json", "kv list --values"})
    void shouldShowFlagsAndHolder(String command) {
        cluster.put(Bytes.utf8("a"), new byte[] {'1'}, new KeyTtl.Held("58"), -1);

        assertThat(runWithStdin("", command).out())
                .contains(FLAGS_MAX)
                .containsPattern("(held by session|holder)\\W+58");
    }

    @Test
    void shouldStripPrefixAndRefuseToLoseAValue() {
        cluster.enableConsul();
        String keys = "{'key':'app/','value':''}{'key':'app/app/a','value':'1','flags':7}"
                + "{'key':'app/b','value':'2'}{'key':'b','value':'3'}";

        assertThat(runWithStdin(keys, "kv import --strip-prefix app/").err()).contains("duplicate key b");
        assertThat(runWithStdin("{'key':'app/','value':'1'}", "kv import --strip-prefix app/")
                        .code())
                .isEqualTo(ExitCode.REFUSED);
        assertThat(cluster.keyCount()).isZero();

        CtlRun run = runWithStdin(keys, "kv import --strip-prefix app/ --accept-incomplete");

        assertThat(run.err()).contains("1 key does not begin with 'app/'", "duplicate key b");
        assertThat(runWithStdin("", "kv list").outLines()).containsExactly("app/a", "b");
        assertThat(cluster.flags("app/a")).isEqualTo(7);
        assertThat(runWithStdin("", "kv import --strip-prefix a --dir " + home).code())
                .isEqualTo(ExitCode.USAGE);
    }

    private CtlRun runWithStdin(String input, String line) {
        return CtlRun.with(home)
                .endpoints(cluster.endpoints())
                .input(input.replace('\'', '"'))
                .run(line.split(" "));
    }
}
