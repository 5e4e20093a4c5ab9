package io.raftkv.node.member;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.raft.PeerAddress;
import java.util.Optional;

/** Returns the same probe results for every address. */
public record FakeAgents(Optional<VersionResponse> version, Optional<PeerHello> hello, boolean raftPortOpen)
        implements PeerProbe {
    public FakeAgents(Optional<PeerHello> hello, boolean raftPortOpen) {
        this(Optional.empty(), hello, raftPortOpen);
    }

    @Override
    public Optional<VersionResponse> fetchVersion(String url) {
        return version;
    }

    @Override
    public Optional<PeerHello> fetchHello(String url) {
        return hello;
    }

    @Override
    public boolean isListening(PeerAddress address) {
        return raftPortOpen;
    }
}
