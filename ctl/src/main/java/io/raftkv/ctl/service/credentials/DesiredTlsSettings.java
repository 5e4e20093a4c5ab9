package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;

/**
 * The file paths and peer name needed to enable TLS on a node's host.
 *
 * @param own the file with the node's certificate and key
 * @param peerName the name that appears in every member's certificate
 */
public record DesiredTlsSettings(String own, String ca, String peerName) {
    public static DesiredTlsSettings of(HostConnector hosts, NodeEntry node, String peerName) {
        TlsDirectory directory = new TlsDirectory(hosts, node);
        return new DesiredTlsSettings(
                directory.nodeFile().path(), directory.caFile().path(), peerName);
    }
}
