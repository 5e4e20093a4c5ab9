package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

/**
 * What a candidate adds to its request for a vote: how far the voter's own log had once reached. A voter with a shorter
 * log has lost entries that it confirmed, so its vote could elect a leader that lacks them as well.
 *
 * <p>It is a field that the engine's message does not have. Members of version 1.0.0 ignore it.
 */
final class VoterMatchIndexField {
    /** Far above the engine's own fields. */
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

    /** 0 where the candidate does not know. */
    static long read(RequestVoteRequest request) {
        return request.getUnknownFields().getField(FIELD_NUMBER).getVarintList().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }
}
