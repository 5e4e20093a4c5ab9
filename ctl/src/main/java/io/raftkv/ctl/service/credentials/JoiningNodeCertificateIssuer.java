package io.raftkv.ctl.service.credentials;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Issues the certificate for a joining node whose configuration is copied from a member that uses the context's CA. */
public record JoiningNodeCertificateIssuer(
        CertificateAuthority authority,
        NodeCertificateProvisioner certificates,
        TlsDirectory member,
        TlsDirectory joiningNode) {

    /**
     * Determines whether the joining node needs a certificate.
     *
     * @param configuration the configuration of {@code member}
     * @return empty if the node needs no certificate, already has a usable one, or uses an external CA
     * @throws CtlException if the node needs a certificate from a CA whose key is not on this machine
     */
    public static Optional<JoiningNodeCertificateIssuer> of(
            NodeCertificateProvisioner certificates,
            NodeEntry member,
            ConfigFile configuration,
            NodeEntry joiningNode) {
        TlsDirectory memberDirectory = certificates.directoryOf(member);
        TlsDirectory targetDirectory = certificates.directoryOf(joiningNode);
        if (!usesOnlyManagedFiles(configuration, memberDirectory)) {
            return Optional.empty();
        }
        Optional<X509Certificate> model =
                memberDirectory.nodeCertificate().filter(NodeCertificateProvisioner::isFromBuiltInCa);
        // A host that left during a CA rotation has an accepted certificate, but still trusts the retired CA.
        if (model.isEmpty()
                || (NodeCertificateProvisioner.isAccepted(targetDirectory, memberDirectory)
                        && targetDirectory.certificates(targetDirectory.caFile()).stream()
                                .allMatch(memberDirectory::trusts))) {
            return Optional.empty();
        }
        CertificateAuthority authority = certificates.requireIssuerOf(model.get(), joiningNode);
        return Optional.of(new JoiningNodeCertificateIssuer(authority, certificates, memberDirectory, targetDirectory));
    }

    private static boolean usesOnlyManagedFiles(ConfigFile configuration, TlsDirectory directory) {
        String nodeFile = directory.nodeFile().path();
        Map<String, String> files = Map.of(
                "certificate",
                nodeFile,
                "key",
                nodeFile,
                "ca",
                directory.caFile().path());
        List<Boolean> named = Stream.of("tls.", "raft.tls.")
                .flatMap(section -> files.keySet().stream()
                        .flatMap(key -> configuration.value(section + key).map(files.get(key)::equals).stream()))
                .toList();
        return !named.isEmpty() && !named.contains(false);
    }

    /**
     * Installs the certificate and a copy of the member's trusted CAs.
     *
     * @param configuration the joining node's future configuration
     * @param firstLine a marker line by which the caller can recognize the file later
     */
    public void install(ConfigFile configuration, String firstLine) {
        List<String> hosts = joiningNode.names(configuration, Optional.empty()).all();
        RemoteFilePermissions remoteFilePermissions = joiningNode.permissions();
        certificates.resetTrust(joiningNode, member);
        joiningNode.write(
                joiningNode.nodeFile(),
                firstLine + "\n"
                        + authority.pem(
                                authority.issueForNode(joiningNode.node().id(), hosts)),
                remoteFilePermissions);
    }
}
