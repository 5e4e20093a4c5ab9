package io.raftkv.ctl.feature.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class KvEditCommandTest {
    private static final String KEY = "app/db.yaml";

    @TempDir
    private Path home;

    private InterceptedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new InterceptedCluster(home);
        cluster.put(KEY, "old");
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        if (Files.exists(home.resolve("opened")) && Files.exists(opened())) {
            new LocalDisk().deleteTree(opened().getParent());
        }
    }

    /** Runs an editor that records its file's path and permissions, and then runs the script. */
    private CtlRun edit(String script, String options) {
        String editor = "f() { printf %s \"$1\" >" + home + "/opened; stat -c %a \"${1%/*}\" \"$1\" >" + home
                + "/modes; " + script + "; }; f";
        return cluster.setup()
                .environment("VISUAL", editor)
                .environment("EDITOR", "false")
                .run(("kv edit " + KEY + " " + options).split(" "));
    }

    private Path opened() throws IOException {
        return Path.of(Files.readString(home.resolve("opened")));
    }

    @Test
    void shouldEditAPrivateFileAndKeepTheFlagsAndTtl() throws IOException {
        cluster.fake.enableConsul();
        cluster.fake.put(Bytes.utf8(KEY), new byte[] {'a'}, new KeyTtl.Timed(60_000), 42);

        CtlRun run = edit("echo b >>\"$1\"", "-o json");

        assertThat(run.out()).contains("\"changed\" : true");
        assertThat(cluster.fake.value(KEY)).isEqualTo("ab");
        assertThat(cluster.fake.flags(KEY)).isEqualTo(42);
        assertThat(cluster.fake.life(KEY)).isEqualTo(new KeyTtl.Timed(60_000));
        assertThat(home.resolve("modes")).hasContent("700\n600");
        assertThat(opened()).hasFileName("value.yaml");
        assertThat(opened().getParent()).doesNotExist();
    }

    @Test
    void shouldKeepTheFinalNewlineOfAValueThatHadOne() {
        cluster.put(KEY, "a\r\n");

        edit("printf 'b\\r\\n' >>\"$1\"", "");

        assertThat(cluster.fake.value(KEY)).isEqualTo("a\r\nb\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch \"$1\"", "echo >>\"$1\"", "printf '\\r\\n' >>\"$1\""})
    void shouldNotWriteAnUnchangedValue(String script) throws IOException {
        assertThat(edit(script, "-o json").out()).contains("\"changed\" : false");
        assertThat(cluster.writes()).isEmpty();
        assertThat(opened()).doesNotExist();
    }

    @Test
    void shouldKeepTheFileForAnEditorThatDetaches() throws IOException {
        CtlRun run = edit("true", "");

        assertThat(run.err()).contains("--wait", opened().toString());
        assertThat(opened()).hasContent("old");
        assertThat(cluster.writes()).isEmpty();
    }

    @Test
    void shouldKeepTheSwapFileOfAKilledEditor() throws IOException {
        CtlRun run = edit("echo mine >\"$1.swp\"; kill -KILL $$", "");

        assertThat(run.code()).isEqualTo(ExitCode.FAILURE);
        assertThat(run.err()).contains(opened().toString());
        assertThat(Path.of(opened() + ".swp")).hasContent("mine");
    }

    @Test
    void shouldWaitForAnEditorThatHandlesCtrlC() {
        edit("kill -INT $$; echo mine >\"$1\"", "");

        assertThat(cluster.fake.value(KEY)).isEqualTo("mine");
    }

    @Test
    void shouldKeepBothTextsAfterAConflict() throws IOException {
        cluster.beforeFirstWrite(() -> cluster.put(KEY, "theirs"));

        assertTextKept(edit("echo mine >\"$1\"", ""), ExitCode.REFUSED);
        assertThat(cluster.fake.value(KEY)).isEqualTo("theirs");
    }

    @ParameterizedTest
    @CsvSource({"exit 1,--no-input,FAILURE", "true,--yes,CONFIRMATION_NEEDED", "true,--dry-run,OK"})
    void shouldKeepTheTextIfItIsNotWritten(String script, String options, ExitCode code) throws IOException {
        cluster.protect();

        assertTextKept(edit("echo mine >\"$1\"; " + script, options), code);
        assertThat(cluster.writes()).isEmpty();
    }

    @Test
    void shouldRefuseAnEmptiedFileASessionKeyAndAMissingKeyOrEditor() {
        assertThat(edit(": >\"$1\"", "").err()).contains("the file is empty");
        cluster.put(KEY, "me", new KeyTtl.OfSession("7"));
        assertThat(edit("echo mine >\"$1\"", "").err()).contains("a session holds");
        assertThat(cluster.run("kv edit " + KEY).err()).contains("vi needs a terminal");
        assertThat(cluster.setup()
                        .environment("EDITOR", "true")
                        .run("kv", "edit", "absent")
                        .code())
                .isEqualTo(ExitCode.NOT_FOUND);
        assertThat(cluster.writes()).isEmpty();
    }

    private void assertTextKept(CtlRun run, ExitCode code) throws IOException {
        assertThat(run.code()).isEqualTo(code);
        assertThat(run.err()).contains("the edited text is in " + opened());
        assertThat(opened()).hasContent("mine");
    }
}
