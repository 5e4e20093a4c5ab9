package io.raftkv.http.connection;

import io.raftkv.config.AgentConfig;
import io.raftkv.config.PortTlsFilesResolver;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PortTlsFiles;
import io.raftkv.tls.TlsCredentials;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * Configures TLS for the HTTP port and for HTTP calls between nodes. Jetty fetches the context for each new connection,
 * so new connections use the most recently loaded certificates.
 */
public final class JettyTls {
    private final CertificateReloader files;
    private final boolean clientAuth;

    private JettyTls(CertificateReloader files, boolean clientAuth) {
        this.files = files;
        this.clientAuth = clientAuth;
    }

    /**
     * @return empty if TLS is not enabled
     * @throws IOException if a file is missing or corrupt, or the files do not match
     */
    public static Optional<JettyTls> of(AgentConfig config) throws IOException {
        Optional<PortTlsFiles> files = PortTlsFilesResolver.http(config);
        if (files.isEmpty()) {
            return Optional.empty();
        }
        if (config.tls().clientAuth() && config.tls().ca().isEmpty()) {
            throw new IOException("tls.client_auth needs tls.ca, the CA that signs client certificates");
        }
        return Optional.of(
                new JettyTls(new CertificateReloader(files.get()), config.tls().clientAuth()));
    }

    /** Returns the settings of an etcd port that requires certificates from its own CAs. */
    static Optional<JettyTls> ofEtcd(AgentConfig config) throws IOException {
        Optional<PortTlsFiles> files = PortTlsFilesResolver.etcd(config);
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(new JettyTls(new CertificateReloader(files.get()), true));
    }

    CertificateReloader files() {
        return files;
    }

    public SslContextFactory.Server server() {
        SslContextFactory.Server factory = new SslContextFactory.Server() {
            @Override
            public SSLContext getSslContext() {
                return files.current().context();
            }
        };
        configure(factory);
        factory.setNeedClientAuth(clientAuth);
        // Nodes are reached by address as well as by name, and one certificate serves all names.
        factory.setSniRequired(false);
        return factory;
    }

    /**
     * Returns the factory for calls to other nodes. It verifies host names and, if {@code tls.ca} is set, trusts only
     * that CA.
     */
    public SslContextFactory.Client client() {
        SslContextFactory.Client factory = new SslContextFactory.Client(false) {
            @Override
            public SSLContext getSslContext() {
                return files.current().context();
            }
        };
        configure(factory);
        return factory;
    }

    private void configure(SslContextFactory factory) {
        factory.setIncludeProtocols(TlsCredentials.PROTOCOLS.toArray(String[]::new));
        factory.setSslContext(files.current().context());
    }
}
