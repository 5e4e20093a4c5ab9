/**
 * Certificates and private keys as operators have them: PEM files (RFC 7468). {@code http} and {@code raft} take their
 * TLS from {@link io.raftkv.tls.CertificateReloader}, {@code config} checks what was set, and {@code raftkvctl} makes them with
 * {@link io.raftkv.tls.CertificateGenerator}. Messages name the file and what would be right.
 */
package io.raftkv.tls;
