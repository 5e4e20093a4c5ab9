package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KvDeleteCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        List.of("app", "app/a", "app/b", "app0").forEach(this::put);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void put(String key) {
        cluster.put(Bytes.utf8(key), new byte[] {'v'});
    }

    private CtlRun delete(String arguments) {
        return CtlRun.with(home).endpoints(cluster.endpoints()).run(("kv delete " + arguments).split(" "));
    }

    @Test
    void shouldReportWhetherTheKeyExisted() {
        CtlRun absent = delete("app/");

        assertThat(absent.code()).isEqualTo(ExitCode.OK);
        assertThat(absent.outLines()).containsExactly("app/  no such key existed");
        assertThat(absent.err()).contains("--prefix app/\n");
        assertThat(delete("-- -a;b/").err()).contains("--prefix='-a;b/'");
        assertThat(delete("app").outLines()).containsExactly("app  deleted");
        assertThat(cluster.keyCount()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--prefix app/", "--prefix=app/", "app/ --prefix"})
    void shouldDeleteOnlyThePrefixIncludingBinaryKeys(String form) {
        put("app/%41+");
        cluster.put(Bytes.wrap(new byte[] {'a', 'p', 'p', '/', (byte) 0xff}), new byte[0]);

        assertThat(delete(form + " --yes").outLines()).containsExactly("deleted 4 keys with the prefix 'app/'");
        assertThat(cluster.keyCount()).isEqualTo(2);
        assertThat(delete(form).out()).startsWith("deleted 0 keys");
    }

    @Test
    void shouldCountButNotDeleteWithoutConfirmation() {
        assertThat(delete("--prefix app/ --dry-run").out()).contains("Delete 2 keys", "from app/a to app/b");
        assertThat(delete("--prefix app/").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(cluster.keyCount()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--prefix",
                "--prefix=",
                "app --prefix app/",
                "--prefix app/ --if-revision 1",
                "--quiet",
                "--prefix app/*"
            })
    void shouldRefuseAnEmptyOrAmbiguousSelection(String form) {
        assertThat(delete(form + " --yes").code()).isEqualTo(ExitCode.USAGE);
        assertThat(cluster.keyCount()).isEqualTo(4);
    }

    /** A cluster with full disks accepts batches of deletions, but no other write. */
    @Test
    void shouldSendOnlyListingsAndBatchesAndSplitThoseThatAreTooLarge() {
        IntStream.range(0, 210).forEach(i -> put("long/" + i + "x".repeat(4000)));

        assertThat(delete("--prefix long/ --yes").out()).startsWith("deleted 210 keys");
        assertThat(cluster.node(1).requests())
                .hasSize(8)
                .allMatch(request -> request.startsWith("GET /keys?") || request.equals("POST /batch"));
    }

    @Test
    void shouldReportHowManyKeysWereDeletedBeforeAFailure() {
        IntStream.range(0, 200).forEach(i -> put("l" + i));
        put("lost"); // the fake agent fails any batch with this key

        CtlRun run = delete("--prefix l --yes");

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err()).contains("stopped after 200 of 201 keys", "repeat the command");
    }
}
