package io.raftkv.node.start;

import io.raftkv.config.AgentConfig;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The members that the data on disk names, and where to ask them, before any state is built. A snapshot has their HTTP
 * addresses. The log after it has only the Raft addresses of later members, so their agents are tried on that host
 * under this node's own HTTP port.
 */
final class MembersOnDisk {
    private MembersOnDisk() {}

    /** Base URLs of the others. */
    static Set<String> urls(AgentConfig config, Inspection found) {
        Optional<SnapshotManifest> snapshot = found.snapshot().map(PublishedSnapshot::manifest);
        // The question carries the cluster token, and a nonvoter may be no more than an address that an operator typed.
        boolean guessNonvoters = config.auth().clusterTokens().isEmpty();
        Set<String> urls = new LinkedHashSet<>();
        Set<String> named = new HashSet<>(Set.of(config.raft().advertiseAddr()));
        for (SnapshotManifest.Member member :
                snapshot.map(SnapshotManifest::members).orElse(List.of())) {
            named.add(member.address());
            if (isSelf(config, member)) {
                continue;
            }
            if (!member.http().isEmpty()) {
                urls.add(member.http());
            } else if (guessNonvoters || member.suffrage().equals(MembersInForce.VOTER)) {
                urls.add(derived(config, member.address()));
            }
        }
        long snapshotIndex = snapshot.map(SnapshotManifest::index).orElse(0L);
        found.log()
                .flatMap(LogFacts::configuration)
                .filter(logged -> logged.index() > snapshotIndex)
                .ifPresent(logged -> Stream.concat(
                                logged.members().voters().stream(),
                                guessNonvoters ? logged.members().nonvoters().stream() : Stream.empty())
                        .map(PeerAddress::toString)
                        .filter(named::add)
                        .map(address -> derived(config, address))
                        .forEach(urls::add));
        urls.remove(config.server().advertiseHttp());
        return urls;
    }

    private static boolean isSelf(AgentConfig config, SnapshotManifest.Member member) {
        return member.id().equals(config.raft().nodeId())
                && member.address().equals(config.raft().advertiseAddr());
    }

    private static String derived(AgentConfig config, String address) {
        String host = address.substring(0, address.lastIndexOf(':'));
        return config.tls().scheme() + "://" + host + ":"
                + config.server().httpAddr().port();
    }

    /** The members of a node's group, as far as its own disk knows. */
    static final class MembersInForce {
        private static final String VOTER = "Voter";

        private MembersInForce() {}

        /** Empty for a node that joined and has not received anything yet. */
        static GroupConfiguration of(Identity identity, Optional<LogFacts> log, Optional<SnapshotManifest> snapshot) {
            long snapshotIndex = snapshot.map(SnapshotManifest::index).orElse(0L);
            Optional<LogFacts.LoggedConfiguration> logged = log.filter(facts -> facts.lastIndex() >= snapshotIndex)
                    .flatMap(LogFacts::configuration)
                    .filter(found -> found.index() > identity.foundingIndex());
            if (logged.isPresent()) {
                return logged.get().members();
            }
            if (snapshot.isPresent() && snapshotIndex > identity.foundingIndex()) {
                return GroupConfiguration.stable(membership(snapshot.get()));
            }
            // Nothing was logged since the epoch was opened, and an epoch starts with its founder as the only member.
            List<PeerAddress> voters =
                    identity.isFounder() ? List.of(PeerAddress.parse(identity.address())) : List.of();
            return GroupConfiguration.stable(new Membership(voters, List.of()));
        }

        /** Whether a member is the only voter of its group, as far as its own disk knows. */
        static boolean isLoneVoter(Identity identity, Optional<LogFacts> log, Optional<SnapshotManifest> snapshot) {
            GroupConfiguration members = of(identity, log, snapshot);
            List<PeerAddress> self = List.of(PeerAddress.parse(identity.address()));
            return members.voters().equals(self)
                    && (members.oldVoters().isEmpty() || members.oldVoters().equals(self));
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
}
