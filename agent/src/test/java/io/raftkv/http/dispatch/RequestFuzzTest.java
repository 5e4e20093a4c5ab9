package io.raftkv.http.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.campaign.Fuzzer;
import io.raftkv.http.codec.JsonBodyParser;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.limit.Client;
import io.raftkv.limit.WorkingMemory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.util.BufferUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Fuzzes request targets, JSON bodies, and the batches that members forward to the leader. */
@Tag("seeded")
final class RequestFuzzTest {
    private static final HttpFields HEADERS = HttpFields.build().add("If-Match", "\"7\"");

    @Test
    void shouldParseOrRejectRequestTargets() throws Exception {
        String query = "?prefix=a%2F+b&limit=10&values=true&wait=1m30s&since=2026-01-02T03:04:05Z&after=7";
        Fuzzer.of("request targets", 2000, "/keys" + query, "http://node1/keys" + query)
                .runText(ApiException.class, target -> {
                    QueryParameters parameters = new QueryParameters(
                            RawRequestTarget.parse(target).query(),
                            List.of("prefix", "limit", "values", "wait", "since", "after"));
                    parameters.text("prefix");
                    parameters.integer("limit", 1, 1, 100);
                    parameters.flag("values");
                    parameters.waitTimeout();
                    parameters.time("since", Instant.EPOCH);
                    parameters.nonNegativeLong("after");
                });
    }

    @Test
    void shouldParseOrExplainJsonBodies() throws Exception {
        String batch = """
                {"operations":[{"op":"put","key":"a","value":"b","ttl":"1m"}],"conditions":[{"key":"a","revision":7}]}""";
        Fuzzer.of("JSON bodies", 2000, batch).run(ApiException.class, body -> {
            try {
                JsonBodyParser.read(body, BatchRequest.class, WorkingMemory.unlimited(Client.UNKNOWN));
            } catch (IOException invalid) {
                assertThat(JsonBodyParser.explain(invalid)).isNotEmpty();
            }
        });
    }

    @Test
    void shouldDecodeOrRejectForwardedRequests() throws Exception {
        ForwardedRequest put = new ForwardedRequest("PUT", "/keys/a", HEADERS, new byte[3]);
        Fuzzer.of("forwarded requests", 2000, ForwardBatchCodec.encodeRequests(List.of(put, put)))
                .run(IllegalArgumentException.class, batch -> ForwardBatchCodec.decodeRequests(ByteBuffer.wrap(batch)));
    }

    @Test
    void shouldDecodeOrRejectForwardedResponses() throws Exception {
        ForwardedResponse created = new ForwardedResponse(1, 201, HEADERS, new byte[3]);
        Fuzzer.of(
                        "forwarded responses",
                        2000,
                        BufferUtil.toArray(ForwardBatchCodec.encodeResponses(List.of(created, created))))
                .run(
                        IllegalArgumentException.class,
                        batch -> ForwardBatchCodec.decodeResponses(ByteBuffer.wrap(batch)));
    }
}
