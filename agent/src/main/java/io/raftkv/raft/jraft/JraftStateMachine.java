package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.LogPosition;
import io.raftkv.raft.EngineListener;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.ProposalResult;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.CommittedEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the replicated state to JRaft's state machine interface. The engine calls it with committed entries, always on
 * the apply thread.
 */
final class JraftStateMachine extends StateMachineAdapter {
    /**
     * Maximum entries per key space commit: large enough to amortize the commit, and small enough to keep latency low.
     */
    static final int BATCH_ENTRIES_MAX = 256;
    /** Maximum bytes per key space commit. A batch holds several copies of each entry, so a small heap lowers it. */
    static final long BATCH_BYTES_MAX = Math.min(8L << 20, Runtime.getRuntime().maxMemory() / 64);

    /**
     * Up to this many results are completed on the apply thread, which is faster than waking another thread. More would
     * delay the next batch.
     */
    private static final int INLINE_COMPLETIONS_MAX = 8;

    private static final Logger LOG = LoggerFactory.getLogger(JraftStateMachine.class);

    private final ReplicatedStateMachine state;
    private final ConfigurationHistory history;
    private final SnapshotSaver saver;
    private final Executor completions;
    private final FsyncLatencyRecorder fsyncTimes;
    private final DiskOperationTracker diskOperationTracker;
    private final LongConsumer onCommitted;
    private final EngineListener listener;
    private final Consumer<Throwable> fatal;

    private long recordedConfigurationIndex = -1;
    private long leaderTerm = -1;
    private volatile boolean startsFromSnapshot;

    JraftStateMachine(
            ReplicatedStateMachine state,
            ConfigurationHistory history,
            SnapshotSaver saver,
            Executor completions,
            FsyncLatencyRecorder fsyncTimes,
            DiskOperationTracker diskOperationTracker,
            LongConsumer onCommitted,
            EngineListener listener,
            Consumer<Throwable> fatal) {
        this.state = state;
        this.history = history;
        this.saver = saver;
        this.completions = completions;
        this.fsyncTimes = fsyncTimes;
        this.diskOperationTracker = diskOperationTracker;
        this.onCommitted = onCommitted;
        this.listener = listener;
        this.fatal = fatal;
    }

