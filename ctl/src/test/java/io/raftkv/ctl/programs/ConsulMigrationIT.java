package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follows the migration runbook, starting from a real Consul. */
@Tag("release-programs")
final class ConsulMigrationIT {
    private static final Guide RUNBOOK = new Guide(Path.of("../runbooks/migrate-from-consul.md"));

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private ConsulServer consul;

    @BeforeEach
    void startConsul() throws Exception {
        consul = new ConsulServer(host);
    }

    @Test
    void shouldMigratePatroniWithoutRestartingThePrimary() throws Exception {
        try (Patroni primary = new Patroni(host, "primary");
                Patroni replica = new Patroni(host, "replica")) {
            Patroni.startPair(primary, replica, consul.endpoint());
            String startTime = primary.startTime();

            primary.patronictl("pause", "--wait");
            copy("service/orders/");
            for (Patroni member : List.of(primary, replica)) {
                member.process().terminate();
                primary.sql("insert into orders values (1)");
                member.start(host.endpoint(Patroni.GUIDE));
                member.process().awaitOutput("PAUSE: no action");
            }
            consul.kill();
            primary.awaitPrimary();
            primary.patronictl("resume", "--wait");

            replica.awaitSynchronousStandby();
            assertThat(primary.startTime()).isEqualTo(startTime);
            primary.switchOverTo(replica);
            assertThat(replica.sql("select count(*) from orders")).isEqualTo("2");
        }
    }

    @Test
    void shouldMigrateVaultAndRollBack() throws Exception {
        Vault original = Vault.initialize(host, consul.endpoint());
        original.write("password", "from Consul");
        original.process().terminate();

        copy("vault/");
        Vault migrated = original.startAnother(host.endpoint(Vault.GUIDE));
        migrated.awaitActive();
        assertThat(migrated.read("password")).isEqualTo("from Consul");
        migrated.write("password", "from RaftKV");
        migrated.process().terminate();

        String export = new ConsulCli(host, host.endpoint(Vault.GUIDE).environment()).run("kv", "export", "vault/");
        ConsulCli target = new ConsulCli(host, consul.endpoint().environment());
        target.run("kv", "delete", "-recurse", "vault/");
        target.start("kv", "import", "-").input(export).succeed();
        Vault rolledBack = migrated.startAnother(consul.endpoint());
        rolledBack.awaitActive();
        assertThat(rolledBack.read("password")).isEqualTo("from RaftKV");
    }

    @Test
    void shouldMigrateEveryTerraformWorkspace() throws Exception {
        Terraform terraform = new Terraform(host, "terraform", consul.endpoint());
        terraform.apply("production");
        terraform.start("workspace", "new", "staging").succeed();
        terraform.apply("staging");

        copy("terraform/");
        consul.kill();
        terraform.configure(host.endpoint(Terraform.GUIDE));

        terraform.assertApplied("staging");
        terraform.start("workspace", "select", "default").succeed();
        terraform.assertApplied("production");
    }

    private void copy(String prefix) throws Exception {
        CLUSTER.follow(RUNBOOK, "kv import", Map.of("export.json", consul.export(prefix)));
    }
}
