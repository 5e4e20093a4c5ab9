package io.raftkv.http.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.access.AuditSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Tests how the audit log summarizes frequent requests. A client's deletions form a burst until a pause of five
 * seconds, for at most one minute. Bursts of fewer than ten keys are not recorded, unless they continue a recorded
 * burst. After five bursts in an hour, only spikes get their own entries.
 */
final class AuditAggregationTest {
    private static final Instant START = Instant.parse("2026-01-02T03:00:00Z");
    private static final int DAY_SECONDS = 86_400;

    private final ChangeAggregator deletions = new ChangeAggregator(false);
    private final List<AuditEntry> written = new ArrayList<>();

    private static Instant at(int second) {
        return START.plusSeconds(second);
    }

    private static AuditEntry request(String principal) {
        return new AuditEntry(
                1,
                START.toString(),
                "node1",
                "id",
                principal,
                null,
                "192.0.2.7",
                null,
                null,
                null,
                "GET /",
                null,
                null,
                null,
                200,
                null,
                1,
                null);
    }

    private void delete(String principal, int second, int keys) {
        deletions.add(
                new AuditedClient(principal, "192.0.2.7"),
                new AuditSummary(at(second), at(second), 1, keys, 0),
                () -> request(principal));
    }

    private void simulateDeletions(int seconds, IntUnaryOperator keysAtSecond) {
        for (int second = 0; second < seconds; second++) {
            if (keysAtSecond.applyAsInt(second) > 0) {
                delete("app", second, keysAtSecond.applyAsInt(second));
            }
            written.addAll(deletions.drain(at(second), false));
        }
    }

    private List<AuditSummary> summaries() {
        return written.stream()
                .map(entry -> AuditSummary.of(entry).orElseThrow())
                .toList();
    }

    private AuditSummary total() {
        return summaries().stream().reduce(AuditSummary::plus).orElseThrow();
    }

    @Test
    void shouldRecordAWholeBurstSoonAfterItEndsButNoSingleDeletions() {
        simulateDeletions(170, second -> second % 20 == 0 || (second > 100 && second < 164) ? 1 : 0);

        assertThat(total()).isEqualTo(new AuditSummary(at(100), at(163), 64, 64, 0));
    }

    @Test
    void shouldSummarizeASteadyWorkloadHourlyButRecordASpikeSeparately() {
        simulateDeletions(DAY_SECONDS, second -> second == 50_000 ? 5002 : 2);
        written.addAll(deletions.drain(at(DAY_SECONDS), true));

        assertThat(written).hasSizeLessThan(35);
        assertThat(total().deletedKeys()).isEqualTo(2 * DAY_SECONDS + 5000);
        assertThat(summaries()).anyMatch(spike -> spike.deletedKeys() > 5000 && spike.requests() < 62);
    }

    @Test
    void shouldCountClientsBeyondTheLimitWithoutBlamingOneOfThem() {
        for (int i = 0; i < ChangeAggregator.CLIENTS_MAX + 50; i++) {
            delete("app" + i, 0, 1);
        }
        written.addAll(deletions.drain(at(9), false));
        delete("later", 10, 20);
        written.addAll(deletions.drain(at(19), false));

        assertThat(written).extracting(AuditEntry::principal).containsExactly("(other clients)", "later");
        assertThat(total().deletedKeys()).isEqualTo(70);
    }

    @Test
    void shouldRecordEachSyncHoweverSmallAndFrequent() {
        ChangeAggregator syncs = new ChangeAggregator(true);
        for (int second = 0; second < 600; second += 30) {
            syncs.add(
                    new AuditedClient("ci", "192.0.2.7"),
                    new AuditSummary(at(second), at(second), 1, 1, 0),
                    () -> request("ci"));
            written.addAll(syncs.drain(at(second + 6), false));
        }

        assertThat(summaries())
                .hasSize(20)
                .extracting(AuditSummary::deletedKeys)
                .containsOnly(1L);
    }

    /** {@code tryAdd} returns false for the first request of a series, which the caller records separately. */
    @Test
    void shouldRecordAContinuousBackupOncePerHour() {
        RepeatedRequestAggregator requests = new RepeatedRequestAggregator();
        for (int second = 0; second < DAY_SECONDS; second += 10) {
            assertThat(requests.tryAdd(request("follower"), at(second))).isEqualTo(second > 0);
            written.addAll(requests.drain(at(second), false));
        }
        assertThat(requests.tryAdd(request("another"), at(DAY_SECONDS))).isFalse();
        written.addAll(requests.drain(at(DAY_SECONDS + 120), false));

        assertThat(written).hasSize(24).extracting(AuditEntry::principal).containsOnly("follower");
        assertThat(total().requests()).isEqualTo(DAY_SECONDS / 10 - 1);
        assertThat(requests.tryAdd(request("follower"), at(DAY_SECONDS + 121))).isFalse();
    }
}
