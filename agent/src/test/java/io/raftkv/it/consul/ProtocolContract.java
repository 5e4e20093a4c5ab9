package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.http.RawClient.Answer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Conventions and errors that all routes share, and the status routes. */
interface ProtocolContract extends ConsulFixture {

    @Test
    default void shouldIgnoreUnknownAndEmptyParametersAndContentType() {
        String key = newKey();
        client().send("PUT /v1/kv/" + key + "?unknown=1&dc=dc1", "a=b", "Content-Type: multipart/form-data");
        assertThat(client().get(key + "?raw&index=&dc=&token=&unknown").text()).isEqualTo("a=b");
    }

    @Test
    default void shouldRejectOtherDatacenter() {
        Answer response = client().expect(500, "GET /v1/kv/a?dc=other");
        assertThat(response.text()).isEqualTo("No path to datacenter");
        assertThat(response.header("Content-Type")).startsWith("text/plain");
    }

    @Test
    default void shouldRedirectReadsWithConsecutiveSlashes() {
        for (String path : List.of("/v1/kv//a/b", "/v1/kv/a//b", "/v1//kv/a/b", "//v1/kv/a/b")) {
            assertThat(client().expect(301, "GET " + path + "?raw").header("Location"))
                    .isEqualTo("/v1/kv/a/b?raw");
            client().expect(raftKvOrConsul(400, 301), "PUT " + path);
            client().expect(raftKvOrConsul(400, 301), "DELETE " + path);
        }
        client().expect(raftKvOrConsul(404, 301), "GET /v1/kv/a/../b");
    }

    @Test
    default void shouldRejectMalformedRequestsWithoutChanges() {
        String key = newKey();
        String path = " /v1/kv/" + key;
        client().put(key, "v");
        for (String request : List.of(
                "GET /v1/kv/",
                "PUT /v1/kv/",
                "DELETE /v1/kv/",
                "PUT /v1/session/renew/",
                "PUT /v1/session/destroy/",
                "GET /v1/session/info/",
                "GET /v1/session/node/",
                "PUT" + path + "%zz",
                "GET" + path + "?stale&consistent",
                "GET" + path + "?index=x",
                "GET" + path + "?index=1&wait=5",
                "PUT" + path + "?cas=0&acquire=s",
                "PUT" + path + "?acquire=s&release=s",
                "DELETE" + path + "?cas=1&recurse")) {
            client().expect(400, request);
        }
        for (String query : List.of("?cas=", "?cas=x", "?flags=-1", "?flags=18446744073709551616")) {
            client().expect(raftKvOrConsul(400, 500), "PUT" + path + query);
        }
        client().expect(405, "POST" + path);
        client().expect(405, "GET /v1/txn");
        assertThat(client().value(key)).isEqualTo("v");
    }

    @Test
    default void shouldAcceptTerraformsChunkSize() {
        assertThat(client().put(newKey(), "x".repeat(512 << 10))).isTrue();
    }

    @Test
    default void shouldNotReportUnofferedRouteAsMissingKey() {
        client().expect(raftKvOrConsul(501, 404), "GET /v1/unknown");
        client().expect(raftKvOrConsul(501, 200), "GET /v1/catalog/services");
    }

    @Test
    default void shouldReportLeaderAndPeersWithoutToken() {
        ConsulClient anonymous = client().withToken("");
        JsonNode leader = anonymous.expect(200, "GET /v1/status/leader").json();
        assertThat(leader.asText()).matches("127.0.0.1:[0-9]+");
        assertThat(anonymous.expect(200, "GET /v1/status/peers").json()).contains(leader);
    }

    @Test
    default void shouldDescribeAgent() {
        JsonNode self = client().expect(200, "GET /v1/agent/self").json();
        assertThat(self.at("/Config/Datacenter").asText()).isEqualTo("dc1");
        assertThat(self.at("/Config/Server").asBoolean()).isTrue();
        assertThat(self.at("/Config/NodeName").asText())
                .startsWith("node")
                .isEqualTo(self.at("/Member/Name").asText());
        assertThat(self.at("/Member/Addr").asText()).isEqualTo("127.0.0.1");
    }
}
