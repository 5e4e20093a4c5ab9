package io.raftkv.it.consul;

import static io.raftkv.it.consul.ConsulClient.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Transactions through {@code /v1/txn}. */
interface TransactionContract extends ConsulFixture {

    @Test
    default void shouldRunStepsInOrder() {
        String key = newKey();
        String session = "'Session':'" + client().createSession("") + "'";
        JsonNode response = client().transact(
                        200,
                        step("check-not-exists", key),
                        step("cas", key, "'Index':0", "'value':'YQ=='", "'Flags':7"),
                        step("get", key),
                        step("lock", key + "/lock", session),
                        step("check-session", key + "/lock", session),
                        step("unlock", key + "/lock", session, "'Value':'Yg=='"),
                        step("get-tree", key));

        assertThat(response.get("Errors").isNull()).isTrue();
        // Only get and get-tree return values, and check-not-exists has no result.
        assertThat(response.findValuesAsText("Value"))
                .containsExactly("null", "YQ==", "null", "null", "null", "YQ==", "Yg==");
        assertThat(response.findValues("Session")).hasSize(2);
        assertThat(response.at("/Results/1/KV")).isEqualTo(client().entry(key));
        assertThat(response.at("/Results/0/KV/Flags").asInt()).isEqualTo(7);
        assertThat(Set.copyOf(response.findValuesAsText("ModifyIndex"))).hasSize(raftKvOrConsul(3, 1));
    }

    @Test
    default void shouldReturnNoResultsForDeletions() {
        String key = newKey();
        List.of("", "/a", "/b/1", "/b/2", "/c").forEach(suffix -> client().put(key + suffix, "v"));
        String index = "'Index':" + client().index(key);
        JsonNode response = client().transact(
                        200,
                        step("check-index", key, index),
                        step("delete-cas", key, index),
                        step("delete", key + "/a"),
                        step("delete-tree", key + "/b/"));
        assertThat(response.findValuesAsText("Value")).containsExactly("null");
        assertThat(client().names(key + "?keys")).containsExactly(key + "/c");
    }

    @Test
    default void shouldReportEveryFailedStepAndChangeNothing() {
        String key = newKey();
        client().put(key + "?acquire=" + client().createSession(""), "v");
        String other = "'Session':'" + client().createSession("") + "'";
        JsonNode before = client().list(key + "?recurse");
        JsonNode response = client().transact(
                        409,
                        step("set", key + "/new"),
                        step("cas", key, "'Index':1"),
                        step("lock", key, other),
                        step("unlock", key, other),
                        step("delete-cas", key, "'Index':1"),
                        step("get", key + "/absent"),
                        step("check-index", key, "'Index':1"),
                        step("check-session", key, other),
                        step("check-not-exists", key));

        assertThat(response.get("Results").isNull()).isTrue();
        assertThat(response.findValuesAsText("OpIndex")).containsExactly("1", "2", "3", "4", "5", "6", "7", "8");
        assertThat(client().list(key + "?recurse")).isEqualTo(before);
    }

    @Test
    default void shouldRejectMalformedTransactionWithoutChanges() {
        String key = newKey();
        String set = step("set", key);
        for (String body : List.of(
                "",
                "{}",
                "[" + set,
                "[" + step("set", key, "'Value':'!'") + "]",
                "[" + step("set", key, "'Flags':-1") + "]")) {
            client().expect(400, "PUT /v1/txn", body);
        }
        for (String bad :
                List.of(step("unknown", key), step("set", ""), "{'Node':{'Verb':'get','Node':{'Node':'other'}}}")) {
            client().expect(
                            raftKvOrConsul(400, 409),
                            "PUT /v1/txn",
                            List.of(set, bad).toString());
        }
        client().expect(404, "GET /v1/kv/" + key);
    }

    @Test
    default void shouldLimitNumberOfSteps() {
        int limit = raftKvOrConsul(128, 64);
        String delete = step("delete", newKey());
        client().expect(200, "PUT /v1/txn", Collections.nCopies(limit, delete).toString());
        client().expect(
                        413,
                        "PUT /v1/txn",
                        Collections.nCopies(limit + 1, delete).toString());
    }
}
