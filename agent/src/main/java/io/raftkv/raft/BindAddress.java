package io.raftkv.raft;

import io.raftkv.util.Check;

/**
 * The Raft port's listen address.
 *
 * @param host a local address, or empty for all interfaces
 */
public record BindAddress(String host, int port) {
    public BindAddress {
        Check.argument(port > 0 && port < 65536, "port out of range: %s", port);
    }
}
