package io.raftkv.node.bootstrap;

import io.raftkv.config.AgentConfig;
import io.raftkv.raft.PeerAddress;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotMember;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Derives the members' URLs from the data on disk, before any state is built. A snapshot contains HTTP addresses. The
 * log after it provides only the Raft addresses of later members, so their URLs are guessed from that host and this
 * node's HTTP port.
 */
final class StoredMemberUrlResolver {
    private StoredMemberUrlResolver() {}

    /** Returns the other members' base URLs. */
    static Set<String> urls(AgentConfig config, DataDirectoryScan inspection) {
        Optional<SnapshotManifest> snapshot = inspection.snapshot().map(PublishedSnapshot::manifest);
        // The request carries the cluster token, and a nonvoter may be only an unverified address that an operator
        // typed.
        boolean guessNonvoters = config.auth().clusterTokens().isEmpty();
        Set<String> urls = new LinkedHashSet<>();
        Set<String> seen = new HashSet<>(Set.of(config.raft().advertiseAddr()));
        for (SnapshotMember member : snapshot.map(SnapshotManifest::members).orElse(List.of())) {
            seen.add(member.address());
            if (isSelf(config, member)) {
                continue;
            }
            if (!member.http().isEmpty()) {
                urls.add(member.http());
            } else if (guessNonvoters || member.suffrage().equals(StoredMembershipReader.VOTER)) {
                urls.add(guessUrl(config, member.address()));
            }
        }
        long snapshotIndex = snapshot.map(SnapshotManifest::index).orElse(0L);
        inspection
                .log()
                .flatMap(WalSummary::configuration)
                .filter(logged -> logged.index() > snapshotIndex)
                .ifPresent(logged -> Stream.concat(
                                logged.members().voters().stream(),
                                guessNonvoters ? logged.members().nonvoters().stream() : Stream.empty())
                        .map(PeerAddress::toString)
                        .filter(seen::add)
                        .map(address -> guessUrl(config, address))
                        .forEach(urls::add));
        urls.remove(config.server().advertiseHttp());
        return urls;
    }

    private static boolean isSelf(AgentConfig config, SnapshotMember member) {
        return member.id().equals(config.raft().nodeId())
                && member.address().equals(config.raft().advertiseAddr());
    }

    private static String guessUrl(AgentConfig config, String address) {
        String host = address.substring(0, address.lastIndexOf(':'));
        return config.tls().scheme() + "://" + host + ":"
                + config.server().httpAddr().port();
    }
}
