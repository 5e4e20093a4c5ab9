package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.BootId;
import io.raftkv.node.cluster.MemberDirectory;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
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
 * The leader's regular look: opens the epoch, keeps member records true, and carries out what the records ask for and
 * the configuration does not show yet. Every step is read from the state, so that it does not matter which leader began
 * it. One step per member and look.
 */
public final class MembershipReconciler {
    private static final Logger log = LoggerFactory.getLogger(MembershipReconciler.class);

    private final NodeIdentity self;
    private final MemberDirectory directory;
    private final MembershipWriter changes;
    private final EpochInitializer epoch;
    private final PromoteProcedure promotion;
    private final RemoveProcedure removal;
    private final BooleanSupplier isLeader;
    private final Map<String, PeerHello> queueHello = new ConcurrentHashMap<>();

    public MembershipReconciler(
            NodeIdentity self,
            MemberDirectory directory,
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

    /** Whether this node leads and has applied everything of earlier terms: its records are the newest there are. */
    boolean isLeader() {
        return isLeader.getAsBoolean();
    }

    /** A member introduced itself; its record is brought up to date at the next look, if this node leads. */
    void queueHello(PeerHello hello) {
        queueHello.put(hello.nodeId(), hello);
    }

    public void reconcile() {
        if (!isLeader.getAsBoolean()) {
            queueHello.clear();
            return;
        }
        epoch.openIfNeeded();
        updateOwnRecord();
        queueHello.keySet().forEach(nodeId -> updateFromHello(queueHello.remove(nodeId)));
        ApiException failed = null;
        for (VersionedRecord<MemberRecord> record :
                directory.contents().members().values()) {
            try {
                reconcile(record);
            } catch (ApiException e) {
                // One that died on its way must not keep the others from theirs.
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
            log.info("member added from its record node_id={} address={} as=nonvoter", member.nodeId(), address);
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
                        MemberDirectory.memberKey(self.nodeId()), existing == null ? 0 : existing.revision())),
                MemberDirectory.put(desired));
    }

    private void updateFromHello(PeerHello hello) {
        VersionedRecord<MemberRecord> existing =
                hello == null ? null : directory.contents().members().get(hello.nodeId());
        if (existing == null || existing.value().intent() == MemberIntent.LEAVING) {
            return;
        }
        MemberRecord member = existing.value();
        boolean sameInstance =
                member.instanceId() == null || member.instanceId().equals(hello.instanceId());
        if (!sameInstance || !member.address().equals(hello.address()) || hello.bootId() < member.bootId()) {
            return;
        }
        MemberRecord desired = member.updatedFrom(hello);
        if (!desired.equals(member)) {
            changes.write(
                    List.of(new Condition.RevisionIs(MemberDirectory.memberKey(member.nodeId()), existing.revision())),
                    MemberDirectory.put(desired));
            log.info(
                    "member record updated node_id={} start={} version={}",
                    member.nodeId(),
                    BootId.counter(hello.bootId()),
                    hello.version());
        }
    }
}
