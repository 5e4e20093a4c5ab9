package io.raftkv.ctl.promise;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.auth.Tokens;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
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

    /** The parts of the scenario that not every release has recorded. */
    private enum Part {
        CONTEXTS,
        NODE_HISTORY,
        TTL,
        TOKENS,
        CONSUL,
        REVISIONS,
        /** The restore's final backup, and its operation record in the cluster. */
        FINAL_BACKUP
    }

    /** Releases that are not listed have recorded every part. */
    private static final Map<String, Set<Part>> RECORDED_PARTS = Map.of(
            "1.0.0", Set.of(Part.CONTEXTS),
            "1.1.0", Set.of(Part.CONTEXTS),
            "1.1.0+a8b5a7c4", Set.of(Part.CONTEXTS, Part.NODE_HISTORY, Part.TTL, Part.TOKENS),
            "1.2.0", Set.of(Part.CONTEXTS, Part.NODE_HISTORY, Part.TTL, Part.TOKENS, Part.CONSUL),
            "1.3.0", Set.of(Part.CONTEXTS, Part.NODE_HISTORY, Part.TTL, Part.TOKENS, Part.CONSUL, Part.REVISIONS),
            "1.4.0", Set.of(Part.NODE_HISTORY, Part.TOKENS, Part.REVISIONS, Part.FINAL_BACKUP),
            "1.5.0", Set.of(Part.NODE_HISTORY, Part.REVISIONS, Part.FINAL_BACKUP),
            "1.6.0", Set.of(Part.NODE_HISTORY, Part.REVISIONS, Part.FINAL_BACKUP));

    static List<Path> releases() throws IOException {
        return Promised.releases();
    }

    static List<Path> releasesWithTokens() throws IOException {
        return releases().stream()
                .filter(release -> partsOf(release).contains(Part.TOKENS))
                .toList();
    }

    private static Set<Part> partsOf(Path release) {
        return RECORDED_PARTS.getOrDefault(release.getFileName().toString(), Set.of(Part.values()));
    }

    /**
     * The archive contains a one-node cluster named playground, its encrypted repository, and raftkvctl's contexts
     * and state. The release enabled the revision history and the Consul API, put {@code with-ttl}, and then ran these steps:
     *
     * <ol>
     * <li>Put {@code in-full-backup}, and create a full backup.
     * <li>Put {@code in-incremental-backup}, and create an incremental backup.
     * <li>Put {@code in-final-backup=3}, and restore the latest backup. This key is now only in the final backup that
     * the restore created, and the restore retired the first branch of backups.
     * <li>Put {@code in-snapshot}, and create another backup and a snapshot.
     * <li>Put {@code in-wal}, and kill the node.
     * </ol>
     */
    @ParameterizedTest
    @MethodSource("releases")
    void shouldOpenEverythingThatAReleaseStored(Path release) throws IOException {
        Set<Part> parts = partsOf(release);
        home = cluster.home().toAbsolutePath();
        extract(release.resolve("files.tar.gz"));
        cluster.shell("mv node node1 && mkdir .local && mv state .local/");
        startWithTheRecordedAddress();

        checkState(parts);
        checkRecords(parts);
        checkTimeline(release, parts);
        checkRepository(parts);
    }

    private void checkState(Set<Part> parts) throws IOException {
        assertThat(succeed("kv list in- -o name").outLines())
                .containsExactly("in-full-backup", "in-incremental-backup", "in-snapshot", "in-wal");
        assertThat(node.get("/keys/in-wal").text()).isEqualTo("5");
        if (parts.contains(Part.TTL)) {
            assertThat(node.get("/keys/with-ttl").headers()).containsKey("x-raftkv-expires-in");
        }
        if (parts.contains(Part.CONSUL)) {
            assertThat(node.get("/v1/kv/in-snapshot?raw").text()).isEqualTo("4");
        }
        if (parts.contains(Part.REVISIONS)) {
            assertThat(succeed("revisions status").out()).contains("is enabled");
        }
    }

    private void checkRecords(Set<Part> parts) throws IOException {
        assertThat(succeed("op list --local").out()).as("the journal").containsPattern("restore +playground +done");
        assertThat(node.json("/admin/audit").findValuesAsText("action")).contains("POST /admin/snapshot");
        if (parts.contains(Part.CONTEXTS)) {
            assertThat(succeed("context list --config " + home.resolve("contexts.yaml"))
                            .out())
                    .contains("playground");
        }
        if (parts.contains(Part.FINAL_BACKUP)) {
            cluster.shell("rm -r .local/state/raftkvctl/ops");
            assertThat(succeed("op list").out())
                    .as("the operation record")
                    .containsPattern("restore +playground +done");
        }
    }

    private void checkTimeline(Path release, Set<Part> parts) {
        String timeline = succeed("timeline --since 36500d").out();
        if (parts.contains(Part.NODE_HISTORY)) {
            assertThat(timeline).as("the node history").contains("started with version " + Promised.versionOf(release));
        }
        if (parts.contains(Part.REVISIONS)) {
            assertThat(timeline)
                    .as("the event log")
                    .containsSubsequence("revisions enable", "the cluster was restored");
        }
        if (parts.contains(Part.FINAL_BACKUP)) {
            assertThat(timeline).containsSubsequence("completed", "the cluster was restored", "snapshot");
        }
    }

    private void checkRepository(Set<Part> parts) throws IOException {
        String repository = " --repo " + home.resolve("repository");
        String withKey = repository + " --key-file " + home.resolve("backup.key");
        int backups = parts.contains(Part.FINAL_BACKUP) ? 4 : 3;
        assertThat(succeed("repo check --read-data" + withKey).out()).contains(backups + " backups, no problems");

        JsonNode listed = Json.mapper()
                .readTree(succeed("backup list -o json" + repository).out());
        node.delete("in-incremental-backup");
        String incremental = listed.findParent("parent").required("id").asText();
        succeed("restore keys in-incremental-backup --yes --backup " + incremental + withKey);
        assertThat(node.get("/keys/in-incremental-backup").text()).isEqualTo("2");

        if (parts.contains(Part.FINAL_BACKUP)) {
            assertThat(succeed("backup branch list" + repository).out()).containsSubsequence(" running ", " retired ");
            String finalBackup =
                    listed.findParent("final_before").required("id").asText();
            succeed("restore keys in-final-backup --yes --backup " + finalBackup + withKey);
            assertThat(node.get("/keys/in-final-backup").text()).isEqualTo("3");
        }
    }

    /**
     * The archive contains two nodes of a cluster that stored the key {@code before-fence}. The release removed node3,
     * and then recovered quorum on node1 alone, which superseded node2.
     */
    @ParameterizedTest
    @MethodSource("releases")
    @Tag("release-processes")
    void shouldKeepTheFencesThatAReleaseStored(Path release) throws IOException {
        extract(release.resolve("fenced.tar.gz"));

        TestNode superseded = cluster.newNode("node2").running(AGENT).start();
        TestNode removed = cluster.newNode("node3").running(AGENT).start();

        assertThat(superseded.get("/keys/before-fence?consistency=stale").code())
                .isEqualTo("SUPERSEDED");
        assertThat(removed.json("/health").path("problems").findValuesAsText("code"))
                .contains("REMOVED");
    }

    /** The archive contains a secured one-node cluster, and the secret of a token that may only read the key {@code readable}. */
    @ParameterizedTest
    @MethodSource("releasesWithTokens")
    void shouldHonorTheTokensThatAReleaseStored(Path release) throws IOException {
        extract(release.resolve("tokens.tar.gz"));
        cluster.shell("mv node node1");
        cluster.configureNewNodes(
                each -> each.set("auth.enabled", "true").setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET));
        startWithTheRecordedAddress();
        String bearer =
                "Bearer " + Files.readString(cluster.home().resolve("token")).strip();

        assertThat(node.get("/keys/readable", "Authorization", bearer).text()).isEqualTo("1");
        assertThat(node.put("readable", "2", "Authorization", bearer).code()).isEqualTo("FORBIDDEN");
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

    private void extract(Path archive) {
        cluster.shell("tar --extract --no-same-owner --file '" + archive.toAbsolutePath() + "'");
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
