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
    private static final int FIELD = 1_000;

    private VoterMatchIndexField() {}

    static RequestVoteRequest tell(RequestVoteRequest request) {
        Node candidate = NodeManager.getInstance().get(request.getGroupId(), PeerId.parsePeer(request.getServerId()));
        long reached =
                candidate instanceof NodeImpl node && node.getServiceFactory() instanceof RaftkvServiceFactory services
                        ? services.reachedBy(PeerId.parsePeer(request.getPeerId()))
                        : 0;
        return reached == 0 ? request : with(reached, request);
    }

    static RequestVoteRequest with(long reached, RequestVoteRequest request) {
        UnknownFieldSet told = UnknownFieldSet.newBuilder()
                .addField(FIELD, Field.newBuilder().addVarint(reached).build())
                .build();
        return request.toBuilder().setUnknownFields(told).build();
    }

    /** 0 where the candidate does not know. */
    static long toldIn(RequestVoteRequest request) {
        return request.getUnknownFields().getField(FIELD).getVarintList().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
    }
}
