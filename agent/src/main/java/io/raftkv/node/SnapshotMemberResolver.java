package io.raftkv.node;

import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.node.member.ClusterView;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds a snapshot's member list by joining the configuration at its index with its member records. */
final class SnapshotMemberResolver {
    private SnapshotMemberResolver() {}

    static SnapshotOrigin origin(NodeIdentity self) {
        return new SnapshotOrigin(
                self.clusterId(),
                self.epoch(),
                self.nodeId() + " raftkv-agent/" + self.version(),
                SnapshotMemberResolver::of);
    }

    static List<SnapshotMember> of(KeySpaceReader state) {
        Optional<Membership> membership = PersistentStateMachine.membership(state);
        if (membership.isEmpty()) {
            return List.of();
        }
        MemberRecordCache directory = new MemberRecordCache();
        directory.load(state);
        return Stream.concat(
                        membership.get().voters().stream().map(peer -> member(peer, ClusterView.VOTER, directory)),
                        membership.get().nonvoters().stream()
                                .map(peer -> member(peer, ClusterView.NONVOTER, directory)))
                .toList();
    }

    private static SnapshotMember member(PeerAddress peer, String suffrage, MemberRecordCache directory) {
        Optional<MemberRecord> record =
                directory.contents().byAddress(peer.toString()).map(VersionedRecord::value);
        return new SnapshotMember(
                record.map(MemberRecord::nodeId).orElse(peer.host()),
                peer.toString(),
                record.map(MemberRecord::http).orElse(null),
                suffrage);
    }
}
