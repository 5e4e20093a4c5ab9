package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs Patroni on the Consul API. Unlike the other real Consul clients, it needs only Debian packages. */
@Tag("weekly-programs")
final class PatroniIT {
    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    @Test
    void shouldKeepThePrimaryAndSwitchOverAfterTheRaftLeaderIsKilled() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(Patroni.GUIDE);
        try (Patroni first = new Patroni(host, "pg1");
                Patroni second = new Patroni(host, "pg2")) {
            Patroni.startPair(first, second, endpoint);
            HeldLock lock = HeldLock.read(endpoint, "service/orders/leader");
            String startTime = first.startTime();

            CLUSTER.ctl("playground", "kill", CLUSTER.leader());
            host.haproxy().awaitRequests(2, List.of(lock.renewalPath()));

            assertThat(HeldLock.read(endpoint, lock.key())).isEqualTo(lock);
            assertThat(first.startTime()).isEqualTo(startTime);
            first.sql("insert into orders values (1)");
            first.switchOverTo(second);
            assertThat(second.sql("select id from orders")).isEqualTo("1");
        }
    }
}
