package io.raftkv.ctl.service.credentials;

import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Hosts;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The certificate of a machine that gets the configuration of a member, whose own is from the context's CA. */
public final class JoiningNodeCertificate {
    private final CertificateAuthority authority;
    private final TlsDirectory member;
    private final TlsDirectory joiningNode;

    private JoiningNodeCertificate(CertificateAuthority authority, TlsDirectory member, TlsDirectory joiningNode) {
        this.authority = authority;
        this.member = member;
        this.joiningNode = joiningNode;
    }

    /**
     * @param configuration of {@code member}
     * @return empty if the newcomer needs none, has one, or needs files that this CA does not give
     */
    public static Optional<JoiningNodeCertificate> of(
            ClusterCertificates certificates, NodeEntry member, ConfigFile configuration, NodeEntry joiningNode) {
        TlsDirectory memberDirectory = certificates.directoryOf(member);
        TlsDirectory targetDirectory = certificates.directoryOf(joiningNode);
        if (!certificates.hasAuthority()
                || !usesOnlyManagedFiles(configuration, memberDirectory)
                || targetDirectory.exists(targetDirectory.nodeFile())) {
            return Optional.empty();
        }
        CertificateAuthority authority = certificates.authority();
        return memberDirectory
                .nodeCertificate()
                .filter(authority::hasSigned)
                .map(signed -> new JoiningNodeCertificate(authority, memberDirectory, targetDirectory));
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

    /** Where it is put on the host of a node. */
    public static String path(Hosts hosts, NodeEntry node) {
        return new TlsDirectory(hosts, node).nodeFile().path();
    }

    /**
     * The newcomer trusts whom the member trusts.
     *
     * @param configuration that the newcomer will have
     * @param firstLine of the file, by which its writer knows it again
     */
    public void install(ConfigFile configuration, String firstLine) {
        List<String> hosts = joiningNode.names(configuration, Optional.empty()).all();
        RemoteFilePermissions remoteFilePermissions = joiningNode.permissions();
        joiningNode.write(joiningNode.caFile(), member.trustedPem(), TlsDirectory.worldReadable(remoteFilePermissions));
        joiningNode.write(
                joiningNode.nodeFile(),
                firstLine + "\n"
                        + authority.pem(
                                authority.issueForNode(joiningNode.node().id(), hosts)),
                remoteFilePermissions);
    }
}
