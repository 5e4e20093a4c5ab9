package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import java.util.Collection;
import java.util.List;

/** Converts addresses and memberships between JRaft and RaftKV types. Host names are never resolved. */
final class PeerConverter {
    private PeerConverter() {}

    static PeerId toEngine(PeerAddress address) {
        return new PeerId(address.host(), address.port());
    }

    static List<PeerId> toEngine(List<PeerAddress> addresses) {
        return addresses.stream().map(PeerConverter::toEngine).toList();
    }

    static Configuration toEngine(Membership membership) {
        return new Configuration(toEngine(membership.voters()), toEngine(membership.nonvoters()));
    }

    static PeerAddress fromEngine(PeerId peer) {
        return new PeerAddress(peer.getIp(), peer.getPort());
    }

    /**
     * Converts a list of peers.
     *
     * @param peers may be {@code null}, which the engine uses for an absent list
     */
    static List<PeerAddress> fromEngine(Collection<PeerId> peers) {
        return peers == null
                ? List.of()
                : peers.stream().map(PeerConverter::fromEngine).toList();
    }
}
