package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.util.DaemonThreads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs Patroni 4 on the etcd API's JSON gateway, with the documented token and settings. */
@Tag("weekly-programs")
final class PatroniEtcdIT {
    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd"));

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final AtomicBoolean done = new AtomicBoolean();

    @Test
    void shouldNeverHaveTwoPrimariesDuringFailuresAndMaintenance() throws Exception {
        CLUSTER.ctl("config", "apply", "--unset", "etcd.client_ca", "--yes");
        assertThat(CLUSTER.ctl("etcd", "enable", "--nested-transactions", "--dry-run"))
                .contains("NO ROLLBACK");
        CLUSTER.ctl("etcd", "enable", "--nested-transactions", "--yes");
        assertThat(CLUSTER.attempt("etcd", "enable", "--nested-transactions").err())
                .contains("nothing to change");
        String settings = EtcdLibrariesIT.GUIDE.block(
                "yaml",
                Map.of(
                        "node1:2379,node2:2379,node3:2379",
                                CLUSTER.clientSetting("ETCDCTL_ENDPOINTS").replace("https://", ""),
                        "/etc/raftkv/tls/ca.pem", host.write("ca.pem", Files.readString(Path.of(CLUSTER.caFile()))),
                        "<token>", CLUSTER.token(EtcdLibrariesIT.GUIDE)));
        try (Patroni first = new Patroni(host, "pg1");
                Patroni second = new Patroni(host, "pg2")) {
            first.useDebian13();
            second.useDebian13();
            Patroni.startPair(first, second, settings);
            FutureTask<Boolean> splitBrain = new FutureTask<>(() -> findsTwoPrimaries(first, second));
            DaemonThreads.start("observer", splitBrain);
            String startTime = first.startTime();

            String leader = CLUSTER.leader();
            CLUSTER.ctl("playground", "kill", leader);
            first.patronictl("edit-config", "--force", "--set", "ttl=25");
            // A new TTL gives the leader a new lease, which it attaches with a nested transaction.
            first.process()
                    .await(
                            "the leader keeps its lock with the new lease",
                            () -> first.process()
                                    .output()
                                    .matches("(?s).*not owner of the lease.*the leader with the lock.*"));
            CLUSTER.ctl("node", "start", leader);
            CLUSTER.ctl("node", "restart", "--all", "--yes");
            assertThat(first.startTime()).isEqualTo(startTime);

            first.sql("insert into orders values (1)");
            first.switchOverTo(second);
            first.awaitSynchronousStandby();
            second.sql("insert into orders values (2)");
            second.crash();
            first.awaitPrimary();
            done.set(true);

            assertThat(first.sql("select sum(id) from orders")).isEqualTo("3");
            assertThat(splitBrain.get()).isFalse();
        } finally {
            done.set(true);
        }
    }

    /** The first member is asked twice, because its role can change between two queries. */
    private boolean findsTwoPrimaries(Patroni first, Patroni second) throws Exception {
        while (!done.get()) {
            if (first.isWritable() && second.isWritable() && first.isWritable()) {
                return true;
            }
        }
        return false;
    }
}
