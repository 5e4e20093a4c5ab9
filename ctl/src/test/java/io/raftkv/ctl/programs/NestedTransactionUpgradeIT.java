package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.released.ReleasedAgent;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a nested transaction never reaches the log of a member that cannot apply it. */
@Tag("release-programs")
final class NestedTransactionUpgradeIT {
    /** Sends a nested put of the key "n" to the first node's gateway. */
    private static final String NESTED_PUT = """
        curl --silent --show-error --fail-with-body --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \\
            --data '{"success": [{"request_txn": {"success": [{"request_put": {"key": "bg==", "value": "dg=="}}]}}]}' \\
            "${ETCDCTL_ENDPOINTS%%,*}/v3/kv/txn"
        """;

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd"), ReleasedAgent.V1_4_0::program);

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    @Test
    void shouldRejectANestedWriteUntilEveryMemberIsUpgradedAndThenPreventTheRollback() throws Exception {
        upgrade("node1");
        upgrade("node2");
        assertThat(host.shell(CLUSTER.clientExports() + NESTED_PUT).fail())
                .contains("node3 is too old for nested transactions");

        upgrade("node3");
        host.shell(CLUSTER.clientExports() + NESTED_PUT).succeed();
        assertThat(CLUSTER.ctl("kv", "get", "n")).isEqualTo("v");
        assertThat(CLUSTER.attempt("upgrade", "rollback", "--yes").err()).contains("nested transactions");
    }

    private static void upgrade(String node) {
        CLUSTER.ctl("upgrade", "run", "--package", KillableCtl.AGENT.toString(), "--no-backup", "--yes", node);
    }
}
