package io.raftkv.tls;

/**
 * A reason why peers may reject a port's certificate.
 *
 * @param message names the file, the cause and the remedy
 */
public record CertificateDefect(CertificateDefectKind kind, CertificateDefectSeverity severity, String message) {}
