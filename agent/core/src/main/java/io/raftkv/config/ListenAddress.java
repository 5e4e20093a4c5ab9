package io.raftkv.config;

/** A host and port to listen on. In an {@link AgentConfig}, an empty host means all interfaces. */
public record ListenAddress(String host, int port) {
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
