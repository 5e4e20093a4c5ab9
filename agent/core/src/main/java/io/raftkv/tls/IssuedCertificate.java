package io.raftkv.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** A certificate, and the key that it was made for. */
public record IssuedCertificate(X509Certificate certificate, PrivateKey key) {
    /** Both in one file, so that they are exchanged at the same moment. */
    public String pem() {
        return PemFiles.text(certificate) + PemFiles.text(key);
    }

    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
