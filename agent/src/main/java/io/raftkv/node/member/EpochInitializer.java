package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Command;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.command.StateHeader;
import io.raftkv.datadir.RevisionFloor;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.OperationLeaseCache;
import io.raftkv.node.cluster.PlacementStore;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.token.ReplicatedTokenStore;
import io.raftkv.raft.RaftEngine;
import io.raftkv.statemachine.KeySpaceReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an epoch's first entry on the bootstrap node. The entry opens the epoch, deletes the members, tombstones and
 * lease inherited from the bootstrap snapshot, and records the bootstrap node. Using a single entry ensures that no
 * leader sees member records from an old epoch.
 */
public final class EpochInitializer {

    private static final Logger LOG = LoggerFactory.getLogger(EpochInitializer.class);

    private final NodeIdentity self;
    private final RaftEngine engine;
    private final KeySpaceReader state;
    private final MemberRecordCache directory;
    private final OperationLeaseCache lease;
    private final Supplier<List<Mutation>> recordChanges;
    private final Consumer<EpochOrigin> originListener;
    private final RevisionFloor floor;
    private final Duration timeout;
    private boolean originReported;

    /** @param recordChanges see {@link ReplicatedTokenStore#forNewEpoch} and {@link PlacementStore#forNewEpoch} */
    public EpochInitializer(
            NodeIdentity self,
            RaftEngine engine,
            KeySpaceReader state,
            MemberRecordCache directory,
            OperationLeaseCache lease,
            Supplier<List<Mutation>> recordChanges,
            Consumer<EpochOrigin> originListener,
            RevisionFloor floor,
            Duration timeout) {
        this.self = self;
        this.engine = engine;
        this.state = state;
        this.directory = directory;
        this.lease = lease;
        this.recordChanges = recordChanges;
        this.originListener = originListener;
        this.floor = floor;
        this.timeout = timeout;
    }

    /** Returns whether the state belongs to this epoch. Clients may not write until it does. */
    public boolean isOpen() {
        return state.header().epoch() >= self.epoch();
    }

    void openIfNeeded() {
        if (isOpen()) {
            return;
        }
        reportOrigin();
        try {
            engine.propose(new CommandGroup(System.currentTimeMillis(), commands()))
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new ApiException(ErrorCode.NOT_READY, "the epoch is not open yet: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(ErrorCode.NOT_READY, "this node is stopping");
        }
        LOG.info("epoch opened cluster={} epoch={} founder={}", self.clusterId(), self.epoch(), self.nodeId());
    }

    /** Reports a restore or a quorum recovery. A new cluster and a sole member that has moved are neither. */
    private void reportOrigin() {
        Map<String, VersionedRecord<MemberRecord>> members =
                directory.contents().members();
        boolean restored = members.values().stream()
                .noneMatch(member -> self.instanceId().equals(member.value().instanceId()));
        if (!originReported && members.size() > (restored ? 0 : 1)) {
            originReported = true;
            originListener.accept(new EpochOrigin(
                    self.epoch(), restored, state.header().stampMillis(), List.copyOf(members.keySet())));
        }
    }

    /** Returns the commands in the epoch's first entry. */
    public List<Command> commands() {
        List<Mutation> mutations = new ArrayList<>(recordChanges.get());
        directory.contents().members().keySet().forEach(id -> mutations.add(MemberRecordCache.delete(id)));
        directory.contents().tombstones().keySet().forEach(id -> mutations.add(MemberRecordCache.deleteTombstone(id)));
        mutations.add(MemberRecordCache.put(new MemberRecord(self.description(), MemberIntent.VOTER)));
        if (self.epoch() > 1) {
            mutations.add(OperationLeaseCache.put(lease.current().value().inNextEpoch()));
        }
        List<Command> commands = new ArrayList<>(steps(state.header(), self.epoch(), floor));
        commands.add(new Command.Write(KeyNamespace.SYSTEM, List.of(), mutations));
        return commands;
    }

    /**
     * Opens the epoch, preceded by as many unused epochs as the revision needs to exceed the floor. A higher epoch would also
     * raise the revision, but fencing relies on epochs that follow the clock.
     */
    static List<Command.OpenEpoch> steps(StateHeader before, long epoch, RevisionFloor floor) {
        List<Command.OpenEpoch> steps = new ArrayList<>();
        long revision;
        do {
            steps.add(0, new Command.OpenEpoch(epoch - steps.size()));
            revision = before.revision();
            for (Command.OpenEpoch step : steps) {
                revision = step.revisionAfter(revision);
            }
        } while (revision <= floor.revision()
                && steps.size() < Math.min(epoch - before.epoch(), RevisionFloor.STEPS_MAX));
        return steps;
    }
}
