package io.raftkv.http.connection;

import io.raftkv.util.InvariantViolation;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * The TLS client settings of a node without {@code tls.*}, for calling members that use TLS. The JVM's default trust
 * store is loaded on first use, because loading it takes longer than most other startup steps.
 */
public final class LazyDefaultClientTls extends SslContextFactory.Client {
    private boolean loaded;

    @Override
    protected void doStart() {
        // Loading is deferred until first use.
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
