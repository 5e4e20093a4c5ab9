package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

/**
 * Extends a vote request with the index that the voter's log is known to have reached. A voter with a shorter log has
 * lost acknowledged entries, so its vote could elect a leader that also lacks them.
 *
 * <p>The index is sent as an unknown protobuf field, which members on version 1.0.0 ignore.
 */
final class VoterMatchIndexField {
    /** Chosen far above the engine's field numbers. */
    private static final int FIELD_NUMBER = 1_000;

    private VoterMatchIndexField() {}

    static RequestVoteRequest attach(RequestVoteRequest request) {
        Node candidate = NodeManager.getInstance().get(request.getGroupId(), PeerId.parsePeer(request.getServerId()));
        long matchIndex =
                candidate instanceof NodeImpl node && node.getServiceFactory() instanceof RaftkvServiceFactory services
                        ? services.knownMatchIndex(PeerId.parsePeer(request.getPeerId()))
                        : 0;
        return matchIndex == 0 ? request : withMatchIndex(matchIndex, request);
    }

    static RequestVoteRequest withMatchIndex(long matchIndex, RequestVoteRequest request) {
        UnknownFieldSet fields = UnknownFieldSet.newBuilder()
                .addField(FIELD_NUMBER, Field.newBuilder().addVarint(matchIndex).build())
                .build();
        return request.toBuilder().setUnknownFields(fields).build();
    }

    /** Returns the index in the request, or 0 if the candidate sent none. */
    static long read(RequestVoteRequest request) {
        return request.getUnknownFields().getField(FIELD_NUMBER).getVarintList().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }
}
