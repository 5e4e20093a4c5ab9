package io.raftkv.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.http.HttpClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The JSON gateway's behavior that RaftKV shares with etcd. In requests and responses, {@code <text>} is the text in
 * Base64, and N is any revision or lease ID. An error appears as its HTTP status, gRPC code and message.
 */
interface GatewayContract extends EtcdFixture {
    /** Each request is followed by the start of its response. {@code @} is the test's prefix, and {@code LEASE} its lease. */
    String EXCHANGES = """
            kv/put {'key':<@a>,'value':<1>}
              200 {}
            kv/put {'key':<@a>,'value':<2>,'prevKv':true,'lease':null,'unknown':{'a':[1]}}
              200 {'prev_kv':{'key':<@a>,'create_revision':N,'mod_revision':N,'version':'1','value':<1>}}
            kv/put {'key':<@b>,'value':<3>,'lease':'LEASE'}
              200 {}
            kv/range {'key':<@>,'range_end':<@z>,'limit':1,'sort_order':'DESCEND','sort_target':0}
              200 {'kvs':[{'key':<@b>,'create_revision':N,'mod_revision':N,'version':'1','value':<3>,'lease':N}],'more':true,'count':'2'}
            kv/range {'key':<@absent>}
              200 {}
            kv/range {'key':<@a>,'revision':'9223372036854775807'}
              400 11 etcdserver: mvcc: required revision is a future revision
            kv/txn {'compare':[{'key':<@a>,'target':'VALUE','value':<2>}],'success':[{'request_put':{'key':<@c>}},{'request_txn':{'compare':[{'key':<@c>,'target':'VERSION','version':0}],'success':[{'request_txn':{'compare':[{'key':<@a>,'target':'CREATE','create_revision':0}],'success':[{'request_put':{'key':<@d>}}],'failure':[{'request_put':{'key':<@d>,'value':<else>}}]}},{'request_range':{'key':<@c>,'count_only':true}}]}},{'request_delete_range':{'key':<@absent>}}]}
              200 {'succeeded':true,'responses':[{'response_put':{}},{'response_txn':{'succeeded':true,'responses':[{'response_txn':{'responses':[{'response_put':{}}]}},{'response_range':{'count':'1'}}]}},{'response_delete_range':{}}]}
            kv/deleterange {'key':<@d>,'prev_kv':true}
              200 {'deleted':'1','prev_kvs':[{'key':<@d>,'create_revision':N,'mod_revision':N,'version':'1','value':<else>}]}
            kv/txn {'success':[{'request_put':{'key':<@a>}},{'request_txn':{'failure':[{'request_put':{'key':<@a>}}]}}]}
              400 3 etcdserver: duplicate key given in txn request
            kv/txn {'success':[{}]}
              400 3 etcdserver: key not found
            lease/grant {'TTL':30,'ID':0}
              200 {'ID':N,'TTL':'30'}
            lease/keepalive {'ID':'LEASE'}
              200 {'result':{'ID':N,'TTL':'600'}}
            lease/timetolive {'ID':1}
              200 {'ID':N,'TTL':'-1'}
            kv/lease/revoke {'ID':LEASE}
              200 {}
            lease/revoke {'ID':LEASE}
              404 5 etcdserver: requested lease not found
            maintenance/alarm {}
              200 {}
            election/leader {'name':<@none>}
              500 2 election: no leader
            election/proclaim {}
              500 2 "leader" field must be provided
            kv/put\s
              400 3 etcdserver: key is not provided
            kv/put {
              400 3
            kv/put []
              400 3
            kv/put {'key':5}
              400 3
            kv/put {'key':'not base64!'}
              400 3
            kv/put {'key':<@a>,'lease':'x'}
              400 3
            kv/put {'key':<@a>,'lease':1.5}
              400 3
            kv/put {'key':<@a>,'lease':9223372036854775808}
              400 3
            kv/put {'key':<@a>,'prev_kv':1}
              400 3
            kv/txn {'success':{}}
              400 3
            """;

    @ParameterizedTest
    @EnumSource
    default void shouldRespondToJsonRequests(HttpClient.Version version) throws IOException {
        GatewayClient gateway = gateway(version);
        String[] lines = EXCHANGES
                .replace("@", newPrefix())
                .replace("LEASE", Long.toString(client().grant(600)))
                .split("\n", -1);

        for (int i = 0; i + 1 < lines.length; i += 2) {
            String[] request = lines[i].split(" ", 2);
            assertThat(gateway.callAsText(request[0], request[1])).as(lines[i]).startsWith(lines[i + 1].strip());
        }
    }

    @Test
    default void shouldDescribeTheClusterInJson() throws IOException {
        JsonNode status = gateway().call("maintenance/status", "");

        assertThat(status.fieldNames()).toIterable().contains("version", "dbSize", "leader", "raftIndex", "raftTerm");
        assertThat(status.get("header").fieldNames())
                .toIterable()
                .containsExactly("cluster_id", "member_id", "revision", "raft_term");
        assertThat(gateway().call("cluster/member/list", "{}").get("members"))
                .anyMatch(member -> member.get("ID").equals(status.at("/header/member_id"))
                        && member.has("peerURLs")
                        && member.has("clientURLs"));
    }

    @ParameterizedTest
    @EnumSource
    default void shouldStreamWatchesAndRenewalsAsLines(HttpClient.Version version) throws IOException {
        String key = newPrefix();
        long lease = client().grant(60);
        try (var watch = gateway(version).open("watch", "{'create_request':{'key':<%s>}}".formatted(key));
                var renewals =
                        gateway(version).open("lease/keepalive", "{'ID':%d}\n{'ID':%d}".formatted(lease, lease))) {
            assertThat(GatewayClient.normalize(watch.next())).isEqualTo("{'result':{'created':true}}");

            gateway().call("kv/put", "{'key':<%s>,'value':<v>}".formatted(key));
            assertThat(GatewayClient.normalize(watch.next()))
                    .isEqualTo(
                            "{'result':{'events':[{'kv':{'key':<%s>,'create_revision':N,'mod_revision':N,'version':'1','value':<v>}}]}}",
                            key);
            gateway().call("kv/deleterange", "{'key':<%s>}".formatted(key));
            assertThat(GatewayClient.normalize(watch.next()))
                    .isEqualTo("{'result':{'events':[{'type':'DELETE','kv':{'key':<%s>,'mod_revision':N}}]}}", key);

            assertThat(renewals.reader().lines()).hasSize(2).allMatch(line -> line.contains("\"60\""));
        }
    }

    @ParameterizedTest
    @EnumSource
    default void shouldListARangeOfSeveralChunksAsOneArray(HttpClient.Version version) throws IOException {
        String prefix = newPrefix();
        for (int i = 0; i < 6; i++) {
            client().put(prefix + i, Integer.toString(i).repeat(1_000_000));
        }

        JsonNode keys = gateway(version)
                .call("kv/range", "{'key':<%s>,'range_end':<%sz>}".formatted(prefix, prefix))
                .required("kvs");

        assertThat(keys.size()).isEqualTo(6);
        for (int i = 0; i < 6; i++) {
            assertThat(GatewayClient.decode(keys.get(i).get("value"))
                            .equals(Integer.toString(i).repeat(1_000_000)))
                    .isTrue();
        }
    }
}
