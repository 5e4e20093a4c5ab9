package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.ProjectVersion;
import io.raftkv.released.ReleasedAgent;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Upgrades raftkvctl and then the agents from the latest release, and rolls both back. Patroni and a continuous backup
 * run throughout, and a point-in-time restore must finally reach every stage.
 */
@Tag("release-programs")
final class ReleaseUpgradeIT {
    private static final ReleasedAgent RELEASE = ReleasedAgent.latest();

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--consul"), RELEASE::program);

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final Map<String, Instant> stages = new LinkedHashMap<>();
    private ContinuousBackup backup;
    private HeldLock lock;

    @Test
    void shouldKeepPatronisPrimaryAndTheRecoveryWindowThroughAnUpgradeAndARollback() throws Exception {
        backup = new ContinuousBackup(host, CLUSTER, RELEASE.ctl());
        try (Patroni primary = new Patroni(host, "primary");
                Patroni replica = new Patroni(host, "replica")) {
            Patroni.startPair(primary, replica, host.endpoint(Patroni.GUIDE));
            String startTime = primary.startTime();
            lock = HeldLock.read(host.endpoint(Patroni.GUIDE), "service/orders/leader");
            recordStage("released", RELEASE.version());

            backup.restartWith(ContinuousBackup.CURRENT_CTL);
            recordStage("new CLI", RELEASE.version());
            CLUSTER.ctl("upgrade", "run", "--package", KillableCtl.AGENT.toString(), "--yes");
            recordStage("upgraded", ProjectVersion.CURRENT);
            CLUSTER.ctl("upgrade", "rollback", "--yes");
            recordStage("rolled back", RELEASE.version());
            backup.restartWith(RELEASE.ctl());
            recordStage("old CLI", RELEASE.version());

            assertThat(primary.process().output()).doesNotContainIgnoringCase("demot");
            assertThat(primary.startTime()).isEqualTo(startTime);
            primary.sql("insert into orders values (1)");
        }
        CLUSTER.ctl("kv", "put", "stage", "finished");
        backup.awaitCaughtUp();
        backup.assertNoGap();
        host.shell("raftkvctl repo check --read-data --repo main").succeed();
        for (Map.Entry<String, Instant> stage : stages.entrySet()) {
            host.shell("raftkvctl restore keys --prefix stage --overwrite --yes --to-time " + stage.getValue())
                    .succeed();
            assertThat(CLUSTER.ctl("kv", "get", "stage")).isEqualTo(stage.getKey());
        }
    }

    /** Checks the agents' version and Patroni's lock, and records a time at which a key has the stage's name. */
    private void recordStage(String name, String version) throws Exception {
        assertThat(CLUSTER.json("status").path("nodes").findValuesAsText("version"))
                .containsOnly(version);
        CLUSTER.ctl("kv", "put", "stage", name);
        stages.put(name, Instant.now());
        host.haproxy().awaitRequests(1, List.of(lock.renewalPath()));
        assertThat(HeldLock.read(host.endpoint(Patroni.GUIDE), lock.key()))
                .as(name)
                .isEqualTo(lock);
        backup.awaitCaughtUp();
    }
}
