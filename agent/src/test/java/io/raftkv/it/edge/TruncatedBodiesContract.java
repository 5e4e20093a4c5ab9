package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.http.RawResponses;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a truncated request has no effect, wherever it ends and however the client disconnects. */
abstract class TruncatedBodiesContract {
    @RegisterExtension
    static final SharedAgents AGENTS = new SharedAgents();

    @ParameterizedTest
    @EnumSource
    void shouldNotStoreRequestTruncatedAtAnyOffset(TargetRole targetRole) throws IOException {
        TestNode node = AGENTS.node(targetRole);
        try (ApiClient observer = AGENTS.client(TargetRole.LEADER)) {
            for (String request : requests("cut-" + targetRole)) {
                boolean deletes = request.startsWith("DELETE");
                if (deletes) {
                    observer.putAndGetRevision("cut-" + targetRole, "still there");
                }
                byte[] whole = request.getBytes(StandardCharsets.US_ASCII);
                long before = observer.stateRevision();
                // A chunked body is complete after its last chunk, even without the empty line (RFC 9112, section 8).
                int last = request.contains("chunked") ? whole.length - 2 : whole.length;
                for (int end = 1; end < last; end++) {
                    byte[] part = Arrays.copyOf(whole, end);
                    RawResponses responses = RawResponses.to(node.httpPort(), part);
                    assertThat(responses.statuses())
                            .as("cut at %d of %s", end, request)
                            .allMatch(status -> status == 400);
                    if (end % 3 == 0) {
                        RawResponses.abandoned(node.httpPort(), part);
                    }
                }
                assertThat(observer.stateRevision())
                        .as("nothing of %s", request)
                        .isEqualTo(before);
                assertThat(observer.get("/keys/cut-" + targetRole).status()).isEqualTo(deletes ? 200 : 404);

                // The complete request succeeds, so only the truncation caused the rejections above.
                assertThat(RawResponses.to(node.httpPort(), whole).statuses()).allMatch(status -> status / 100 == 2);
                assertThat(observer.stateRevision()).isEqualTo(before + 1);
                assertThat(observer.delete("cut-" + targetRole).status()).isEqualTo(204);
            }
        }
    }

    private static List<String> requests(String key) {
        String batch = "{\"operations\":[{\"op\":\"put\",\"key\":\"" + key + "\",\"value\":\"v\"}]}";
        String head = " HTTP/1.1\r\nHost: x\r\n";
        return List.of(
                "PUT /keys/" + key + head + "Content-Length: 9\r\n\r\nnine byte",
                "PUT /keys/" + key + head + "Transfer-Encoding: chunked\r\n\r\n4\r\nnine\r\n5\r\n byte\r\n0\r\n\r\n",
                "DELETE /keys/" + key + head + "Content-Length: 4\r\n\r\nnone",
                "POST /batch" + head + "Content-Length: " + batch.length() + "\r\n\r\n" + batch);
    }
}
