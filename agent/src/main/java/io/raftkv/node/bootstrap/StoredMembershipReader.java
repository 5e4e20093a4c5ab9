package io.raftkv.node.bootstrap;

import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.List;
import java.util.Optional;

/** Determines the active Raft configuration from a node's local data. */
final class StoredMembershipReader {
    static final String VOTER = "Voter";

    private StoredMembershipReader() {}

    /** Returns the configuration, which is empty for a node that has joined but received no data yet. */
    static GroupConfiguration of(
            StoredIdentity identity, Optional<WalSummary> log, Optional<SnapshotManifest> snapshot) {
        long snapshotIndex = snapshot.map(SnapshotManifest::index).orElse(0L);
        Optional<LoggedConfiguration> logged = log.filter(facts -> facts.lastIndex() >= snapshotIndex)
                .flatMap(WalSummary::configuration)
                .filter(inspection -> inspection.index() > identity.bootstrapIndex());
        if (logged.isPresent()) {
            return logged.get().members();
        }
        if (snapshot.isPresent() && snapshotIndex > identity.bootstrapIndex()) {
            return GroupConfiguration.stable(membership(snapshot.get()));
        }
        // Nothing was logged since the epoch was opened, and an epoch starts with only its bootstrap node.
        List<PeerAddress> voters = identity.isFounder() ? List.of(PeerAddress.parse(identity.address())) : List.of();
        return GroupConfiguration.stable(new Membership(voters, List.of()));
    }

    /** Returns whether the node is its group's only voter, according to its local data. */
    static boolean isSoleVoter(StoredIdentity identity, Optional<WalSummary> log, Optional<SnapshotManifest> snapshot) {
        GroupConfiguration members = of(identity, log, snapshot);
        List<PeerAddress> self = List.of(PeerAddress.parse(identity.address()));
        return members.voters().equals(self)
                && (members.oldVoters().isEmpty() || members.oldVoters().equals(self));
    }

    static boolean isSoleMember(
            StoredIdentity identity, Optional<WalSummary> log, Optional<SnapshotManifest> snapshot) {
        return isSoleVoter(identity, log, snapshot)
                && of(identity, log, snapshot).nonvoters().isEmpty();
    }

    private static Membership membership(SnapshotManifest snapshot) {
        return new Membership(addresses(snapshot, true), addresses(snapshot, false));
    }

    private static List<PeerAddress> addresses(SnapshotManifest snapshot, boolean voters) {
        return snapshot.members().stream()
                .filter(member -> member.suffrage().equals(VOTER) == voters)
                .map(member -> PeerAddress.parse(member.address()))
                .toList();
    }
}
