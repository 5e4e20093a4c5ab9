package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Hosts;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The certificates of the nodes of one context, for commands that do more than that. No agent has to run. */
public final class ClusterCertificates {
    /** In the certificate of every node and of no client: the value for {@code raft.tls.peer_name}. */
    public static final String PEER_NAME = CertificateAuthority.MEMBER_NAME;

    private final Supplier<ContextStore> store;
    private final Hosts hosts;
    private final Output output;
    private final String context;

    /** @param context its name; it need not be stored yet */
    public ClusterCertificates(Supplier<ContextStore> store, Hosts hosts, Output output, String context) {
        this.store = store;
        this.hosts = hosts;
        this.output = output;
        this.context = context;
    }

    /** What clients trust, on this machine, whether it exists or not. */
    public Path caFile() {
        return directory().resolve(CertificateAuthority.CERTIFICATE);
    }

    /** The file with certificate and key on the host of a node. */
    public String nodeFile(NodeEntry node) {
        return directoryOf(node).nodeFile().path();
    }

    /** The file with the CAs that a node trusts, on its host. */
    public String caFile(NodeEntry node) {
        return directoryOf(node).caFile().path();
    }

    public boolean hasAuthority() {
        return Files.exists(directory());
    }

    /**
     * Makes the CA, unless there is one.
     *
     * @throws CtlException if the one that is there cannot sign
     */
    public void ensureAuthority() {
        if (hasAuthority()) {
            authority();
        } else {
            CertificateAuthority.create(directory(), context);
        }
    }

    /** Whether the node trusts this CA, and has a certificate of it with at least a third of its life left. */
    public boolean hasValidCertificate(NodeEntry node) {
        if (!hasAuthority()) {
            return false;
        }
        CertificateAuthority authority = authority();
        TlsDirectory tlsDirectory = directoryOf(node);
        return tlsDirectory
                        .nodeCertificate()
                        .filter(certificate ->
                                authority.hasSigned(certificate) && !authority.shouldRenew(certificate, Instant.now()))
                        .isPresent()
                && tlsDirectory.trusts(authority.own().certificate());
    }

    /** Whether the node has both files, and its certificate is from another CA, such as a company's. */
    public boolean hasExternalCertificate(NodeEntry node) {
        TlsDirectory tlsDirectory = directoryOf(node);
        Optional<X509Certificate> certificate = tlsDirectory.nodeCertificate();
        return certificate.isPresent()
                && tlsDirectory.exists(tlsDirectory.caFile())
                && !(hasAuthority() && authority().hasSigned(certificate.get()));
    }

    /** The CAs that a node trusts, in PEM. */
    public String trustedBy(NodeEntry node) {
        return directoryOf(node).trustedPem();
    }

    /**
     * Gives the node a new certificate, which keeps the names of the one before. It can be repeated.
     *
     * @param extraNames hosts besides those that the context, its configuration and its host tell
     * @throws CtlException if it has a certificate of another CA
     */
    public void issue(NodeEntry node, List<String> extraNames) {
        CertificateAuthority authority = authority();
        TlsDirectory tlsDirectory = directoryOf(node);
        SubjectAltNames names =
                tlsDirectory.names(tlsDirectory.configuration(), tlsDirectory.certificateToReplace(authority));
        extraNames.forEach(names::add);
        tlsDirectory.install(authority, authority.issueForNode(node.id(), names.all()));
    }

    private Path directory() {
        return CertificateAuthority.directory(store.get(), context);
    }

    public CertificateAuthority authority() {
        return CertificateAuthority.load(store.get(), context, output);
    }

    TlsDirectory directoryOf(NodeEntry node) {
        return new TlsDirectory(hosts, node);
    }
}
