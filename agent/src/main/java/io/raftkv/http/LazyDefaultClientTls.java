package io.raftkv.http;

import io.raftkv.util.InvariantViolation;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * How a node without {@code tls.*} talks to members that have it: it trusts whom the JVM trusts. Reads the JVM's
 * certificates with the first such member, because that takes longer than most other steps of a start.
 */
public final class LazyDefaultClientTls extends SslContextFactory.Client {
    private boolean loaded;

    @Override
    protected void doStart() {
        // Nothing is read yet.
    }

    @Override
    public SSLEngine newSSLEngine() {
        load();
        return super.newSSLEngine();
    }

    @Override
    public SSLEngine newSSLEngine(String host, int port) {
        load();
        return super.newSSLEngine(host, port);
    }

    @Override
    public SSLEngine newSSLEngine(InetSocketAddress address) {
        load();
        return super.newSSLEngine(address);
    }

    private synchronized void load() {
        if (loaded) {
            return;
        }
        try {
            super.doStart();
            loaded = true;
        } catch (Exception e) {
            throw new InvariantViolation("cannot read the JVM's default trust store", e);
        }
    }
}
