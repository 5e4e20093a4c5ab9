package io.raftkv.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The name that distinguishes members' certificates from other certificates of the same CA
 * ({@code raft.tls.peer_name}).
 *
 * @param name a required DNS subject alternative name; in {@code *.db.corp}, the wildcard matches any single label
 * @param ownHost the host that other members use to reach this node, which they also verify when a peer name is set
 */
public record PeerName(String name, String ownHost) {
    /**
     * Returns whether the certificate has this name. Neither the common name nor a wildcard that appears only in the
     * certificate counts.
     */
    public boolean matches(X509Certificate certificate) throws CertificateParsingException {
        return CertificateNames.dnsNames(certificate).stream()
                .anyMatch(each -> each.equalsIgnoreCase(name)
                        || each.replaceFirst("^[^.]+", "*").equalsIgnoreCase(name));
    }

    /**
     * Returns the reason why other members would reject the certificate, worded to follow the certificate's name in a
     * sentence.
     */
    public Optional<String> rejectionReason(X509Certificate certificate) {
        try {
            if (!matches(certificate)) {
                return Optional.of("lacks the name " + name + ", which raft.tls.peer_name requires of every member");
            }
            return CertificateNames.of(certificate).matches(ownHost)
                    ? Optional.empty()
                    : Optional.of("lacks the name " + ownHost + ", which members use to reach this node");
        } catch (CertificateParsingException | IOException e) {
            return Optional.of("has names that cannot be read: " + e.getMessage());
        }
    }

    /** Returns a trust manager that requires this name in addition to the checks of {@code delegate}. */
    X509ExtendedTrustManager restrict(X509ExtendedTrustManager delegate) {
        return new PeerNameTrustManager(delegate, this);
    }

    /** Rejects non-members during the handshake, so that none of their data reaches the application. */
    private static final class PeerNameTrustManager extends X509ExtendedTrustManager {
        private final X509ExtendedTrustManager delegate;
        private final PeerName peerName;

        PeerNameTrustManager(X509ExtendedTrustManager delegate, PeerName peerName) {
            this.delegate = delegate;
            this.peerName = peerName;
        }

        private void requireName(X509Certificate[] chain) throws CertificateException {
            if (!peerName.matches(chain[0])) {
                throw new CertificateException("the certificate of "
                        + chain[0].getSubjectX500Principal().getName() + " lacks the name " + peerName.name());
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            delegate.checkClientTrusted(chain, type, engine);
            requireName(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            delegate.checkClientTrusted(chain, type, socket);
            requireName(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            delegate.checkClientTrusted(chain, type);
            requireName(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            delegate.checkServerTrusted(chain, type, engine);
            requireName(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            delegate.checkServerTrusted(chain, type, socket);
            requireName(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            delegate.checkServerTrusted(chain, type);
            requireName(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return delegate.getAcceptedIssuers();
        }
    }
}
