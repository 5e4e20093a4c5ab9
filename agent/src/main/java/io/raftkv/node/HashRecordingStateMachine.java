package io.raftkv.node;

import io.raftkv.command.CommandResult;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.node.fencing.DivergenceDetector;
import io.raftkv.raft.Membership;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.AppliedChanges;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.ChangeSet;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.HistoryLossCause;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Wraps the replicated state and records its hash at the indexes where replicas are compared. Entry batches are split
 * at those indexes, so that the state passes through them regardless of how the engine groups entries.
 */
record HashRecordingStateMachine(
        ReplicatedStateMachine state, DivergenceDetector divergenceDetector, long intervalEntries)
        implements ReplicatedStateMachine {

    @Override
    public StateHeader header() {
        return state.header();
    }

    @Override
    public ApplyResult apply(List<CommittedEntry> run) {
        int split = findSampleOffset(run);
        if (split < 0) {
            return state.apply(run);
        }
        ApplyResult first = state.apply(run.subList(0, split + 1));
        if (first.header().applied().equals(run.get(split).position())) {
            divergenceDetector.localSample(
                    first.header().applied().index(), first.header().hash().toHex());
        }
        return split + 1 == run.size() ? first : merge(first, apply(run.subList(split + 1, run.size())));
    }

    @Override
    public void skip(LogPosition position) {
        state.skip(position);
    }

    @Override
    public void recordMembership(Membership membership) {
        state.recordMembership(membership);
    }

    @Override
    public PublishedSnapshot publish() throws IOException {
        return state.publish();
    }

    @Override
    public Optional<PublishedSnapshot> newestSnapshot() {
        return state.newestSnapshot();
    }

    @Override
    public SnapshotManifest install(Path directory) throws IOException {
        return state.install(directory);
    }

    private int findSampleOffset(List<CommittedEntry> run) {
        for (int i = 0; i < run.size(); i++) {
            if (run.get(i).position().index() % intervalEntries == 0) {
                return i;
            }
        }
        return -1;
    }

    private static ApplyResult merge(ApplyResult first, ApplyResult second) {
        ChangeSet changeSet = new ChangeSet();
        for (ApplyResult part : List.of(first, second)) {
            part.changes().forEach((key, value) -> {
                if (value == null) {
                    changeSet.remove(key.space(), key.key());
                } else {
                    changeSet.put(key.space(), key.key(), value);
                }
            });
        }
        List<List<CommandResult>> results = new ArrayList<>(first.results());
        results.addAll(second.results());
        AppliedChanges trail = first.appliedChanges()
                .concat(second.appliedChanges(), first.header().revision());
        List<HistoryLossCause> losses = new ArrayList<>(first.historyLosses());
        losses.addAll(second.historyLosses());
        return new ApplyResult(results, changeSet, trail, second.header(), losses);
    }
}
