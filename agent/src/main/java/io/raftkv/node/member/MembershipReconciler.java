package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the Raft configuration with the member records. This periodic leader task also opens the epoch and keeps
 * the records up to date. Every step is derived from the replicated state, so any leader can resume a change. Each pass
 * takes at most one step per member.
 */
public final class MembershipReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipReconciler.class);

    private final NodeIdentity self;
    private final MemberRecordCache directory;
    private final MembershipWriter changes;
    private final EpochInitializer epoch;
    private final PromoteProcedure promotion;
    private final RemoveProcedure removal;
    private final BooleanSupplier isLeader;
    private final Map<String, QueuedHello> queuedHellos = new ConcurrentHashMap<>();

    public MembershipReconciler(
            NodeIdentity self,
            MemberRecordCache directory,
            MembershipWriter changes,
            EpochInitializer epoch,
            PromoteProcedure promotion,
            RemoveProcedure removal,
            BooleanSupplier isLeader) {
        this.self = self;
        this.directory = directory;
        this.changes = changes;
        this.epoch = epoch;
        this.promotion = promotion;
        this.removal = removal;
        this.isLeader = isLeader;
    }

    /**
     * Returns whether this node is the leader and has applied all entries from earlier terms, so that its records are
     * current.
     */
    boolean isLeader() {
        return isLeader.getAsBoolean();
    }

    /** Queues a member's hello. If this node is the leader, the next pass updates the member's record. */
    void queueHello(PeerHello hello) {
        queuedHellos.put(hello.nodeId(), QueuedHello.of(hello, directory.contents()));
    }

    public void reconcile() {
        if (!isLeader.getAsBoolean()) {
            queuedHellos.clear();
            return;
        }
        epoch.openIfNeeded();
        updateOwnRecord();
        queuedHellos.keySet().forEach(nodeId -> updateFromHello(queuedHellos.remove(nodeId)));
        reconcileMembers();
    }

    void reconcileMembers() {
        ApiException failed = null;
        for (VersionedRecord<MemberRecord> record :
                directory.contents().members().values()) {
            try {
                reconcile(record);
            } catch (ApiException e) {
                // A member that failed during its change must not block the others.
                failed = e;
            }
        }
        if (failed != null) {
            throw failed;
        }
    }

    private void reconcile(VersionedRecord<MemberRecord> record) {
        MemberRecord member = record.value();
        PeerAddress address = PeerAddress.parse(member.address());
        EngineStatus status = changes.engine().status();
        boolean isVoter = status.membership().voters().contains(address);
        boolean present = ClusterView.contains(status, address);
        switch (member.intent()) {
            case NONVOTER -> addIfAbsent(member, address, present);
            case VOTER -> {
                addIfAbsent(member, address, present);
                if (present && !isVoter && promotion.hasCaughtUp(address)) {
                    promotion.completePromotion(record);
                }
            }
            case PROMOTING -> promotion.completePromotion(record);
            case LEAVING -> removal.resume(member);
        }
    }

    private void addIfAbsent(MemberRecord member, PeerAddress address, boolean present) {
        if (!present) {
            LOG.info("member added from its record node_id={} address={} as=nonvoter", member.nodeId(), address);
            changes.await("adding " + member.nodeId(), changes.engine().addNonvoter(address));
        }
    }

    private void updateOwnRecord() {
        MemberRecords memberRecords = directory.contents();
        VersionedRecord<MemberRecord> existing = memberRecords.members().get(self.nodeId());
        MemberRecord desired = new MemberRecord(
                self.description(),
                existing == null ? MemberIntent.VOTER : existing.value().intent());
        if (existing != null && existing.value().equals(desired)) {
            return;
        }
        changes.write(
                List.of(new Condition.RevisionIs(
                        MemberRecordCache.memberKey(self.nodeId()), existing == null ? 0 : existing.revision())),
                MemberRecordCache.put(desired));
    }

    private void updateFromHello(QueuedHello queued) {
        PeerHello hello = queued.hello();
        VersionedRecord<MemberRecord> existing = directory.contents().members().get(hello.nodeId());
        if (existing == null || existing.value().intent() == MemberIntent.LEAVING) {
            return;
        }
        MemberRecord member = existing.value();
        if (!queued.isFrom(existing) || !member.address().equals(hello.address()) || hello.bootId() < member.bootId()) {
            return;
        }
        MemberRecord desired = member.updatedFrom(hello);
        if (!desired.equals(member)) {
            changes.write(
                    List.of(new Condition.RevisionIs(
                            MemberRecordCache.memberKey(member.nodeId()), existing.revision())),
                    MemberRecordCache.put(desired));
            LOG.info(
                    "member record updated node_id={} start={} version={}",
                    member.nodeId(),
                    BootIdCodec.counter(hello.bootId()),
                    hello.version());
        }
    }
}
