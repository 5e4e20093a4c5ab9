package io.raftkv.ctl.feature.kv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.InterceptedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the start of a Git sync from existing keys, and the sync's undo command. */
final class DirectoryExportTest {
    @TempDir
    private Path home;

    private Path tree;
    private InterceptedCluster cluster;

    @BeforeEach
    void start() throws IOException {
        tree = home.resolve("tree");
        Files.writeString(Files.createDirectories(tree.resolve(".git")).resolve("HEAD"), "ref: refs/heads/main\n");
        cluster = new InterceptedCluster(home);
        List.of("app/", "app/db/", "app/empty/").forEach(folder -> cluster.put(folder, ""));
        cluster.put("app/db/host", "db1");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldExportFolderKeysAsDirectoriesOfANewRepository() {
        assertThat(export().code()).isEqualTo(ExitCode.OK);
        assertThat(tree.resolve("empty")).isEmptyDirectory();
        assertThat(tree.resolve("db/host")).hasContent("db1");

        assertThat(sync("").code()).isEqualTo(ExitCode.OK);
        assertThat(cluster.writes()).as("a sync of the export changes nothing").isEmpty();
    }

    @Test
    void shouldSkipGitsOwnFilesAndFolderKeysWithAValue() {
        cluster.put("app/.git/hooks/pre-commit", "exit 1");
        cluster.put("app/db/.GIT", "gitdir: elsewhere");
        cluster.put("app/full/", "value");

        CtlRun run = export();

        assertThat(run.code()).isEqualTo(ExitCode.PARTIAL);
        assertThat(run.err())
                .contains(
                        "app/.git/hooks/pre-commit: ",
                        "app/db/.GIT: ",
                        "app/full/: ",
                        "3 keys have no file",
                        "--prune would delete them");
        assertThat(tree.resolve(".git/hooks")).doesNotExist();
    }

    @Test
    void shouldPrintAnUndoCommandWithoutTheCredentials() throws IOException {
        export();
        Files.writeString(tree.resolve("db/host"), "db2");
        Path token = Files.writeString(home.resolve("ci.token"), "secret");

        CtlRun run = sync(" --endpoints " + cluster.url() + " --token-file " + token + " --ca ci.pem");

        assertThat(run.outLines())
                .filteredOn(line -> line.contains("raftkvctl kv undo"))
                .singleElement()
                .asString()
                .endsWith(" --endpoints " + cluster.url());
    }

    @Test
    void shouldNotTakeAnUnsetVariableForTheWorkingDirectory() {
        CtlRun run = cluster.run("kv import --dir= --prefix app/ --prune --yes");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--dir", "the path is empty");
    }

    private CtlRun export() {
        return cluster.run("kv export --prefix app/ --dir " + tree);
    }

    private CtlRun sync(String options) {
        return cluster.run("kv import --prefix app/ --prune --yes --dir " + tree + options);
    }
}
