package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.node.HasNodeDescription;
import io.raftkv.api.node.NodeDescription;

/**
 * {@code POST /cluster/hello}, exchanged between agents at the start and every five seconds: who the sender is, and in
 * which epoch. The answer is the other side's hello.
 *
 * @param removed whether the sender was removed from the cluster
 * @param leaderAddress Raft address of the leader that the sender follows or is; {@code null} while it knows none
 * @param drained whether the sender was taken out of service: it should not lead
 * @param you in an answer: what the receiver's state says about the asking node
 * @param hashIndex the applied index that {@code stateHash} belongs to, {@code null} before the first
 * @param knowsYou in an answer: whether the receiver counts the asking node as a member; {@code null} while it does not
 *     yet know its members
 * @param storage whether the sender can keep what it is sent; {@code null} from versions 1.0.0 and 1.1.0
 * @param uptimeMillis for how long the sender has taken part since its start; {@code null} from those versions too
 */
public record PeerHello(
        @JsonUnwrapped NodeDescription node,
        String clusterId,
        long epoch,
        String state,
        long appliedIndex,
        String stateHash,
        Long hashIndex,
        Boolean knowsYou,
        Boolean removed,
        Boolean drained,
        RecordedPeerState you,
        String leaderAddress,
        PeerStorageStatus storage,
        Long uptimeMillis)
        implements HasNodeDescription {
    /** The state of a node that takes no part yet. Others answer it, and do not record it. */
    public static final String STARTING = "Starting";

    /** A question of a node that takes no part yet. */
    public static PeerHello probe(NodeDescription node, String clusterId, long epoch, long appliedIndex) {
        return new PeerHello(
                node, clusterId, epoch, STARTING, appliedIndex, null, null, null, false, false, null, null, null, null);
    }
}
