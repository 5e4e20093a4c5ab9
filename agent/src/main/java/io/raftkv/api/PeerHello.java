package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.NodeDescription.OfNode;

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
        Recorded you,
        String leaderAddress,
        Storage storage,
        Long uptimeMillis)
        implements OfNode {
    /** The state of a node that takes no part yet. Others answer it, and do not record it. */
    public static final String STARTING = "Starting";

    /** A question of a node that takes no part yet. */
    public static PeerHello question(NodeDescription node, String clusterId, long epoch, long appliedIndex) {
        return new PeerHello(
                node, clusterId, epoch, STARTING, appliedIndex, null, null, null, false, false, null, null, null, null);
    }

    /**
     * What the replicated state of one member says about another node. It may be out of date. It is final only if it
     * comes from the leader, or from a member that is at least as far as the asking node.
     *
     * @param instanceId of the data directory that became a member, {@code null} if none was recorded
     * @param bootId highest one seen, {@code null} if none was recorded
     * @param removed whether there is a tombstone for the node id
     * @param reached what the log says about the asking node's own log, {@code null} if nothing. Never out of date,
     *     because a log does not get shorter
     */
    public record Recorded(String instanceId, Long bootId, boolean removed, Reached reached) {}

    /**
     * @param stalled whether a write to the sender's disk does not return
     * @param compacting whether the sender is compacting its data, and so needs new log entries for its snapshots
     * @param filesDeleted whether the sender's files are gone, and its process alone still has them
     */
    public record Storage(
            long freeBytes, long reserveBytes, boolean filesDeleted, boolean stalled, boolean compacting) {
        /** Whether it can keep what clients write. */
        public boolean hasRoom() {
            return !filesDeleted && freeBytes >= reserveBytes;
        }

        /** Whether it has enough room to lead in place of one that has none. */
        public boolean hasPlenty() {
            return hasRoom() && freeBytes / 2 >= reserveBytes;
        }
    }

    /** The log of the data directory {@code instanceId} has held this committed entry, and everything before it. */
    public record Reached(String instanceId, long index) {}
}
