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
    private final TlsDirectory newcomer;

    private JoiningNodeCertificate(CertificateAuthority authority, TlsDirectory member, TlsDirectory newcomer) {
        this.authority = authority;
        this.member = member;
        this.newcomer = newcomer;
    }

    /**
     * @param configuration of {@code member}
     * @return empty if the newcomer needs none, has one, or needs files that this CA does not give
     */
    public static Optional<JoiningNodeCertificate> of(
            ClusterCertificates certificates, NodeEntry member, ConfigFile configuration, NodeEntry newcomer) {
        TlsDirectory model = certificates.on(member);
        TlsDirectory there = certificates.on(newcomer);
        if (!certificates.hasAuthority()
                || !namesOnlyOurFiles(configuration, model)
                || there.exists(there.nodeFile())) {
            return Optional.empty();
        }
        CertificateAuthority authority = certificates.authority();
        return model.own()
                .filter(authority::hasSigned)
                .map(signed -> new JoiningNodeCertificate(authority, model, there));
    }

    private static boolean namesOnlyOurFiles(ConfigFile configuration, TlsDirectory ours) {
        String own = ours.nodeFile().path();
        Map<String, String> files =
                Map.of("certificate", own, "key", own, "ca", ours.caFile().path());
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
    public void put(ConfigFile configuration, String firstLine) {
        List<String> hosts = newcomer.names(configuration, Optional.empty()).all();
        RemoteFilePermissions rights = newcomer.rights();
        newcomer.write(newcomer.caFile(), member.trusted(), TlsDirectory.readable(rights));
        newcomer.write(
                newcomer.nodeFile(),
                firstLine + "\n"
                        + authority.pem(authority.forNode(newcomer.node().id(), hosts)),
                rights);
    }
}
