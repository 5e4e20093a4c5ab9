package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.LogCompactionPolicy;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.wal.RecoveredWal;
import io.raftkv.wal.Wal;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Adapts the WAL to JRaft's log storage. Each batch gets one append and one fsync, after which the engine may
 * acknowledge it. The engine's log thread appends and truncates while replicators read concurrently. Every failure is
 * fatal, because the engine would otherwise keep responding from memory.
 */
final class JraftLogStorage implements LogStorage {
    private final RecoveredWal recovered;
    private final Wal wal;
    private final long bootstrapIndex;
    private final GroupConfiguration bootstrapConfiguration;
    private final LogCompactionPolicy compaction;
    private final LongSupplier newestSnapshotIndex;
    private final ConfigurationHistory history;
    private final FsyncLatencyRecorder fsyncTimes;
    private final DiskOperationTracker diskOperationTracker;
    private final Runnable awaitReaders;
    private final Consumer<Throwable> fatal;

    /**
     * Creates the adapter.
     *
     * @param bootstrapIndex configurations up to this index are read as containing only {@code self}
     * @param awaitReaders blocks until the replicators' reads in progress have finished
     */
    JraftLogStorage(
            RecoveredWal recovered,
            long bootstrapIndex,
            PeerAddress self,
            LogCompactionPolicy compaction,
            LongSupplier newestSnapshotIndex,
            ConfigurationHistory history,
            FsyncLatencyRecorder fsyncTimes,
            DiskOperationTracker diskOperationTracker,
            Runnable awaitReaders,
            Consumer<Throwable> fatal) {
        this.recovered = recovered;
        this.wal = recovered.wal();
        this.bootstrapIndex = bootstrapIndex;
        this.bootstrapConfiguration = GroupConfiguration.stable(new Membership(List.of(self), List.of()));
        this.compaction = compaction;
        this.newestSnapshotIndex = newestSnapshotIndex;
        this.history = history;
        this.fsyncTimes = fsyncTimes;
        this.diskOperationTracker = diskOperationTracker;
        this.awaitReaders = awaitReaders;
        this.fatal = fatal;
    }

    @Override
    public boolean init(LogStorageOptions options) {
        ConfigurationManager engine = options.getConfigurationManager();
        for (WalEntry entry : recovered.configurations()) {
            LogEntry configuration = toEngine(entry);
            history.add(entry.index(), LogEntryConverter.configuration(configuration));
            engine.add(new ConfigurationEntry(
                    configuration.getId(),
                    new Configuration(configuration.getPeers(), configuration.getLearners()),
                    configuration.getOldPeers() == null
                            ? new Configuration()
                            : new Configuration(configuration.getOldPeers(), configuration.getOldLearners())));
        }
        return true;
    }

    @Override
    public void shutdown() {
        // The engine's owner closes the log after all engine threads have stopped.
    }

    @Override
    public long getFirstLogIndex() {
        return wal.firstIndex();
    }

    @Override
    public long getLastLogIndex() {
        return wal.lastIndex();
    }

    @Override
    public LogEntry getEntry(long index) {
        try {
            WalEntry entry = wal.read(index);
            return entry == null ? null : toEngine(entry);
        } catch (Throwable e) {
            fatal.accept(e);
            return null;
        }
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        return wal.termAt(index);
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    @Override
    public int appendEntries(List<LogEntry> entries) {
        if (entries.isEmpty()) {
            return 0;
        }
        try (var tracked = diskOperationTracker.begin("a WAL write")) {
            List<WalEntry> records = new ArrayList<>(entries.size());
            for (LogEntry entry : entries) {
                records.add(LogEntryConverter.toWal(entry));
                if (entry.getType() == EnumOutter.EntryType.ENTRY_TYPE_CONFIGURATION) {
                    history.add(entry.getId().getIndex(), LogEntryConverter.configuration(entry));
                }
            }
            long startNanos = System.nanoTime();
            wal.append(records);
            fsyncTimes.recordFsync(records.get(0).index(), records.size(), System.nanoTime() - startNanos);
            return entries.size();
        } catch (Throwable e) {
            fatal.accept(e);
            return 0;
        }
    }

    @Override
    public boolean truncatePrefix(long firstIndexKept) {
        if (firstIndexKept > wal.lastIndex() + 1) {
            // A snapshot beyond the end of the log replaced the state. It was published before this call.
            return runOrFail(() -> {
                history.truncatePrefix(firstIndexKept);
                wal.reset(firstIndexKept);
            });
        }
        return deleteBefore(Math.min(firstIndexKept, newestSnapshotIndex.getAsLong() - compaction.marginEntries() + 1));
    }

    /**
     * Deletes the segments before an index that the engine no longer offers to replicators. A replicator may have
     * passed the engine's range check just before, and the engine treats a missing entry as corruption, so its read
     * finishes first.
     */
    boolean deleteBefore(long index) {
        if (!compaction.enabled() || index <= wal.firstIndex()) {
            return true;
        }
        awaitReaders.run();
        return runOrFail(() -> {
            wal.truncatePrefix(Math.min(index, wal.lastIndex() + 1));
            history.truncatePrefix(wal.firstIndex());
        });
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return runOrFail(() -> {
            history.truncateSuffix(lastIndexKept);
            wal.truncateSuffix(lastIndexKept);
        });
    }

    @Override
    public boolean reset(long nextIndex) {
        return runOrFail(() -> {
            history.truncateSuffix(nextIndex - 1);
            wal.reset(nextIndex);
        });
    }

    private LogEntry toEngine(WalEntry entry) {
        if (entry.type() == WalEntryType.CONFIGURATION && entry.index() <= bootstrapIndex) {
            return LogEntryConverter.configurationEntry(entry.term(), entry.index(), bootstrapConfiguration);
        }
        return LogEntryConverter.toEngine(entry);
    }

    private boolean runOrFail(LogChange change) {
        try (var tracked = diskOperationTracker.begin("a WAL truncation")) {
            change.run();
            return true;
        } catch (Throwable e) {
            fatal.accept(e);
            return false;
        }
    }

    private interface LogChange {
        void run() throws IOException;
    }
}
