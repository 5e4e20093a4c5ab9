package io.raftkv.http;

import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.Connector;

/** Creates {@link PlaintextRejector} connections. */
public final class PlaintextRejectorFactory extends AbstractConnectionFactory {
    public PlaintextRejectorFactory() {
        super("plain-refusal");
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        return configure(new PlaintextRejector(connector, endPoint), connector, endPoint);
    }
}
