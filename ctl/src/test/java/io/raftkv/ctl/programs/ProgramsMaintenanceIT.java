package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Real programs use the documented HAProxy configuration while RaftKV nodes fail, restart and are restored. */
@Tag("weekly-programs")
final class ProgramsMaintenanceIT {
    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    @BeforeEach
    void deleteEarlierData() throws Exception {
        new ConsulCli(host, host.endpoint(Patroni.GUIDE).environment())
                .run("kv", "delete", "-recurse", "service/orders/");
        new ConsulCli(host, host.endpoint(Vault.GUIDE).environment()).run("kv", "delete", "-recurse", "vault/");
    }

    @Test
    void shouldKeepEveryLockThroughLeaderFailuresRestartsAndAnUpgrade() throws Exception {
        try (Patroni primary = new Patroni(host, "primary");
                Patroni replica = new Patroni(host, "replica")) {
            Patroni.startPair(primary, replica, host.endpoint(Patroni.GUIDE));
            String startTime = primary.startTime();
            Vault active = Vault.initialize(host, host.endpoint(Vault.GUIDE));
            Vault standby = active.startAnother(host.endpoint(Vault.GUIDE));
            Terraform terraform = new Terraform(host, "terraform", host.endpoint(Terraform.GUIDE));
            RunningProgram apply = terraform.startApply("maintained");
            RunningProgram job =
                    new ConsulCli(host, host.endpoint(ConsulCli.GUIDE).environment()).startJob("jobs/report", 1);
            job.awaitOutput(ConsulCli.JOB_STARTED);
            List<HeldLock> locks = readLocks();

            failLeader("kill", "start", locks);
            failLeader("pause", "resume", locks);
            CLUSTER.ctl("node", "restart", "--all", "--yes");
            assertStillHeld(locks, "a rolling restart");
            CLUSTER.upgrade();
            assertStillHeld(locks, "an upgrade");

            assertThat(primary.process().output()).doesNotContainIgnoringCase("demot");
            assertThat(primary.startTime()).isEqualTo(startTime);
            primary.sql("insert into orders values (1)");
            assertThat(active.process().output())
                    .containsOnlyOnce("acquired lock")
                    .doesNotContain("leadership lost");
            assertThat(standby.process().output()).doesNotContain("acquired lock");
            active.write("password", "maintained");
            apply.input("yes\n").succeed();
            terraform.assertApplied("maintained");
            job.assertRunning();
            job.input("").succeed();
            active.process().terminate();
            standby.process().terminate();
        }
    }

    @Test
    void shouldRestoreVaultAndTerraformAfterLosingAllNodes() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(Vault.GUIDE);
        Vault vault = Vault.initialize(host, endpoint);
        vault.write("password", "backed up");
        Terraform terraform = new Terraform(host, "terraform", host.endpoint(Terraform.GUIDE));
        terraform.apply("backed up");
        String backup = host.path("backup.tar.gz").toString();
        CLUSTER.ctl("backup", "create", backup);
        vault.write("password", "lost");
        terraform.apply("lost");

        CLUSTER.loseAllNodes();
        int statusWithoutNodes = endpoint.get("/v1/kv/vault/core/lock").status();
        vault.process().kill();
        CLUSTER.ctl("restore", "run", backup, "--yes");
        host.haproxy().awaitReady();

        assertThat(statusWithoutNodes).as("HAProxy's own error").isEqualTo(500);
        terraform.assertApplied("backed up");
        Vault restored = vault.startAnother(endpoint);
        restored.awaitActive();
        assertThat(restored.read("password")).isEqualTo("backed up");
        restored.process().terminate();
    }

    @Test
    void shouldKeepPatronisNewPrimaryWhenTheBackupNamesTheOldPrimary() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(Patroni.GUIDE);
        try (Patroni first = new Patroni(host, "pg1");
                Patroni second = new Patroni(host, "pg2")) {
            Patroni.startPair(first, second, endpoint);
            String backup = host.path("backup.tar.gz").toString();
            CLUSTER.ctl("backup", "create", backup);
            first.switchOverTo(second);
            first.awaitSynchronousStandby();
            String startTime = second.startTime();

            second.patronictl("pause", "--wait");
            first.process().terminate();
            second.process().terminate();
            CLUSTER.ctl("restore", "run", backup, "--yes");
            CLUSTER.follow(Patroni.GUIDE, "kv delete", Map.of());
            for (Patroni member : List.of(second, first)) {
                member.start(endpoint);
                member.process().awaitOutput("PAUSE: no action");
            }
            second.patronictl("resume", "--wait");

            first.awaitSynchronousStandby();
            second.sql("insert into orders values (1)");
            assertThat(second.startTime()).isEqualTo(startTime);
        }
    }

    private void failLeader(String failure, String recovery, List<HeldLock> locks) throws Exception {
        String leader = CLUSTER.leader();
        CLUSTER.ctl("playground", failure, leader);
        try {
            // Two renewal intervals give a program time to give up its lock.
            host.haproxy()
                    .awaitRequests(2, locks.stream().map(HeldLock::renewalPath).toList());
        } finally {
            CLUSTER.ctl("playground", recovery, leader);
        }
        CLUSTER.ctl("wait", "--for=caught-up");
        assertThat(readLocks()).as("the locks after a leader %s", failure).isEqualTo(locks);
    }

    private void assertStillHeld(List<HeldLock> locks, String event) throws Exception {
        assertThat(readLocks()).as("the locks after %s", event).isEqualTo(locks);
        host.haproxy()
                .awaitRequests(1, locks.stream().map(HeldLock::renewalPath).toList());
    }

    private List<HeldLock> readLocks() throws IOException {
        return List.of(
                HeldLock.read(host.endpoint(Patroni.GUIDE), "service/orders/leader"),
                HeldLock.read(host.endpoint(Vault.GUIDE), "vault/core/lock"),
                HeldLock.read(host.endpoint(Terraform.GUIDE), "terraform/terraform/.lock"),
                HeldLock.read(host.endpoint(ConsulCli.GUIDE), "jobs/report/.lock"));
    }
}
