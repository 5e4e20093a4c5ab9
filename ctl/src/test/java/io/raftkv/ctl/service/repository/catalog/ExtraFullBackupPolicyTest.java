package io.raftkv.ctl.service.repository.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * An extra full backup keeps restores fast. It is due once the log since the last full backup has 400,000 entries or
 * 128 MiB and is twice as large as the data, or once a full backup of at least 64 MiB would shrink to a quarter. The
 * node's snapshot predicts the next full backup's size.
 */
final class ExtraFullBackupPolicyTest {
    private final ExtraFullBackupPolicy policy = new ExtraFullBackupPolicy(ExtraFullBackupPolicy.SLOW_ENTRIES);

    private boolean isDue(long fullMiB, long entries, long logMiB, long snapshotMiB) {
        BackupChain chain = new BackupChain(List.of(
                CatalogEntryFixtures.sized(0, 0, fullMiB << 20), CatalogEntryFixtures.sized(0, entries, logMiB << 20)));
        return policy.reason(chain, () -> OptionalLong.of(snapshotMiB << 20)).isPresent();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an idle cluster, 1000, 0, 0, 1000, false",
        "a short log, 3, 399999, 127, 3, false",
        "many small entries, 3, 400000, 40, 3, true",
        "few large entries, 3, 200, 128, 3, true",
        "a log below twice the data, 1000, 5000000, 1999, 1000, false",
        "data that grows with the log, 3, 5000000, 1000, 1000, false",
        "data that has shrunk, 1100, 10, 1, 14, true",
        "small data that has shrunk, 60, 10, 1, 1, false"
    })
    void shouldFollowTheCostOfARestore(
            String situation, long fullMiB, long entries, long logMiB, long snapshotMiB, boolean due) {
        assertThat(isDue(fullMiB, entries, logMiB, snapshotMiB)).isEqualTo(due);
    }

    @Test
    void shouldCreateOneBackupPerShrinkEvenIfThatBackupIsLarge() {
        assertThat(isDue(1100, 0, 0, 14)).isTrue();
        policy.fullBackupStored();

        assertThat(isDue(1100, 0, 0, 14)).isFalse();
        assertThat(isDue(1100, 0, 0, 1100)).isFalse();
        assertThat(isDue(1100, 0, 0, 14)).isTrue();
    }
}
