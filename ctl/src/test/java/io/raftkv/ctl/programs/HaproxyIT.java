package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.client.AgentClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The documented HAProxy configuration for the Consul API handles frozen, drained and moved nodes. */
@Tag("weekly-programs")
final class HaproxyIT {
    private static final String KEY = "jobs/watched";
    private static final String PATH = "/v1/kv/" + KEY;

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private ConsulEndpoint endpoint;

    @BeforeEach
    void writeKey() throws IOException {
        CLUSTER.ctl("wait", "--for=healthy");
        CLUSTER.ctl("kv", "put", KEY, "before");
        endpoint = host.endpoint(ConsulCli.GUIDE);
    }

    @Test
    void shouldMoveBlockingQueriesOffAFrozenFollowerWithoutAnError() throws Exception {
        String leader = CLUSTER.leader();
        String follower = CLUSTER.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        List<RunningProgram> queries = startQueryOnEachNode();

        CLUSTER.ctl("playground", "pause", follower);
        try {
            host.haproxy().awaitLog(0, follower + " is DOWN");
            assertThatAllSeeAChange(queries);
        } finally {
            CLUSTER.ctl("playground", "resume", follower);
        }
    }

    @Test
    void shouldKeepBlockingQueriesAndAcceptWritesWhileNoNodeIsReady() throws Exception {
        List<RunningProgram> queries = startQueryOnEachNode();
        int offset = host.haproxy().log().length();
        String admin = CLUSTER.ctl("token", "create", "drains", "--role", "admin", "--out", "-");
        try {
            postToEachNode("/admin/drain", admin);
            host.haproxy().awaitLog(offset, "has no server available");
            assertThatAllSeeAChange(queries);
        } finally {
            postToEachNode("/admin/undrain", admin);
        }
    }

    @Test
    void shouldFollowChangedAddressesWithoutAReload() throws Exception {
        int offset = host.haproxy().log().length();

        host.haproxy().dns().resolveTo(2); // no node listens on 127.0.0.2
        host.haproxy().awaitLog(offset, "has no server available");
        assertThat(endpoint.get(PATH).status()).isEqualTo(500);

        host.haproxy().dns().resolveTo(1);
        host.haproxy().awaitLog(offset, "is UP, .* 3 active");
        assertThat(endpoint.get(PATH).status()).isEqualTo(200);
    }

    /** Relies on round-robin balancing. Unlike most client libraries, curl does not hide an error with a retry. */
    private List<RunningProgram> startQueryOnEachNode() throws Exception {
        long index = endpoint.get(PATH).json().at("/0/ModifyIndex").asLong();
        List<RunningProgram> queries = new ArrayList<>();
        try (AgentClient client = CLUSTER.connect()) {
            while (queries.size() < CLUSTER.nodes().size()) {
                RunningProgram query = curl(endpoint.token(), keyUrl() + "?raw&wait=10m&index=" + index);
                queries.add(query);
                query.await("the query reaches a node", () -> countNodesWithAQuery(client) == queries.size());
            }
        }
        return queries;
    }

    private static long countNodesWithAQuery(AgentClient client) {
        return CLUSTER.nodes().stream()
                .map(node -> client.at(CLUSTER.url(node).toString()).metrics())
                .filter(metrics -> metrics.contains("\nraftkv_waiting_requests 1.0\n"))
                .count();
    }

    private void assertThatAllSeeAChange(List<RunningProgram> queries) throws Exception {
        curl(endpoint.token(), "-XPUT", "--data", "changed-value", keyUrl()).succeed();
        for (RunningProgram query : queries) {
            assertThat(query.succeed()).contains("changed-value");
        }
    }

    private void postToEachNode(String path, String token) throws Exception {
        for (String node : CLUSTER.nodes()) {
            curl(token, "-XPOST", "--cacert", CLUSTER.caFile(), CLUSTER.url(node) + path)
                    .succeed();
        }
    }

    private String keyUrl() {
        return "http://" + endpoint.address() + PATH;
    }

    private RunningProgram curl(String token, String... arguments) throws IOException {
        return host.start(Map.of(), List.of("curl", "-fsS", "--header", "@-"), arguments)
                .input("Authorization: Bearer " + token);
    }
}
