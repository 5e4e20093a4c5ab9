package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A restore ends with a final backup of the data that it replaced, and prints the command that restores that backup.
 * These tests run that command on real clusters.
 */
final class ReversibleRestoreIT {
    @TempDir
    private Path home;

    private KillableCtl ctl;

    private void start(int nodes) {
        ctl = new KillableCtl(home, new Random(1));
        ctl.succeed("playground", "start", "--nodes", Integer.toString(nodes));
        ctl.succeed("context", "use", "playground");
        ctl.succeed("kv", "put", "backed-up", "1");
    }

    @AfterEach
    void stop() {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldReturnToTheLastWriteAndNeverSelectTheFinalBackupAsLatest() throws IOException {
        start(1);
        ctl.succeed("repo", "init", home + "/repository", "--name", "main", "--encrypt", "--key-file", home + "/key");
        String backup = ctl.succeed("backup", "create", "-o", "name").out().strip();
        ctl.succeed("kv", "put", "later", "2");

        CtlRun restore = ctl.succeed("restore", "run", "latest", "--yes");

        assertThat(keys()).containsExactly("backed-up");
        assertThat(restore.out()).contains("to undo this restore (pruning keeps the final backup until ");
        new LocalDisk().deleteTree(home.resolve("repository/catalogue"));
        ctl.succeed("repo", "check", "--rebuild", "--yes");
        ctl.succeed("backup", "prune", "--keep-last", "1", "--yes");
        assertThat(Json.mapper()
                        .readTree(ctl.succeed("backup", "list", "-o", "json").out())
                        .findValuesAsText("archive"))
                .hasSize(2)
                .allMatch(archive -> archive.endsWith(".enc"));
        assertThat(ctl.succeed("restore", "plan", "latest").out())
                .contains(backup + ".tar.gz", "is not used: it is the final backup");
        ctl.succeed("kv", "put", "after-restore", "3");

        CtlRun undo = undo(restore);

        assertThat(keys()).containsExactly("backed-up", "later");
        assertThat(undo.out()).contains("to undo this restore");
        ctl.succeed("backup", "create");
        assertThat(ctl.succeed("backup", "branch", "list").out())
                .contains("retired")
                .doesNotContain("open");

        // That backup's epoch is recent, so both restores get revisions that are ahead of the clock.
        assertThat(ctl.succeed("restore", "plan", "latest").out()).doesNotContain("REVISIONS");
        ctl.succeed("restore", "run", "latest", "--yes");
        assertRevisionsRiseAcross(() -> ctl.succeed("restore", "run", "latest", "--yes"));
    }

    @Test
    @Tag("weekly-processes")
    void shouldNotRepeatTheRevisionsOfStoppedNodesOrOfADirectory() throws IOException {
        start(1);
        String first = home + "/first.tar.gz";
        String recent = home + "/recent.tar.gz";
        ctl.succeed("backup", "create", first);
        ctl.succeed("restore", "run", first, "--yes");
        ctl.succeed("backup", "create", recent);
        ctl.succeed("restore", "run", recent, "--yes");
        String directory = dataDirectory("playground", 0).toString();

        assertRevisionsRiseAcross(() -> {
            ctl.succeed("node", "stop", "node1", "--yes", "--accept-outage");
            ctl.succeed("restore", "run", first, "--yes");
        });
        assertRevisionsRiseAcross(() -> {
            ctl.succeed("node", "stop", "node1", "--yes", "--accept-outage");
            ctl.succeed("restore", "run", recent, "--data-dir", directory, "--yes");
            ctl.succeed("node", "start", "node1");
        });
    }

    private void assertRevisionsRiseAcross(Runnable restore) throws IOException {
        long replaced = write();
        restore.run();
        assertThat(write()).isGreaterThan(replaced);
    }

    private long write() throws IOException {
        return Json.mapper()
                .readTree(ctl.succeed("kv", "put", "token", "1", "-o", "json").out())
                .findValue("revision")
                .asLong();
    }

    @Test
    @Tag("weekly-processes")
    void shouldExitWithPartialIfTheFinalBackupFailsAndLetAnyAdministratorCreateIt() throws IOException {
        start(2);
        ctl.succeed("repo", "init", home + "/repository", "--name", "main");
        ctl.succeed("backup", "create");
        ctl.succeed("kv", "put", "later", "2");
        Path incoming = home.resolve("repository/incoming");
        Files.delete(incoming);
        Files.createFile(incoming);

        CtlRun restore = ctl.ctl("restore", "run", "latest", "--yes");

        assertThat(restore.code()).as(restore.err()).isEqualTo(ExitCode.PARTIAL);

        String operation = ctl.operations().get(0);
        assertThat(restore.err()).contains("the final backup failed", "to try again: raftkvctl op resume " + operation);
        assertThat(restore.out()).contains("keep the data that was set aside").doesNotContain("to undo");
        Files.delete(incoming);
        Files.createDirectory(incoming);
        CtlRun colleague = CtlRun.with(home)
                .environment("XDG_STATE_HOME", home + "/colleague")
                .environment("RAFTKV_AGENT", KillableCtl.AGENT + "/bin/raftkv-agent")
                .run("op", "resume", operation);
        assertThat(colleague.out()).as(colleague.err()).contains("to undo");
        CtlRun resumed = ctl.succeed("op", "resume", operation);
        assertThat(resumed.out()).as(resumed.err()).contains("to undo");
        assertThat(ctl.succeed("op", "resume", operation).out()).isEqualTo(resumed.out());
        undo(resumed);
        assertThat(keys()).containsExactly("backed-up", "later");
    }

    @Test
    @Tag("weekly-processes")
    void shouldUndoARestoreFromAFileWhoseBootstrapNodeWasBehind() {
        start(3);
        ctl.succeed("backup", "create", home + "/backup.tar.gz");
        ctl.succeed("node", "stop", "node1", "--yes");
        ctl.succeed("kv", "put", "later", "2");

        CtlRun restore = ctl.succeed("restore", "run", home + "/backup.tar.gz", "--yes");
        undo(restore);

        assertThat(restore.out()).contains("(the final backup is kept until you delete it)");
        assertThat(keys()).containsExactly("backed-up", "later");
    }

    @Test
    @Tag("release-processes")
    void shouldBackUpTheServingClusterAndNameANodeWithARehearsalsData() throws IOException {
        start(3);
        String archive = home + "/backup.tar.gz";
        ctl.succeed("backup", "create", archive);
        ctl.succeed("node", "stop", "node3", "--yes");
        ctl.succeed("kv", "put", "later", "2");
        ctl.succeed("playground", "start", "--nodes", "1", "--name", "rehearsal");
        try {
            ctl.succeed("restore", "run", archive, "--new-cluster-id", "--context", "rehearsal", "--yes");
            ctl.succeed("node", "stop", "node1", "--context", "rehearsal", "--yes", "--accept-outage");
            new LocalDisk().deleteTree(dataDirectory("playground", 2));
            Files.move(dataDirectory("rehearsal", 0), dataDirectory("playground", 2));
        } finally {
            ctl.ctl("playground", "stop", "--name", "rehearsal");
        }

        CtlRun restore = ctl.succeed("restore", "run", archive, "--context", "playground", "--yes");

        assertThat(restore.err()).contains("the old data of node3 belongs to epoch");
        assertThat(restore.out()).contains("set aside on node1, node2\n");
        undo(restore);
        assertThat(keys()).containsExactly("backed-up", "later");
    }

    private Path dataDirectory(String context, int node) throws IOException {
        return Path.of(Json.mapper()
                .readTree(ctl.succeed("context", "show", context, "-o", "json").out())
                .findValuesAsText("data_dir")
                .get(node));
    }

    private CtlRun undo(CtlRun restore) {
        String lastLine = restore.outLines().get(restore.outLines().size() - 1);
        return ctl.succeed((lastLine.replaceFirst(".*: raftkvctl ", "") + " --yes").split(" "));
    }

    private List<String> keys() {
        return ctl.succeed("kv", "list", "-o", "name").outLines();
    }
}
