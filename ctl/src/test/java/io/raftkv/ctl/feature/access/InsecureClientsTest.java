package io.raftkv.ctl.feature.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.access.InsecureRequestSummary;
import io.raftkv.api.access.SecurityGap;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the quiet period: the time for which no client is known to have connected without TLS or a token. */
final class InsecureClientsTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void shouldLimitQuietPeriodToShortestNodeUptime() {
        assertThat(InsecureClients.of(List.of(node(30 * HOUR), node(2 * HOUR))).quietPeriod())
                .hasHours(2);
    }

    @Test
    void shouldMeasureQuietPeriodFromLastRequestOnAnyNode() {
        InsecureClients seen = InsecureClients.of(List.of(
                node(40 * HOUR, request("curl/8", "GET /keys", 30 * HOUR)),
                node(40 * HOUR, request("curl/8", "POST /batch", 3 * HOUR))));

        assertThat(seen.quietPeriod()).hasHours(3);
        assertThat(seen.clients()).extracting(InsecureRequestSummary::route).containsExactly("POST /batch");
    }

    /** raftkvctl's administrative requests in the 30 seconds after a node's restart belong to the migration itself. */
    @Test
    void shouldDistinguishNightlyBackupFromMigrationRequests() {
        InsecureRequestSummary fromMigration = request("raftkvctl", "POST /admin/drain", 30 * HOUR - 5000);
        InsecureRequestSummary nightly = request("raftkvctl", "GET /admin/backup", 20 * HOUR);

        assertThat(InsecureClients.of(List.of(node(30 * HOUR, fromMigration))).clients())
                .isEmpty();
        assertThat(InsecureClients.of(List.of(node(30 * HOUR, fromMigration, nightly)))
                        .quietPeriod())
                .hasHours(20);
    }

    private static AccessResponse node(long uptimeMillis, InsecureRequestSummary... seen) {
        return new AccessResponse("node", List.of(), List.of(seen), uptimeMillis);
    }

    private static InsecureRequestSummary request(String program, String route, long agoMillis) {
        return new InsecureRequestSummary(
                "10.0.9.7", List.of(SecurityGap.CREDENTIALS), route, program, null, 1, agoMillis);
    }
}
