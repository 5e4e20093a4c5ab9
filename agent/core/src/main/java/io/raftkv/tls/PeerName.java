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
 * What tells the certificate of a member from the others of the same CA: {@code raft.tls.peer_name}.
 *
 * @param name a DNS name among its alternative names; {@code *.db.corp} stands for any one label in that place
 * @param ownHost by which the others call this node. Where members have a name, they check that one too
 */
public record PeerName(String name, String ownHost) {
    /** The common name does not count, and neither does a wildcard that only the certificate has. */
    public boolean isIn(X509Certificate certificate) throws CertificateParsingException {
        return CertificateNames.dnsNames(certificate).stream()
                .anyMatch(each -> each.equalsIgnoreCase(name)
                        || each.replaceFirst("^[^.]+", "*").equalsIgnoreCase(name));
    }

    /** Why the other members would refuse a node with this certificate, as the end of a sentence about it. */
    public Optional<String> objectionTo(X509Certificate own) {
        try {
            if (!isIn(own)) {
                return Optional.of("lacks the name " + name + ", which raft.tls.peer_name requires of every member");
            }
            return CertificateNames.of(own).include(ownHost)
                    ? Optional.empty()
                    : Optional.of("lacks the name " + ownHost + ", which members use to reach this node");
        } catch (CertificateParsingException | IOException e) {
            return Optional.of("has names that cannot be read: " + e.getMessage());
        }
    }

    /** Takes those that {@code signed} takes, if they have this name. */
    X509ExtendedTrustManager besides(X509ExtendedTrustManager signed) {
        return new PeerNameTrustManager(signed, this);
    }

    /** Refuses within the handshake, so no byte of a stranger gets further. */
    private static final class PeerNameTrustManager extends X509ExtendedTrustManager {
        private final X509ExtendedTrustManager signed;
        private final PeerName members;

        PeerNameTrustManager(X509ExtendedTrustManager signed, PeerName members) {
            this.signed = signed;
            this.members = members;
        }

        private void requireName(X509Certificate[] chain) throws CertificateException {
            if (!members.isIn(chain[0])) {
                throw new CertificateException("the certificate of "
                        + chain[0].getSubjectX500Principal().getName() + " lacks the name " + members.name());
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            signed.checkClientTrusted(chain, type, engine);
            requireName(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            signed.checkClientTrusted(chain, type, socket);
            requireName(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            signed.checkClientTrusted(chain, type);
            requireName(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            signed.checkServerTrusted(chain, type, engine);
            requireName(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            signed.checkServerTrusted(chain, type, socket);
            requireName(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            signed.checkServerTrusted(chain, type);
            requireName(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return signed.getAcceptedIssuers();
        }
    }
}
