package io.raftkv.ctl.feature.backup.drill;

import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.disk.LocalDisk;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalListener;
import io.raftkv.wal.WalOptions;
import io.raftkv.wal.WalRecovery;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/** Creates an archive whose checksums are all valid, but in which one value was altered. */
final class ForgedArchive {
    private ForgedArchive() {}

    /**
     * @param honest an archive of the same directory, whose state summary is copied
     * @param data the data directory of a stopped node whose log begins with entry 1
     * @param value the value to replace, which must be in the log after the archive's snapshot
     * @param other the replacement, which must have the same length
     */
    static void write(Path honest, Path data, String value, String other, Path target) throws IOException {
        LocalDisk disk = new LocalDisk();
        VerifiedBackup original = new BackupVerifier(disk).verify(honest, (done, total) -> {});
        List<WalEntry> entries = new ArrayList<>();
        new WalScanner(disk, data)
                .upTo(original.last().index())
                .run((entry, file, offset, length) -> entries.add(changed(entry, value, other)));
        Path log = target.resolveSibling("forged-log");
        WalOptions options = new WalOptions(1 << 20, original.clusterId(), original.epoch());
        try (Wal wal = WalRecovery.open(disk, log, options, WalListener.NONE).wal()) {
            wal.append(entries);
        }
        ArchivedStateSummary claimed = original.state().orElseThrow();
        Path snapshot = data.resolve("snapshots/snapshot-" + original.follows().index());
        new BackupWriter(disk, Clock.systemUTC())
                .write(
                        new BackupSource(new BackupStart.Snapshot(snapshot), log, claimed, "forger", null, null, null),
                        target,
                        (done, total) -> {});
    }

    private static WalEntry changed(WalEntry entry, String value, String other) {
        String payload = new String(entry.payload(), StandardCharsets.ISO_8859_1).replace(value, other);
        return new WalEntry(
                entry.term(),
                entry.index(),
                entry.type(),
                entry.stampMillis(),
                payload.getBytes(StandardCharsets.ISO_8859_1));
    }
}
