package io.raftkv.ctl.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the current version opens the files that earlier releases stored. Each release ran
 * {@code packaging/compat/record-files}, whose scenarios are summarized at the tests, and archived the resulting files.
 */
final class StoredFilesIT {
    private static final Path AGENT = KillableCtl.AGENT.resolve("bin/raftkv-agent");

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private TestNode node;
    private Path home;

    /** Earlier releases recorded no archive. Only the golden file tests of each format cover their files. */
    static Stream<Path> archives() throws IOException {
        return recordedSince("1.4.0", "files.tar.gz");
    }

    static Stream<Path> fencedArchives() throws IOException {
        return recordedSince("1.5.0", "fenced.tar.gz");
    }

    /** Returns the archive of every release from {@code firstRelease} on, and fails if a release lacks it. */
    private static Stream<Path> recordedSince(String firstRelease, String name) throws IOException {
        List<Path> archives = Promised.releases().stream()
                .filter(release -> Promised.versionOf(release).compareTo(Version.parse(firstRelease)) >= 0)
                .map(release -> release.resolve(name).toAbsolutePath())
                .toList();
        assertThat(archives)
                .isNotEmpty()
                .allSatisfy(archive -> assertThat(archive).isRegularFile());
        return archives.stream();
    }

    /**
     * The archive contains a one-node cluster named playground, its encrypted repository, and raftkvctl's state. The
     * release enabled the revision history and then ran these steps:
     *
     * <ol>
     * <li>Put {@code in-full-backup}, and create a full backup.
     * <li>Put {@code in-incremental-backup}, and create an incremental backup.
     * <li>Put {@code in-final-backup=3}, and restore the latest backup. This key is now only in the final backup that
     * the restore created, and the restore retired the first branch of backups.
     * <li>Put {@code in-snapshot}, and create the fourth backup and a snapshot.
     * <li>Put {@code in-wal}, and kill the node.
     * </ol>
     */
    @ParameterizedTest
    @MethodSource("archives")
    void shouldOpenEverythingThatAReleaseStored(Path archive) throws IOException {
        home = cluster.home().toAbsolutePath();
        cluster.shell("tar --extract --no-same-owner --file '" + archive + "' && mv node node1");
        startWithTheRecordedAddress();

        assertThat(succeed("kv list -o name").outLines())
                .containsExactly("in-full-backup", "in-incremental-backup", "in-snapshot", "in-wal");
        assertThat(succeed("revisions status").out()).contains("is enabled");
        assertThat(succeed("timeline --since 36500d").out())
                .as("the node history and the event log")
                .containsSubsequence("revisions enable", "completed", "the cluster was restored", "snapshot");
        assertThat(succeed("op list").out()).as("the operation record").containsPattern("restore +playground +done");
        Files.move(
                home.resolve("state"),
                Files.createDirectories(home.resolve(".local")).resolve("state"));
        assertThat(succeed("op list --local").out()).as("the journal").containsPattern("restore +playground +done");

        String repository = " --repo " + home.resolve("repository");
        String withKey = repository + " --key-file " + home.resolve("backup.key");
        assertThat(succeed("repo check --read-data" + withKey).out()).contains("4 backups, no problems");
        assertThat(succeed("backup branch list" + repository).out()).containsSubsequence(" running ", " retired ");
        succeed("restore keys in-final-backup --yes --backup " + finalBackup(repository) + withKey);
        assertThat(node.get("/keys/in-final-backup").text()).isEqualTo("3");
    }

    /**
     * The archive contains two nodes of a cluster that stored the key {@code before-fence}. The release removed node3,
     * and then recovered quorum on node1 alone, which superseded node2.
     */
    @ParameterizedTest
    @MethodSource("fencedArchives")
    void shouldKeepTheFencesThatAReleaseStored(Path archive) throws IOException {
        cluster.shell("tar --extract --no-same-owner --file '" + archive + "'");

        TestNode superseded = cluster.newNode("node2").running(AGENT).start();
        TestNode removed = cluster.newNode("node3").running(AGENT).start();

        assertThat(superseded.get("/keys/before-fence?consistency=stale").code())
                .isEqualTo("SUPERSEDED");
        assertThat(removed.json("/health").path("problems").findValuesAsText("code"))
                .contains("REMOVED");
    }

    /**
     * Starts the node with the Raft address that it advertised in the recording. With another address, a sole voter
     * would begin a new epoch instead of continuing with the stored files. The address does not have to be reachable,
     * because a sole voter never connects to itself.
     */
    private void startWithTheRecordedAddress() {
        String address = cluster.shell("sed -n 's/^  raft_addr: \"\\(.*\\)\"/\\1/p' node1/config.yaml");
        node = cluster.newNode("node1")
                .running(AGENT)
                .set("raft.advertise_addr", address)
                .start();
        cluster.awaitReady(node);
        assertThat(node.logText()).doesNotContain("epoch opened");
    }

    private String finalBackup(String repository) throws IOException {
        return Json.mapper()
                .readTree(succeed("backup list -o json" + repository).out())
                .findParent("final_before")
                .required("id")
                .asText();
    }

    private CtlRun succeed(String command) {
        CtlRun run = CtlRun.with(home)
                .environment("RAFTKV_AGENT", AGENT.toString())
                .environment("RAFTKVCTL_TIMEOUT", "3m")
                .endpoints(node.url(""))
                .run(command.split(" "));
        assertThat(run.code()).as("%s: %s", command, run.err()).isEqualTo(ExitCode.OK);
        return run;
    }
}
