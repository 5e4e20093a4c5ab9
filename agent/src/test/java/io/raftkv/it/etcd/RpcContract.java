package io.raftkv.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.ibm.etcd.api.AlarmRequest;
import com.ibm.etcd.api.ClusterGrpc;
import com.ibm.etcd.api.MaintenanceGrpc;
import com.ibm.etcd.api.MemberListRequest;
import com.ibm.etcd.api.StatusRequest;
import com.ibm.etcd.api.StatusResponse;
import org.junit.jupiter.api.Test;

/** All behavior that RaftKV shares with etcd. */
interface RpcContract
        extends RangeContract, WriteContract, WatchRpcContract, LeaseContract, GatewayContract, LockContract {
    @Test
    default void shouldDescribeCluster() {
        client().put(newPrefix(), "v");
        StatusResponse status = client().call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());

        assertThat(status.getDbSize()).isPositive();
        assertThat(client().call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                        .getMembersList())
                .anyMatch(member -> member.getID() == status.getLeader())
                .anyMatch(member -> member.getID() == status.getHeader().getMemberId()
                        && member.getClientURLs(0).endsWith(client().channel().authority()));
        assertThat(client().call(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
                        .getAlarmsList())
                .isEmpty();
    }
}
