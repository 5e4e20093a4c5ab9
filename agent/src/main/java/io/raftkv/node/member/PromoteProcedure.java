package io.raftkv.node.member;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.command.Condition;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes a nonvoter once it lags by at most {@link #MAX_LAG_ENTRIES} entries. A voter with an empty log would count
 * toward quorum without contributing to it. Requests run on the leader, one at a time.
 */
public final class PromoteProcedure {
    static final long MAX_LAG_ENTRIES = 100;

    private static final Logger LOG = LoggerFactory.getLogger(PromoteProcedure.class);

    private final MemberRecordCache directory;
    private final MembershipWriter changes;

    public PromoteProcedure(MemberRecordCache directory, MembershipWriter changes) {
        this.directory = directory;
        this.changes = changes;
    }

    PromoteResponse promote(PromoteRequest request) {
        if (request.nodeId() == null || request.nodeId().isBlank()) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "node_id is missing");
        }
        changes.requireLeadership();
        VersionedRecord<MemberRecord> stored = directory
                .contents()
                .find(request.nodeId())
                .orElseThrow(() -> new ApiException(
                        ErrorCode.NODE_NOT_FOUND, request.nodeId() + " is not a member: join it first"));
        MemberRecord member = stored.value();
        PeerAddress address = PeerAddress.parse(member.address());
        if (member.intent() == MemberIntent.LEAVING) {
            throw new ApiException(ErrorCode.CONFLICT, member.nodeId() + " is being removed");
        }
        if (isVoter(address)) {
            return new PromoteResponse(member.nodeId(), ClusterView.VOTER, "up");
        }
        long lag = lag(address);
        if (lag > MAX_LAG_ENTRIES && member.intent() != MemberIntent.PROMOTING) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    member.nodeId()
                            + (lag == Long.MAX_VALUE ? " has not responded yet" : " is " + lag + " entries behind")
                            + "; at most " + MAX_LAG_ENTRIES + " are allowed: wait until it has caught up");
        }
        completePromotion(stored);
        return new PromoteResponse(member.nodeId(), ClusterView.VOTER, "up");
    }

    boolean hasCaughtUp(PeerAddress address) {
        return lag(address) <= MAX_LAG_ENTRIES;
    }

    /** Makes the member a voter, resuming any interrupted attempt. */
    void completePromotion(VersionedRecord<MemberRecord> stored) {
        MemberRecord member = stored.value();
        PeerAddress address = PeerAddress.parse(member.address());
        if (member.intent() != MemberIntent.PROMOTING && !isVoter(address)) {
            writeIntent(stored, MemberIntent.PROMOTING);
        }
        if (!isVoter(address)) {
            LOG.info("promoting member node_id={} address={}", member.nodeId(), address);
            changes.await("promoting " + member.nodeId(), changes.engine().addVoter(address));
        }
        VersionedRecord<MemberRecord> current = directory.contents().members().get(member.nodeId());
        if (current != null && current.value().intent() == MemberIntent.PROMOTING) {
            writeIntent(current, MemberIntent.VOTER);
        }
    }

    private void writeIntent(VersionedRecord<MemberRecord> record, MemberIntent intent) {
        MemberRecord member = record.value();
        changes.write(
                List.of(new Condition.RevisionIs(MemberRecordCache.memberKey(member.nodeId()), record.revision())),
                MemberRecordCache.put(member.withIntent(intent)));
    }

    private boolean isVoter(PeerAddress address) {
        return changes.engine().status().membership().voters().contains(address);
    }

    private long lag(PeerAddress address) {
        EngineStatus status = changes.engine().status();
        return lag(changes.engine().progress().get(address), status.lastLogIndex());
    }

    /**
     * Returns the number of entries that a member is missing. A member with no data never counts as caught up, however
     * short the log is. As a voter it would not know its group and would not respond in elections, which would block
     * every election that needs its vote.
     *
     * @param progress the member's progress, or {@code null} if unknown
     */
    static long lag(PeerProgress progress, long lastLogIndex) {
        if (progress == null || progress.lastContactMillis() < 0 || progress.fsyncedIndex() == 0) {
            return Long.MAX_VALUE;
        }
        return Math.max(0, lastLogIndex - progress.fsyncedIndex());
    }
}
