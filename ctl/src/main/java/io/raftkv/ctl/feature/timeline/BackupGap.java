package io.raftkv.ctl.feature.timeline;

import io.raftkv.ctl.service.repository.catalog.RecoveryRange;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** An unplanned gap in a repository's recovery window. */
record BackupGap(String repository, Instant since, Instant until, String cause) {
    /** The full backup that ends a gap can start from a snapshot that is older than the refused request. */
    private static final Duration SNAPSHOT_AGE = Duration.ofMinutes(10);

    /** Returns the gaps within epochs. The restore or recovery that starts an epoch has its own entry. */
    static List<BackupGap> of(String repository, RecoveryWindow window) {
        List<BackupGap> gaps = new ArrayList<>();
        for (int i = 1; i < window.ranges().size(); i++) {
            RecoveryRange before = window.ranges().get(i - 1);
            RecoveryRange after = window.ranges().get(i);
            if (before.epoch() == after.epoch()
                    && after.gapBefore() != null
                    && !after.gapBefore().equals(RecoveryWindow.NO_INCREMENTALS)) {
                gaps.add(new BackupGap(
                        repository,
                        Instant.ofEpochMilli(before.toMillis()),
                        Instant.ofEpochMilli(Math.max(before.toMillis(), after.fromMillis())),
                        after.gapBefore()));
            }
        }
        return gaps;
    }

    /** Returns whether this gap is the result of an incremental backup that a node refused at the given time. */
    boolean explainsRefusalAt(Instant time) {
        return time.isAfter(since) && time.isBefore(until.plus(SNAPSHOT_AGE));
    }

    TimelineEntry entry() {
        return TimelineEntry.at(
                        since,
                        TimelineCategory.NODE,
                        TimelineSeverity.WARNING,
                        null,
                        "the recovery window of " + repository + " has a gap, which no regular backup covers: " + cause)
                .withEnd(until)
                .unmergeable();
    }
}
