package io.raftkv.node.member;

import io.raftkv.util.HostAddresses;
import java.net.InetSocketAddress;
import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.DuplexConnectionPool;

/** Pools the HTTP connections to one member, and discards them once the member's name resolves to another address. */
public final class PeerConnectionPool extends DuplexConnectionPool {
    private final HostAddresses addresses;

    public PeerConnectionPool(Destination member) {
        super(member, member.getHttpClient().getMaxConnectionsPerDestination());
        addresses = new HostAddresses(member.getOrigin().getAddress().getHost());
    }

    @Override
    protected void onCreated(Connection connection) {
        if (connection.getRemoteSocketAddress() instanceof InetSocketAddress remote) {
            addresses.add(remote.getAddress());
        }
    }

    /** Closes only idle connections, because an interrupted write would have an unknown outcome. */
    @Override
    protected Connection activate() {
        Connection connection = super.activate();
        while (connection != null && isOutdated(connection)) {
            remove(connection);
            connection.close();
            connection = super.activate();
        }
        return connection;
    }

    private boolean isOutdated(Connection connection) {
        return connection.getRemoteSocketAddress() instanceof InetSocketAddress remote
                && !addresses.isCurrent(remote.getAddress());
    }
}
