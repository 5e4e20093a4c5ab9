package io.raftkv.ctl.service.credentials;

/**
 * The file paths and peer name needed to enable TLS on a node's host.
 *
 * @param own the file with the node's certificate and key
 * @param peerName the name that appears in every member's certificate
 */
public record DesiredTlsSettings(String own, String ca, String peerName) {}
