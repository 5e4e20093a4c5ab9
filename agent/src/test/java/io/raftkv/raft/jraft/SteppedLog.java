package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.raft.LogCompactionPolicy;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Gives tests direct access to the WAL through the storage adapter that the engine uses. */
public final class SteppedLog {
    private final JraftLogStorage storage;
    private final Wal wal;

    /** @param fatal receives the errors that would make the process exit */
    public SteppedLog(
            PreparedNode prepared,
            LogCompactionPolicy compaction,
            LongSupplier newestSnapshotIndex,
            Consumer<Throwable> fatal) {
        wal = prepared.wal().wal();
        storage = new JraftLogStorage(
                prepared.wal(),
                prepared.identity().bootstrapIndex(),
                prepared.self(),
                compaction,
                newestSnapshotIndex,
                new ConfigurationHistory(prepared.initialMembership()),
                new FsyncLatencyRecorder(),
                new DiskOperationTracker(Duration.ZERO),
                () -> {},
                fatal);
    }

    public Wal wal() {
        return wal;
    }

    /** Reads an entry as the engine does to apply or replicate it. Returns {@code null} if the log lacks the index. */
    public WalEntry read(long index) {
        LogEntry entry = storage.getEntry(index);
        return entry == null ? null : LogEntryConverter.toWal(entry);
    }

    /** Returns whether all entries were stored, in which case the engine would acknowledge them to the leader. */
    public boolean append(List<WalEntry> entries) {
        return storage.appendEntries(
                        entries.stream().map(LogEntryConverter::toEngine).toList())
                == entries.size();
    }

    /** Compacts the log, as the engine does after a snapshot. */
    public boolean truncatePrefix(long firstIndexKept) {
        return storage.truncatePrefix(firstIndexKept);
    }

    public boolean truncateSuffix(long lastIndexKept) {
        return storage.truncateSuffix(lastIndexKept);
    }
}
