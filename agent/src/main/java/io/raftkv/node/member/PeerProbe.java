package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;

/** What the leader finds out by asking. Each question may take some seconds, and is answered empty if nobody does. */
public interface PeerProbe {
    /** Without credentials, so any URL may be asked. */
    Optional<VersionResponse> fetchVersion(String url);

    /** With the cluster token, so only for the URL in a member's record. */
    Optional<PeerHello> fetchHello(String url);

    /** Whether anybody accepts connections at a Raft address. */
    boolean isListening(PeerAddress address);
}
