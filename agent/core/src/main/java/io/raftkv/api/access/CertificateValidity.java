package io.raftkv.api.access;

import java.security.cert.X509Certificate;

/**
 * The validity period of one certificate in a chain.
 *
 * @param subject the certificate's distinguished name
 */
public record CertificateValidity(String subject, long notBeforeMs, long notAfterMs) {
    public static CertificateValidity of(X509Certificate certificate) {
        return new CertificateValidity(
                certificate.getSubjectX500Principal().getName(),
                certificate.getNotBefore().toInstant().toEpochMilli(),
                certificate.getNotAfter().toInstant().toEpochMilli());
    }
}
