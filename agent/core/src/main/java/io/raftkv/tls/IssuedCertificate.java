package io.raftkv.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/** A certificate and its private key. */
public record IssuedCertificate(X509Certificate certificate, PrivateKey key) {
    /** Returns the certificate and key as one PEM text, so that they can be replaced atomically. */
    public String pem() {
        return PemFiles.text(certificate) + PemFiles.text(key);
    }

    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().getName();
    }
}
