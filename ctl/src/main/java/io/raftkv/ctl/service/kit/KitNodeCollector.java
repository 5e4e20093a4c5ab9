package io.raftkv.ctl.service.kit;

import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.config.EtcdSettings;
import io.raftkv.ctl.service.config.NodeStartupConfig;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reads a node's files from its host for a recovery kit.
 *
 * @param authorities the CAs whose keys are in the kit
 */
record KitNodeCollector(ConnectedCluster cluster, List<X509Certificate> authorities) {
    private static final String LIST_DROP_INS =
            "for file in /etc/systemd/system/raftkv.service.d/*.conf; do [ ! -f \"$file\" ] || echo \"$file\"; done";

    KitNode collect(NodeEntry node) throws IOException {
        HostConnector hosts = cluster.hosts();
        TlsDirectory directory = new TlsDirectory(hosts, node);
        byte[] configuration = directory.file("config.yaml").bytes();
        NodeStartupConfig settings = NodeStartupConfig.of(cluster, node);
        Set<String> paths = new TreeSet<>();
        for (String section : List.of("tls.", "raft.tls.")) {
            if (settings.isTrue(section + "enabled").orElse(false)) {
                Stream.of("certificate", "key", "ca")
                        .flatMap(key -> settings.next().value(section + key).stream())
                        .filter(path -> !path.isBlank())
                        .forEach(path -> paths.add(directory.file(path).path()));
            }
        }
        settings.next()
                .value(EtcdSettings.CLIENT_CA)
                .filter(path -> !path.isBlank())
                .ifPresent(path -> paths.add(directory.file(path).path()));
        List<String> names = List.of();
        if (paths.contains(directory.nodeFile().path()) && canReissue(directory)) {
            paths.remove(directory.nodeFile().path());
            names = CertificateNames.of(directory.nodeCertificate().orElseThrow())
                    .names();
        }
        if (!hosts.isPlayground(node)) {
            Host host = hosts.host(node);
            paths.addAll(
                    host.require(host.privileged("sh", "-c", LIST_DROP_INS)).lines());
            paths.removeIf(path -> path.endsWith("/" + StartGuard.FILE_NAME));
        }
        Map<String, byte[]> files = new TreeMap<>();
        paths.forEach(path -> files.put(path, directory.file(path).bytes()));
        boolean requiresTokens = settings.isTrue("auth.enabled").orElse(false)
                && !settings.next().value(SecurityMode.ANONYMOUS).equals(Optional.of("admin"));
        return new KitNode(
                node.id(),
                node.http(),
                node.ssh().orElse(null),
                node.service().orElse(null),
                node.dataDir().map(Path::toString).orElse(null),
                node.sudo(),
                requiresTokens,
                configuration,
                new ServiceEnvFile(hosts, node).text().getBytes(StandardCharsets.UTF_8),
                files,
                names);
    }

    /**
     * @throws CtlException if raftkvctl created the node's CA on another workstation, because the kit would lack its
     *     key
     */
    private boolean canReissue(TlsDirectory directory) {
        X509Certificate certificate = directory.nodeCertificate().orElseThrow(directory::missingCertificateError);
        if (PemFiles.isSignedByAny(certificate, authorities)) {
            return true;
        }
        if (directory.signers().stream().anyMatch(CertificateGenerator::isGeneratedCa)) {
            throw CtlException.refused(
                    "this machine does not have the key of '" + CertificateNames.issuer(certificate)
                            + "', which signed the certificate of "
                            + directory.node().id(),
                    "create the kit on the machine that has the CA, or import its kit first: raftkvctl kit import FILE; if the CA is lost: raftkvctl tls init --replace");
        }
        return false;
    }
}
