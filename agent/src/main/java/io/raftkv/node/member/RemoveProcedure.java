package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.PeerAddress;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a member. Checks quorum, writes a tombstone and the intent atomically, changes the configuration, and deletes
 * the member record. A leader that is being removed first transfers leadership, and its successor removes it. Requests
 * run on the leader, one at a time.
 */
public final class RemoveProcedure {
    private static final Logger LOG = LoggerFactory.getLogger(RemoveProcedure.class);

    private final NodeIdentity self;
    private final MemberRecordCache directory;
    private final MembershipWriter changes;
    private final LeadershipTransferProcedure transfer;

    public RemoveProcedure(
            NodeIdentity self,
            MemberRecordCache directory,
            MembershipWriter changes,
            LeadershipTransferProcedure transfer) {
        this.self = self;
        this.directory = directory;
        this.changes = changes;
        this.transfer = transfer;
    }

    public RemoveResponse remove(RemoveRequest request) {
        if (request.nodeId() == null || request.nodeId().isBlank()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "node_id is missing");
        }
        changes.requireLeadership();
        MemberRecords memberRecords = directory.contents();
        Optional<VersionedRecord<MemberRecord>> stored = memberRecords.find(request.nodeId());
        if (stored.isEmpty()) {
            return handleNonMember(request, memberRecords);
        }
        MemberRecord member = stored.get().value();
        PeerAddress address = PeerAddress.parse(member.address());
        if (member.intent() != MemberIntent.LEAVING || isVoter(address)) {
            checkQuorum(member.nodeId(), request.acceptDataLoss());
        }
        if (address.equals(self.address())) {
            transferLeadership(member.nodeId());
        }
        if (member.intent() != MemberIntent.LEAVING) {
            writeTombstone(stored.get());
        }
        completeRemoval(member.nodeId());
        return response(member.nodeId());
    }

    /**
     * Resumes a removal that an earlier leader started, unless it would lose quorum. Fewer voters may be responsive
     * than that leader counted, and that leader itself may be down.
     */
    void resume(MemberRecord member) {
        boolean safe = !isVoter(PeerAddress.parse(member.address()))
                || QuorumGuard.checkRemoval(member.nodeId(), transfer.probeVoters())
                        .isEmpty();
        if (!safe) {
            throw new ApiException(
                    ErrorCode.QUORUM_AT_RISK,
                    member.nodeId()
                            + " will be removed as soon as enough of the other voters are reachable, or when you"
                            + " request its removal again");
        }
        completeRemoval(member.nodeId());
    }

    /** Executes a recorded intent to leave, resuming any interrupted attempt. */
    private void completeRemoval(String nodeId) {
        VersionedRecord<MemberRecord> record = directory.contents().members().get(nodeId);
        if (record == null) {
            return;
        }
        PeerAddress address = PeerAddress.parse(record.value().address());
        if (address.equals(self.address())
                && ClusterView.contains(changes.engine().status(), address)) {
            transferLeadership(nodeId);
        }
        // Remove it even if it is not in the configuration, because its addition may be in progress.
        LOG.info("removing member from the configuration node_id={} address={}", nodeId, address);
        changes.await("removing " + nodeId, changes.engine().remove(address));
        changes.write(
                List.of(new Condition.RevisionIs(MemberRecordCache.memberKey(nodeId), record.revision())),
                MemberRecordCache.delete(nodeId));
        LOG.info("member removed node_id={} address={}", nodeId, address);
    }

    private boolean isVoter(PeerAddress address) {
        return changes.engine().status().membership().voters().contains(address);
    }

    private void checkQuorum(String nodeId, String acceptDataLoss) {
        if (acceptDataLoss != null && !acceptDataLoss.equals(self.clusterId().toString())) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "accept_data_loss names cluster " + acceptDataLoss + ", but this is " + self.clusterId());
        }
        List<VoterLiveness> voters = transfer.probeVoters(
                responded -> QuorumGuard.checkRemoval(nodeId, responded).isEmpty());
        boolean last = voters.size() == 1;
        QuorumGuard.checkRemoval(nodeId, voters)
                .filter(reason -> last || acceptDataLoss == null)
                .ifPresent(reason -> {
                    throw new ApiException(ErrorCode.QUORUM_AT_RISK, reason);
                });
    }

    private void transferLeadership(String nodeId) {
        LOG.info("removing the leader, transferring leadership first node_id={}", nodeId);
        transfer.transferBeforeRemoval();
        changes.requireLeadership();
        throw new ApiException(
                ErrorCode.CONFLICT, nodeId + " is the leader and could not transfer leadership: nothing was removed");
    }

    private void writeTombstone(VersionedRecord<MemberRecord> stored) {
        MemberRecord member = stored.value();
        MemberTombstone tombstone = new MemberTombstone(
                member.nodeId(), member.address(), member.http(), member.instanceId(), System.currentTimeMillis());
        changes.write(
                List.of(new Condition.RevisionIs(MemberRecordCache.memberKey(member.nodeId()), stored.revision())),
                MemberRecordCache.put(member.withIntent(MemberIntent.LEAVING)),
                MemberRecordCache.put(tombstone));
    }

    private RemoveResponse handleNonMember(RemoveRequest request, MemberRecords memberRecords) {
        if (memberRecords.tombstones().containsKey(request.nodeId())) {
            return response(request.nodeId());
        }
        throw new ApiException(
                ErrorCode.NODE_NOT_FOUND,
                request.nodeId() + " is not a member; members are "
                        + String.join(", ", memberRecords.members().keySet()));
    }

    private RemoveResponse response(String nodeId) {
        Quorum remaining =
                new Quorum(changes.engine().status().membership().voters().size());
        return new RemoveResponse(
                nodeId,
                remaining.voters(),
                transfer.probeFailureTolerance(),
                remaining.evenCountWarning().orElse(null));
    }
}
