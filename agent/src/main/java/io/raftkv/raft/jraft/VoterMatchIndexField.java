package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

/**
 * Extends a vote request with the index that the voter's log is known to have reached. A voter with a shorter log has
 * lost acknowledged entries, so its vote could elect a leader that also lacks them.
 */
final class VoterMatchIndexField {

    private VoterMatchIndexField() {}

    static RequestVoteRequest attach(RequestVoteRequest request) {
        RaftkvServiceFactory candidate = RaftkvServiceFactory.find(request.getGroupId(), request.getServerId());
        long matchIndex = candidate == null ? 0 : candidate.knownMatchIndex(PeerId.parsePeer(request.getPeerId()));
        return matchIndex == 0 ? request : withMatchIndex(matchIndex, request);
    }

    static RequestVoteRequest withMatchIndex(long matchIndex, RequestVoteRequest request) {
        return request.toBuilder()
                .setUnknownFields(ExtensionField.VOTER_MATCH_INDEX.of(matchIndex))
                .build();
    }

    /** Returns the index in the request, or 0 if the candidate sent none. */
    static long read(RequestVoteRequest request) {
        return ExtensionField.VOTER_MATCH_INDEX.read(request);
    }
}
