package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.command.LogPosition;
import java.time.Instant;

/** Creates catalog entries whose archives need not exist. */
public final class CatalogEntryFixtures {
    private CatalogEntryFixtures() {}

    public static CatalogEntry of(
            BackupId id, Instant created, String cluster, String parent, BackupCheckResult verification) {
        return of(id, created, cluster, parent, verification, parent == null ? 10 : 20, 20);
    }

    private static CatalogEntry of(
            BackupId id,
            Instant created,
            String cluster,
            String parent,
            BackupCheckResult verification,
            long after,
            long last) {
        return new CatalogEntry(
                id.value(),
                id.archive(false),
                4,
                "0".repeat(64),
                null,
                parent,
                cluster,
                1,
                new LogPosition(1, after),
                parent == null ? 900L : null,
                new LogPosition(1, last),
                1000,
                7,
                "00112233445566778899aabbccddeeff",
                last,
                100,
                created.toEpochMilli(),
                "test",
                verification,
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

    /** Returns a verified full backup with a snapshot at index 10 and the log up to {@code last}. */
    public static CatalogEntry reaching(long last, Instant created) {
        return spanning(10, last, created, null);
    }

    /** Returns a verified backup of the entries after one index and up to another. */
    public static CatalogEntry spanning(long after, long last, Instant created, String parent) {
        BackupCheckResult good = BackupCheckResult.good(created.toEpochMilli(), VerificationLevel.CONTENTS);
        return of(BackupId.of(created, 1), created, "one", parent, good, after, last);
    }

    public static CatalogEntry verified(Instant created, String parent) {
        return of(
                BackupId.of(created, 1),
                created,
                "one",
                parent,
                BackupCheckResult.good(created.toEpochMilli(), VerificationLevel.CONTENTS));
    }

    /** Returns an archive of the entries after one index and up to another. */
    public static CatalogEntry sized(long after, long last, long bytes) {
        BackupId id = BackupId.of(Instant.ofEpochSecond(last), 1);
        return new CatalogEntry(
                id.value(),
                id.archive(false),
                bytes,
                "0".repeat(64),
                null,
                null,
                "cluster",
                1,
                new LogPosition(1, after),
                null,
                new LogPosition(1, last),
                last,
                0,
                "",
                last,
                bytes,
                last,
                "test",
                null,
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
