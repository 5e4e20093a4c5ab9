package io.raftkv.config;

import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Explains a failed start of a node whose listen address does not resolve. */
public final class UnresolvedAddressDiagnostics {
    private UnresolvedAddressDiagnostics() {}

    /** Returns the cause and the remedy, or empty if the start failed for another reason. */
    public static Optional<String> explain(AgentConfig config, Throwable failure) {
        return explain(config, failure, new LocalHostInfo());
    }

    static Optional<String> explain(AgentConfig config, Throwable failure, HostInfo host) {
        if (Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .noneMatch(UnresolvedAddressDiagnostics::isSocketError)) {
            return Optional.empty();
        }
        return check(ConfigKeys.HTTP_ADDR.name(), config.server().httpAddr(), host)
                .or(() -> config.raft().enabled()
                        ? check(ConfigKeys.RAFT_ADDR.name(), config.raft().raftAddr(), host)
                        : Optional.empty());
    }

    private static boolean isSocketError(Throwable cause) {
        return cause instanceof UnknownHostException
                || cause instanceof UnresolvedAddressException
                || cause instanceof SocketException;
    }

    private static Optional<String> check(String key, ListenAddress address, HostInfo host) {
        if (address.host().isEmpty() || host.isLoopback(address.host()).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(key + ": this node's own host name " + address.host()
                + " does not resolve; correct the name, or add it to DNS or /etc/hosts");
    }
}