    @Override
    public void onApply(Iterator entries) {
        try {
            while (entries.hasNext()) {
                applyBatch(entries);
            }
        } catch (Throwable e) {
            fatal.accept(e);
            // No entry in this batch may count as applied, and no later entry may be applied.
            entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "apply failed"));
        }
    }

    private void applyBatch(Iterator entries) {
        long applyStartNanos = System.nanoTime();
        recordMembershipBefore(entries.getIndex());
        List<CommittedEntry> batch = new ArrayList<>();
        List<Proposal> proposals = new ArrayList<>();
        long bytes = 0;
        while (entries.hasNext() && batch.size() < BATCH_ENTRIES_MAX && bytes < BATCH_BYTES_MAX) {
            Closure done = entries.done();
            Proposal proposal = done instanceof Proposal own ? own : null;
            CommandGroup group = proposal != null
                    ? proposal.group()
                    : CommandCodec.decode(LogEntryConverter.array(entries.getData()));
            bytes += entries.getData().remaining() + group.loadedBytesMax();
            batch.add(new CommittedEntry(new LogPosition(entries.getTerm(), entries.getIndex()), group));
            proposals.add(proposal);
            entries.next();
        }
        onCommitted.accept(batch.get(batch.size() - 1).position().index());
        ApplyResult applied;
        try (var tracked = diskOperationTracker.begin("a database write")) {
            applied = state.apply(batch);
        }
        listener.applied(applied);
        long waiting = proposals.stream()
                .filter(Objects::nonNull)
                .mapToLong(proposal -> proposal.group().commands().size())
                .sum();
        if (waiting > INLINE_COMPLETIONS_MAX) {
            completions.execute(() -> complete(batch, proposals, applied, applyStartNanos));
        } else if (waiting > 0) { // only the proposing node has waiters
            complete(batch, proposals, applied, applyStartNanos);
        }
    }

    private void complete(
            List<CommittedEntry> batch, List<Proposal> proposals, ApplyResult applied, long applyStartNanos) {
        for (int i = 0; i < proposals.size(); i++) {
            if (proposals.get(i) != null) {
                proposals
                        .get(i)
                        .succeed(new ProposalResult(
                                batch.get(i).position(),
                                applied.results().get(i),
                                applyStartNanos,
                                fsyncTimes.get(batch.get(i).position().index())));
            }
        }
    }

    /** Records the latest configuration below {@code index}, where all entries are committed. */
    private void recordMembershipBefore(long index) {
        long activeIndex = history.activeIndexAt(index - 1);
        if (activeIndex > recordedConfigurationIndex) {
            state.recordMembership(history.membershipAt(index - 1));
            recordedConfigurationIndex = activeIndex;
        }
    }

    /**
     * Records the engine's current index, which is the lower bound for the checkpoint's index. The checkpoint is
     * created on another thread, so that it does not block writes.
     */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        try {
            SnapshotMeta meta = (SnapshotMeta) writer.getCurrentMeta();
            state.skip(new LogPosition(meta.getLastIncludedTerm(), meta.getLastIncludedIndex()));
            state.recordMembership(SnapshotLayout.configuration(meta).membership());
        } catch (Throwable e) {
            fatal.accept(e);
            done.run(new Status(RaftError.ESTATEMACHINE, "state failed"));
            return;
        }
        saver.save(writer, done);
    }

    /** Announces that the first snapshot to load is this node's own. Call before the engine starts. */
    void expectStartupSnapshot() {
        startsFromSnapshot = true;
    }

    /**
     * Installs a snapshot. At startup, the state is already loaded. Later snapshots come from a leader that has
     * compacted entries this node needs.
     */
    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            SnapshotMeta meta = reader.load();
            long before = state.header().applied().index();
            SnapshotManifest manifest = state.install(Path.of(reader.getPath()));
            GroupConfiguration configuration = SnapshotLayout.configuration(meta);
            history.add(meta.getLastIncludedIndex(), configuration);
            history.truncatePrefix(meta.getLastIncludedIndex());
            if (meta.getLastIncludedIndex() == state.header().applied().index()) {
                // A checkpoint that is ahead of the engine's index carries a membership at least as new as this one.
                state.recordMembership(configuration.membership());
            }
            recordedConfigurationIndex = meta.getLastIncludedIndex();
            if (manifest.index() > before) {
                LOG.info(
                        "snapshot installed from leader index={} term={} keys={}",
                        manifest.index(),
                        manifest.term(),
                        manifest.keyCount());
                listener.stateReplaced(manifest);
            }
            // The engine closes only the startup snapshot's reader, and never deletes a snapshot with an open reader.
            if (!startsFromSnapshot) {
                reader.close();
            }
            startsFromSnapshot = false;
            return true;
        } catch (Throwable e) {
            fatal.accept(e);
            return false;
        }
    }

    /** Called after the first entry of the new term was committed, and every entry before it was applied. */
    @Override
    public void onLeaderStart(long term) {
        leaderTerm = term;
        LOG.info("leader elected: this node is the leader term={}", term);
        listener.leadershipGained(term);
    }

    @Override
    public void onLeaderStop(Status status) {
        if (leaderTerm < 0) {
            return;
        }
        LOG.info("leadership lost term={} reason={}", leaderTerm, status.getErrorMsg());
        long lost = leaderTerm;
        leaderTerm = -1;
        listener.leadershipLost(lost);
    }

    @Override
    public void onStartFollowing(LeaderChangeContext context) {
        listener.leaderFound();
        LOG.info("leader found: following leader={} term={}", context.getLeaderId(), context.getTerm());
    }

    @Override
    public void onStopFollowing(LeaderChangeContext context) {
        LOG.info(
                "leader lost: was following leader={} term={} reason={}",
                context.getLeaderId(),
                context.getTerm(),
                context.getStatus().getErrorMsg());
    }

    @Override
    public void onError(RaftException e) {
        fatal.accept(e);
    }
}
