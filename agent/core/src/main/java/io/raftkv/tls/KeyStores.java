package io.raftkv.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Builds the JDK's key managers and trust managers from certificates in memory. */
public final class KeyStores {
    private static final char[] NO_PASSWORD = new char[0];

    private KeyStores() {}

    public static KeyManager[] keyManagers(CertificateChain chain, PrivateKey key)
            throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry("own", key, NO_PASSWORD, chain.certificates().toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    /** Returns a trust manager that trusts only these certificates. */
    public static X509ExtendedTrustManager trustManager(List<X509Certificate> trusted)
            throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        for (int i = 0; i < trusted.size(); i++) {
            store.setCertificateEntry("trusted-" + i, trusted.get(i));
        }
        return trustManagerOf(store);
    }

    /** Returns the CAs in the JVM's default trust store. An unreadable store counts as empty. */
    public static List<X509Certificate> systemAuthorities() {
        try {
            return List.of(trustManagerOf(null).getAcceptedIssuers());
        } catch (GeneralSecurityException unreadable) {
            return List.of();
        }
    }

    static List<X509Certificate> orSystemAuthorities(List<X509Certificate> configured) {
        return configured.isEmpty() ? systemAuthorities() : configured;
    }

    private static X509ExtendedTrustManager trustManagerOf(KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        // The store never leaves memory. PKCS12 would derive a key from the password, with thousands of iterations.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, NO_PASSWORD);
        return store;
    }
}
