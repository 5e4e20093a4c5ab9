package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.config.ConfigTemplate;
import io.raftkv.tls.CertificateNames;
import java.util.List;
import java.util.Map;

/**
 * Describes a cluster to install on new hosts.
 *
 * @param nodes the inventory, beginning with the bootstrap node
 * @param secure whether to enable TLS and authentication, and to create the credentials that are missing
 * @param tlsNames additional host names for every node's certificate
 * @param templates the configurations by node ID; any other node starts from the packaged configuration
 * @param settings further settings for every node
 */
public record ProvisioningRequest(
        String context,
        List<NodeEntry> nodes,
        AgentPackage agent,
        boolean secure,
        List<String> tlsNames,
        Map<String, ConfigTemplate> templates,
        List<ConfigEdit> settings) {
    /** @throws CtlException if {@code --tls-name} has an invalid value or does not apply */
    public static void requireTlsNames(List<String> tlsNames, boolean secured) {

        for (String host : tlsNames) {
            if (!secured) {
                throw CtlException.usage("--tls-name requires a secured cluster", "omit --access unsecured");
            }
            if (!CertificateNames.isHost(host)) {
                throw CtlException.usage(
                        "--tls-name: '" + host + "' is not a valid host name or IP address",
                        "use ASCII, without a scheme or port: --tls-name kv.example.com");
            }
        }
    }
}
