package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a repository that holds the backups of two clusters. One fake agent serves the data of either cluster, and the
 * context "own" knows its cluster's ID only once it is pinned.
 */
final class SharedRepositoryTest {
    private static final UUID ANOTHER = UUID.fromString("7f3a0000-0000-4000-8000-000000000002");

    @TempDir
    private Path home;

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        cluster.node(1).applied(100);
        addContext("own", DataDirectoryFixture.CLUSTER);
        addContext("another", ANOTHER);
        run("repo", "init", home.resolve("repo").toString(), "--name", "main");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKV_AGENT", "/none").run(arguments);
    }

    private void addContext(String name, UUID clusterId) throws IOException {
        Path data = home.resolve(name);
        DataDirectoryFixture.create(data, clusterId, 60, 100);
        String node = "id=node1,http=" + cluster.node(1).url() + ",data_dir=" + data;
        run("context", "add", name, "--endpoints", cluster.endpoints(), "--node", node);
    }

    private String backUp(String context) {
        cluster.node(1).backupOf(home.resolve(context), 60);
        return backUpNow(context);
    }

    private String backUpNow(String context) {
        CtlRun create = run("backup", "create", "--context", context, "-o", "name");
        assertThat(create.code()).as(create.err()).isEqualTo(ExitCode.OK);
        return create.outLines().get(0);
    }

    private void pinContextTo(UUID clusterId) {
        String[] add = {
            "context",
            "add",
            "own",
            "--replace",
            "--endpoints",
            "http://localhost:1",
            "--cluster-id",
            clusterId.toString()
        };
        assertThat(run(add).code()).isEqualTo(ExitCode.OK);
    }

    /** With all nodes down, the cluster's ID is unknown, and the newest backup may be the other cluster's. */
    @Test
    void shouldNotRestoreAnotherClustersDataUnlessItIsNamed() {
        String own = backUp("own");
        String another = backUp("another");
        cluster.close();
        String[] plan = {
            "restore",
            "plan",
            "latest",
            "--context",
            "own",
            "--data-dir",
            home.resolve("new").toString()
        };

        CtlRun ambiguous = run(plan);

        assertThat(ambiguous.code()).isEqualTo(ExitCode.USAGE);
        assertThat(ambiguous.err()).contains("backups of 2 clusters", own, another);
        pinContextTo(DataDirectoryFixture.CLUSTER);
        assertThat(run(plan).out()).contains(own).doesNotContain(another);
    }

    /** Replacement machines have bootstrapped an empty cluster, whose schedule ran before the restore. */
    @Test
    void shouldNotSelectEmptyBackupOfNewlyBootstrappedCluster() {
        String lost = backUp("another");
        cluster.node(1).backupOf(home.resolve("own"), 60, 0);
        backUpNow("own");

        CtlRun plan = run("restore", "plan", "latest", "--context", "own", "--data-dir", home + "/new");

        assertThat(plan.code()).isEqualTo(ExitCode.USAGE);
        assertThat(plan.err()).contains("no backup that contains keys from this cluster", "specify a backup ID", lost);
    }

    @Test
    void shouldCheckBackupAgePerCluster() throws Exception {
        backUp("own");
        String another = backUp("another");
        String[] status = {"backup", "status", "--context", "own", "--max-age", "1h"};
        assertThat(run(status).code()).isEqualTo(ExitCode.OK);
        Files.writeString(home.resolve("repo").resolve(another + ".tar.gz"), "no archive");

        CtlRun stale = run(status);

        assertThat(stale.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(stale.out()).contains("TOO OLD; cluster " + ANOTHER + ": never");
        pinContextTo(DataDirectoryFixture.CLUSTER);
        assertThat(run(status).code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldPruneOnlyTheBackupsOfTheClusterThatTheContextNames() {
        String own = backUp("own");
        String another = backUp("another");
        String laterOfAnother = backUp("another");
        pinContextTo(DataDirectoryFixture.CLUSTER);

        CtlRun prune = run("backup", "prune", "--context", "own", "--keep-last", "1", "--yes");

        assertThat(prune.code()).isEqualTo(ExitCode.OK);
        assertThat(run("backup", "list", "-o", "name").outLines())
                .containsExactlyInAnyOrder(own, another, laterOfAnother);
    }

    /** One cluster's schedule must not apply its retention rules to the other cluster's backups. */
    @Test
    void shouldNotPruneUnattendedWhenClusterIsAmbiguous() throws Exception {
        String own = backUp("own");
        backUp("own");
        String another = backUp("another");
        String laterOfAnother = backUp("another");
        String[] prune = {"backup", "prune", "--context", "own", "--keep-last", "1", "--yes"};

        CtlRun ambiguous = run(prune);

        assertThat(ambiguous.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(ambiguous.err()).contains("backups of 2 clusters", ANOTHER.toString(), "--cluster-id");
        assertThat(run("backup", "list", "-o", "name").outLines()).hasSize(4);
        CtlRun install =
                run("backup", "schedule", "install", "--context", "own", "--keep-last", "1", "--dir", home + "/units");
        assertThat(install.code()).as("each run would be refused").isEqualTo(ExitCode.REFUSED);

        CtlRun named = run("backup", "prune", "--keep-last", "1", "--yes", "--cluster-id", ANOTHER.toString());

        assertThat(named.code()).as(named.err()).isEqualTo(ExitCode.OK);
        assertThat(run("backup", "list", "-o", "name").outLines())
                .hasSize(3)
                .contains(own, laterOfAnother)
                .doesNotContain(another);
    }
}
