package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BatchRouteTest {
    private static TestServer server;

    @BeforeAll
    static void start() throws IOException {
        server = new TestServer().start();
    }

    @BeforeEach
    void clearKeys() {
        server.kv.clear();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void shouldApplyAllOperationsAndReportEachResult() throws IOException {
        server.kv.set("old", "x");
        RawClient.Answer response = postBatch("""
                {"operations":[
                  {"op":"put","key":"a","value":"text"},
                  {"op":"put","key":"/wA=","key_encoding":"base64","value":"/wA=","encoding":"base64"},
                  {"op":"delete","key":"old"},
                  {"op":"delete","key":"absent"}]}""");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        assertThat(response.json().path("revision").asLong()).isEqualTo(4);
        assertThat(response.json().at("/results/0/op").asText()).isEqualTo("put");
        assertThat(response.json().at("/results/0/revision").asLong()).isEqualTo(2);
        assertThat(response.json().at("/results/2/existed").asBoolean()).isTrue();
        assertThat(response.json().at("/results/3/existed").asBoolean()).isFalse();
        Bytes binary = Bytes.wrap(new byte[] {(byte) 0xff, 0});
        assertThat(server.kv.find(binary).orElseThrow().value()).isEqualTo(binary);
        assertThat(server.kv.find(Bytes.utf8("old"))).isEmpty();
    }

    @Test
    void shouldAcceptCommonSpellingsOfEncodings() throws IOException {
        postBatch("""
                {"operations":[{"op":"put","key":"YQ==","key_encoding":"Base64","value":"b","encoding":"UTF-8"}]}""");

        assertThat(server.kv.find(Bytes.utf8("a")).orElseThrow().value()).isEqualTo(Bytes.utf8("b"));
    }

    @Test
    void shouldCheckExistsAndValueConditionsAndReportFailedCondition() throws IOException {
        server.kv.set("owner", "ada");
        String conditions = """
                {"conditions":[{"key":"owner","exists":true},{"key":"new","exists":false},{"key":"owner","value":"%s"}],
                 "operations":[{"op":"put","key":"new","value":"y"}],"show_current":true}""";

        RawClient.Answer refused = postBatch(conditions.replace("%s", "bob"));

        assertThat(refused.json().path("error").asText())
                .isEqualTo("conditions[2] is not met: key 'owner' has a different value");
        assertThat(refused.json().path("current"))
                .hasToString("{\"key\":\"owner\",\"value\":\"ada\",\"encoding\":\"utf8\",\"revision\":1}");
        assertThat(postBatch(conditions.replace("%s", "ada")).status()).isEqualTo(200);
        assertThat(postBatch(conditions.replace("%s", "ada"))
                        .json()
                        .at("/current/key")
                        .asText())
                .isEqualTo("new");
        assertThat(postBatch("{\"conditions\":[{\"key\":\"absent\",\"value\":\"\"}]}")
                        .text())
                .contains("does not exist")
                .doesNotContain("current");
        assertThat(postBatch("{\"conditions\":[{\"key\":\"owner\",\"value\":\"ada\",\"revision\":1}]}")
                        .status())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({"ada, 200", "bob, 412"})
    void shouldRecheckValueConditionAfterConcurrentWrite(String concurrentValue, int status) throws IOException {
        server.kv.set("owner", "ada");
        server.kv.beforeWrites = () -> {
            server.kv.beforeWrites = server.kv.before;
            server.kv.set("owner", concurrentValue);
            return server.kv.before.get();
        };

        assertThat(postBatch("{\"conditions\":[{\"key\":\"owner\",\"value\":\"ada\"}]}")
                        .status())
                .isEqualTo(status);
    }

    @Test
    void shouldChangeNothingAndNameTheConditionThatFailed() throws IOException {
        server.kv.set("held", "x");
        RawClient.Answer response = postBatch("""
                {"conditions":[{"key":"held","revision":1},{"key":"new","revision":7}],
                 "operations":[{"op":"put","key":"new","value":"y"}]}""");
        assertThat(response.status()).isEqualTo(412);
        assertThat(response.text()).contains("conditions[1]").contains("'new'");
        assertThat(response.json().path("revision").asLong()).isZero();
        assertThat(server.kv.find(Bytes.utf8("new"))).isEmpty();
    }

    @Test
    void shouldTreatRevisionZeroAsAbsent() throws IOException {
        String create =
                "{\"conditions\":[{\"key\":\"k\",\"revision\":0}],\"operations\":[{\"op\":\"put\",\"key\":\"k\",\"value\":\"v\"}]}";
        assertThat(postBatch(create).status()).isEqualTo(200);
        assertThat(postBatch(create).status()).isEqualTo(412);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "`` | empty",
                "null | empty",
                "{ | invalid JSON",
                "[] | JSON",
                "{} | empty",
                "{\"operations\":[]} | empty",
                "{\"operation\":[]} | did you mean 'operations'?",
                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"b\"}],\"condition\":[]} | 'conditions'",
                "{\"operations\":[{\"op\":\"set\",\"key\":\"a\",\"value\":\"b\"}]} | operations[0].op",
                "{\"operations\":[{\"key\":\"a\",\"value\":\"b\"}]} | operations[0].op is missing",
                "{\"operations\":[{\"op\":\"put\",\"value\":\"b\"}]} | operations[0].key is missing",
                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\"}]} | operations[0].value is missing",
                "{\"operations\":[{\"op\":\"delete\",\"key\":\"a\",\"value\":\"b\"}]} | a delete has no value",
                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"%%\",\"encoding\":\"base64\"}]} | Base64",
                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"b\",\"encoding\":\"hex\"}]} | utf8 or base64",
                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":7}, 5]} | wrong type",
                "{\"operations\":[null]} | operations[0].op is missing",
                "{\"conditions\":[{\"key\":\"a\"}]} | conditions[0].revision",
                "{\"conditions\":[{\"key\":\"a\",\"revision\":-1}]} | conditions[0].revision",
                "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"b\"}]} x | JSON"
            })
    void shouldRejectInvalidBatchWithReason(String body, String advice) throws IOException {
        RawClient.Answer response = postBatch(body);
        assertThat(response.status()).as(response.text()).isEqualTo(400);
        assertThat(response.json().path("error").asText()).contains(advice);
        assertThat(server.kv.writes).isZero();
    }

    @Test
    void shouldEnforceKeySizeLimitInBatches() throws IOException {
        String key = "k".repeat(5000);
        assertThat(postBatch("{\"operations\":[{\"op\":\"delete\",\"key\":\"" + key + "\"}]}")
                        .status())
                .isEqualTo(413);
    }

    private RawClient.Answer postBatch(String body) throws IOException {
        try (RawClient client = server.client()) {
            return client.post("/batch", body == null ? "" : body);
        }
    }
}
