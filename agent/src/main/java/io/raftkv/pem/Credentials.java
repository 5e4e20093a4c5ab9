package io.raftkv.pem;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * What the files of a port held at one time, ready for connections.
 *
 * @param chain the node's certificate first
 * @param authorities empty if no CA is named: then those of the JVM count
 */
public record Credentials(List<X509Certificate> chain, List<X509Certificate> authorities, SSLContext context) {
    /** All that a node speaks. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private static final char[] NO_PASSWORD = new char[0];

    public Credentials {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
    }

    static Credentials of(
            PortFiles files, List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities)
            throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(showing(chain, key), authorities.isEmpty() ? null : trusting(files, chain, authorities), null);
            return new Credentials(chain, authorities, context);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS with " + files.certificate() + ": " + e.getMessage(), e);
        }
    }

    /** That of the node itself. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    private static KeyManager[] showing(List<X509Certificate> chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    private static TrustManager[] trusting(
            PortFiles files, List<X509Certificate> chain, List<X509Certificate> authorities)
            throws GeneralSecurityException, IOException {
        List<X509Certificate> trusted = new ArrayList<>(authorities);
        if (files.members()) {
            // Members that share one certificate take each other, even if it was made only for servers.
            trusted.add(chain.get(0));
        }
        KeyStore store = emptyStore();
        for (int i = 0; i < trusted.size(); i++) {
            store.setCertificateEntry("trusted-" + i, trusted.get(i));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        X509ExtendedTrustManager signed = (X509ExtendedTrustManager) trust.getTrustManagers()[0];
        return new TrustManager[] {
            files.peerName().isPresent() ? files.peerName().get().besides(signed) : signed
        };
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        return store;
    }
}
