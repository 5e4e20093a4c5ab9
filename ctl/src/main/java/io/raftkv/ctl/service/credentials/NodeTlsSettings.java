package io.raftkv.ctl.service.credentials;

/**
 * The files on a node's host with which TLS is switched on.
 *
 * @param own certificate and key
 * @param peerName that the certificate of every member has
 */
public record NodeTlsSettings(String own, String ca, String peerName) {}
