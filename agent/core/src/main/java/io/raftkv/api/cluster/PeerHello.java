package io.raftkv.api.cluster;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.node.HasNodeDescription;
import io.raftkv.api.node.NodeDescription;
import java.util.List;

/**
 * The request and response body of {@code POST /cluster/hello}. Agents exchange their identity and epoch at startup and
 * every five seconds.
 *
 * @param removed whether the sender was removed from the cluster
 * @param leaderAddress the Raft address of the sender's leader, which may be the sender; {@code null} if unknown
 * @param drained whether the sender should not lead, because it is drained or suspended. Version 1.6 reads only this
 * @param you in a response, the responder's record of the requesting node
 * @param hashIndex the applied index that {@code stateHash} belongs to; {@code null} before the first hash
 * @param knowsYou in a response, whether the responder considers the requesting node a member; {@code null} until the
 *     responder knows its members
 * @param storage the sender's storage status; {@code null} while it is {@link #STARTING}
 * @param uptimeMillis how long the sender has participated since it started; {@code null} while it is {@link #STARTING}
 * @param confirm in a request, whether the sender is fenced or suspended and needs evidence that confirms or refutes
 *     that; in a response, whether {@code you} was read after a successful ReadIndex round
 * @param members in a response to such a request, the responder's members
 * @param unreachable the members that have not responded to the sender's recent hellos; {@code null} while it is {@link #STARTING}
 * @param suspended whether the sender rejects all writes because of a higher epoch; {@code null} from version 1.6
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
        Long uptimeMillis,
        Boolean confirm,
        LoggedMembers members,
        List<String> unreachable,
        Boolean suspended)
        implements HasNodeDescription {
    /** The state of a node that is not yet participating. Peers respond to its hello but do not record it. */
    public static final String STARTING = "Starting";

    /** Creates the hello of a node that is not yet participating. */
    public static PeerHello probe(NodeDescription node, String clusterId, long epoch, long appliedIndex) {
        return new PeerHello(
                node,
                clusterId,
                epoch,
                STARTING,
                appliedIndex,
                null,
                null,
                null,
                false,
                false,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                false);
    }

    /** Returns a copy that sets {@code confirm}. */
    public PeerHello requestingConfirmation() {
        return new PeerHello(
                node,
                clusterId,
                epoch,
                state,
                appliedIndex,
                stateHash,
                hashIndex,
                knowsYou,
                removed,
                drained,
                you,
                leaderAddress,
                storage,
                uptimeMillis,
                true,
                members,
                unreachable,
                suspended);
    }
}
