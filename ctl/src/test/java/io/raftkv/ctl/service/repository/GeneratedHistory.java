package io.raftkv.ctl.service.repository;

import io.raftkv.command.LogPosition;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.VerificationLevel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates the random log of one epoch and its backups. Some backups are corrupt or do not continue their parent. */
final class GeneratedHistory {
    final String cluster;
    final long epoch;
    final long firstIndex;
    /** The leader's timestamp of each entry from {@code firstIndex} onward. Timestamps repeat, but never decrease. */
    final List<Long> stamps = new ArrayList<>();

    final List<CatalogEntry> backups = new ArrayList<>();

    private final Random random;
    private final long end;

    /** @param startMillis the earliest time of any entry or backup */
    GeneratedHistory(String cluster, long epoch, long firstIndex, long startMillis, Random random) {
        this.cluster = cluster;
        this.epoch = epoch;
        this.firstIndex = firstIndex;
        this.random = random;
        long at = startMillis;
        int entries = 5 + random.nextInt(60);
        int backupEvery = 1 + random.nextInt(12);
        for (int i = 0; i < entries; i++) {
            at += random.nextInt(3) * 400L;
            stamps.add(at);
            if (random.nextInt(backupEvery) == 0) {
                // The cluster may be idle, so a backup can end later than its last entry.
                at += random.nextInt(3) == 0 ? 300 : 0;
                backUp(startMillis + i * 1000L, at);
            }
        }
        end = Math.max(at, startMillis + entries * 1000L) + 1000;
    }

    /** Returns a time after all entries and backups. */
    long endMillis() {
        return end;
    }

    long lastIndex() {
        return firstIndex + stamps.size() - 1;
    }

    long stampOf(long index) {
        return stamps.get((int) (index - firstIndex));
    }

    private void backUp(long created, long stamp) {
        long last = lastIndex();
        BackupId id = BackupId.of(Instant.ofEpochMilli(created), 1 + (int) epoch);
        if (backups.isEmpty() || random.nextInt(3) == 0) {
            long snapshot = Math.max(firstIndex, last - random.nextInt(6));
            Long snapshotStamp = random.nextInt(6) == 0 ? null : Long.valueOf(stampOf(snapshot));
            backups.add(entry(id, null, position(snapshot), snapshotStamp, last, stampOf(last), created));
            return;
        }
        CatalogEntry parent = backups.get(backups.size() - 1 - random.nextInt(Math.min(3, backups.size())));
        boolean discontinuous = random.nextInt(20) == 0 && parent.last().index() > firstIndex;
        LogPosition follows = discontinuous ? position(parent.last().index() - 1) : parent.last();
        backups.add(entry(id, parent.id(), follows, parent.lastStampMillis(), last, stamp, created));
    }

    private static LogPosition position(long index) {
        return new LogPosition(1 + index / 25, index);
    }

    private CatalogEntry entry(
            BackupId id, String parent, LogPosition follows, Long followsStamp, long last, long lastStamp, long now) {
        BackupCheckResult backupCheckResult =
                random.nextInt(15) == 0 ? BackupCheckResult.bad(now, VerificationLevel.BYTES, "flipped") : null;
        return new CatalogEntry(
                id.value(),
                id.archive(false),
                4,
                "0".repeat(64),
                null,
                parent,
                cluster,
                epoch,
                follows,
                followsStamp,
                position(last),
                lastStamp,
                7,
                "00112233445566778899aabbccddeeff",
                last,
                100,
                now,
                "test",
                backupCheckResult,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }
}
