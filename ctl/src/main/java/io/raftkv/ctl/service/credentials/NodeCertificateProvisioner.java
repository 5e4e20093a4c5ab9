package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Inspects and issues a context's node certificates on behalf of other commands. The agents do not need to be running.
 */
public final class NodeCertificateProvisioner {
    /** The value for {@code raft.tls.peer_name}, which is in every node certificate and in no client certificate. */
    public static final String PEER_NAME = CertificateAuthority.MEMBER_NAME;

    private final Supplier<ContextStore> store;
    private final HostConnector hosts;
    private final Output output;
    private final String context;

    /** @param context the context's name; the context does not have to be saved yet */
    public NodeCertificateProvisioner(
            Supplier<ContextStore> store, HostConnector hosts, Output output, String context) {
        this.store = store;
        this.hosts = hosts;
        this.output = output;
        this.context = context;
    }

    /** Returns the local path of the CA file that clients trust. The file may not exist. */
    public Path caFile() {
        return directory().resolve(CertificateAuthority.CERTIFICATE);
    }

    /** Returns the path of the certificate and key file on the node's host. */
    public String nodeFile(NodeEntry node) {
        return directoryOf(node).nodeFile().path();
    }

    /** Returns the path of the trusted CA file on the node's host. */
    public String caFile(NodeEntry node) {
        return directoryOf(node).caFile().path();
    }

    public boolean hasAuthority() {
        return Files.exists(directory());
    }

    /**
     * Creates the CA if it does not exist.
     *
     * @throws CtlException if the existing CA cannot sign certificates
     */
    public void ensureAuthority() {
        if (hasAuthority()) {
            authority();
        } else {
            CertificateAuthority.create(directory(), context);
        }
    }

    /**
     * Returns whether the node trusts this CA and has a certificate from it with at least a third of its validity
     * remaining.
     */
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

    /** Returns whether the node has both files and its certificate is from an external CA, such as a corporate one. */
    public boolean hasExternalCertificate(NodeEntry node) {
        TlsDirectory tlsDirectory = directoryOf(node);
        Optional<X509Certificate> certificate = tlsDirectory.nodeCertificate();
        return certificate.isPresent()
                && tlsDirectory.exists(tlsDirectory.caFile())
                && !(hasAuthority() && authority().hasSigned(certificate.get()));
    }

    /** Returns the CAs that a node trusts, in PEM format. */
    public String trustedBy(NodeEntry node) {
        return directoryOf(node).trustedPem();
    }

    /**
     * Issues and installs a new certificate that keeps the previous certificate's names. Safe to repeat.
     *
     * @param extraNames host names in addition to those from the context, the node's configuration and its host
     * @throws CtlException if the node has a certificate from another CA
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
