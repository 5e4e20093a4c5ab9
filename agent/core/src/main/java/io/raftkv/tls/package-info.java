/**
 * Handles certificates and private keys in PEM files (RFC 7468). {@code http} and {@code raft} get their TLS
 * credentials from {@link io.raftkv.tls.CertificateReloader}, {@code config} validates the configured files, and
 * {@code raftkvctl} generates them with {@link io.raftkv.tls.CertificateGenerator}. Error messages name the file and
 * the expected content.
 */
package io.raftkv.tls;
