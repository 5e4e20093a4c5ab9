package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.RevisionPoint;
import io.raftkv.api.kv.StoredChange;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.service.keys.KeySelection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Maps a period's log indexes or times to the revisions before and after it. Each change and point lists its revision,
 * log index and time, in that order.
 */
final class RevisionPeriodLocatorTest {
    private static final RevisionPoint OLDEST = new RevisionPoint(100, 10, 10_000);
    private static final RevisionPoint CURRENT = new RevisionPoint(120, 20, 20_000);

    private final List<StoredChange> changes = new ArrayList<>(List.of(
            change("delete", "early", 101, 11, 11_000),
            change("delete", "a", 103, 13, 13_000),
            change("delete", "b", 104, 13, 13_000),
            change("put", "a", 107, 15, 15_000),
            change("put", "early", 108, 16, 16_000)));

    @Test
    void shouldIncludeWholeEntriesAtBothEnds() {
        assertThat(revisions(index(12), index(13))).containsExactly(102L, 106L);
        assertThat(revisions(time(12_999), time(13_000))).containsExactly(102L, 106L);
        assertThat(revisions(index(10), RestoreTarget.LATEST)).containsExactly(100L, 120L);
    }

    @Test
    void shouldReportOnlyKeysThatThePeriodDeletedAndALaterWriteRecreated() {
        RevisionPeriodLocator locator = locate(index(12), index(13));

        assertThat(Stream.of("early", "a", "b").filter(key -> locator.wasRecreated(Bytes.utf8(key))))
                .containsExactly("a");
    }

    @Test
    void shouldRejectAPeriodThatTheHistoryCoversOnlyInPart() {
        assertThatThrownBy(() -> locate(index(9), index(13))).hasMessageContaining("starts at index 11");
        assertThatThrownBy(() -> locate(time(9_999), index(13))).hasMessageContaining("starts at index 11");
        assertThatThrownBy(() -> locate(index(12), index(21))).hasMessageContaining("ends at index 20");
        assertThatThrownBy(() -> locate(index(15), time(11_000))).hasMessageContaining("after its end");
    }

    @Test
    void shouldAcceptOnlyIndexesAfterAClockWentBack() {
        changes.add(change("put", "c", 110, 17, 1_000));

        assertThatThrownBy(() -> locate(time(12_000), RestoreTarget.LATEST)).hasMessageContaining("out of order");
        assertThatThrownBy(() -> locate(time(16_500), RestoreTarget.LATEST)).hasMessageContaining("out of order");
        assertThat(revisions(index(16), index(17))).containsExactly(109L, 120L);
    }

    private List<Long> revisions(RestoreTarget before, RestoreTarget after) {
        List<Long> revisions = new ArrayList<>();
        locate(before, after).period(1, revision -> {
            revisions.add(revision);
            return null;
        });
        return revisions;
    }

    private RevisionPeriodLocator locate(RestoreTarget before, RestoreTarget after) {
        return RevisionPeriodLocator.locate(
                new PeriodBounds(before, after), new KeySelection(List.of(), List.of("")), this::pageOfOne);
    }

    private ChangesResponse pageOfOne(Optional<Long> after) {
        Optional<StoredChange> next = changes.stream()
                .filter(change -> change.revision() > after.orElse(0L))
                .findFirst();
        return new ChangesResponse(
                next.stream().toList(),
                next.isPresent(),
                next.map(StoredChange::revision).orElse(CURRENT.revision()),
                after.isEmpty() ? OLDEST : null,
                CURRENT);
    }

    private static StoredChange change(String op, String key, long revision, long index, long millis) {
        return new StoredChange(op, key, null, revision, null, index, millis, null);
    }

    private static RestoreTarget index(long index) {
        return new RestoreTarget.AtIndex(index);
    }

    private static RestoreTarget time(long millis) {
        return new RestoreTarget.AtTime(Instant.ofEpochMilli(millis));
    }
}
