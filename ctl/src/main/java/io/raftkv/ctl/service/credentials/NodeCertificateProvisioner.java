package io.raftkv.ctl.service.credentials;

import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Inspects and issues a context's node certificates on behalf of other commands. The agents do not need to be running.
 */
public final class NodeCertificateProvisioner {
    /** The value for {@code raft.tls.peer_name}, which is in every node certificate and in no client certificate. */
    public static final String PEER_NAME = CertificateAuthority.MEMBER_NAME;

    private static final String STALE_SUFFIX = ".stale";
    private static final Pattern BUILT_IN_CA_NAME = Pattern.compile("CA (\\d+ )?of \\S+");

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

    /** Returns whether this machine has begun a CA rotation, and has neither finished it nor rolled it back. */
    public boolean isRotating() throws IOException {
        return !new LocalCaRotator(directory()).former().isEmpty();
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

    /** Returns whether a CA that raftkvctl created, on any machine, issued the certificate. */
    static boolean isFromBuiltInCa(X509Certificate certificate) {
        return BUILT_IN_CA_NAME.matcher(CertificateNames.issuer(certificate)).matches();
    }

    /** Returns whether the node has an unexpired certificate from a CA that the member trusts. */
    static boolean isAccepted(TlsDirectory node, TlsDirectory member) {
        List<X509Certificate> trusted = member.certificates(member.caFile());
        return node.chain(node.nodeFile())
                .filter(chain -> chain.leaf().getNotAfter().toInstant().isAfter(Instant.now()))
                .filter(chain -> chain.certificates().stream().anyMatch(link -> PemFiles.isSignedByAny(link, trusted)))
                .isPresent();
    }

    /** Returns the CA that signed a member's certificate, or explains how to obtain that CA's key. */
    CertificateAuthority requireIssuerOf(X509Certificate certificate, NodeEntry joiningNode) {
        Path key = directory().resolve(CertificateAuthority.KEY);
        Optional<CertificateAuthority> local = hasAuthority() ? Optional.of(authority()) : Optional.empty();
        // While a member still has a certificate from the old CA of a rotation, all members trust that CA.
        return local.filter(authority -> authority.hasSigned(certificate))
                .or(() -> new LocalCaRotator(directory()).formerIssuerOf(certificate))
                .orElseThrow(() -> CtlException.refused(
                        joiningNode.id() + " needs a certificate from " + CertificateNames.issuer(certificate)
                                + ", but this machine does not have the CA key: " + key
                                + (local.isPresent() ? " belongs to another CA" : " does not exist"),
                        "raftkvctl kit import FILE, with a kit from an administrator who has the key"
                                + " (raftkvctl kit create FILE)"));
    }

    /**
     * Detects a certificate from a retired CA, which a host keeps if it was not a member during a CA rotation.
     *
     * @param members supplies the running members, and is called only if another CA signed the node's certificate
     * @return a member that uses this context's CA and rejects the node's certificate
     */
    public Optional<TlsDirectory> findRejectingMember(
            TlsDirectory node, CertificateAuthority authority, Supplier<List<NodeEntry>> members) {
        if (node.nodeCertificate()
                .filter(certificate -> isFromBuiltInCa(certificate) && !authority.hasSigned(certificate))
                .isEmpty()) {
            return Optional.empty();
        }
        return members.get().stream()
                .map(this::directoryOf)
                .filter(member ->
                        member.nodeCertificate().filter(authority::hasSigned).isPresent())
                .findFirst()
                .filter(member -> !isAccepted(node, member));
    }

    /**
     * Makes a node trust exactly the CAs that a member trusts, before the node receives a new certificate. The node's
     * previous certificate and CAs are kept with the suffix {@value #STALE_SUFFIX}. Safe to repeat.
     */
    public void resetTrust(TlsDirectory node, TlsDirectory member) {
        String trusted = member.trustedPem();
        RemoteFilePermissions permissions = node.permissions();
        if (node.exists(node.nodeFile())) {
            RemoteFile stale = node.nodeFile().withSuffix(STALE_SUFFIX);
            stale.write(node.nodeFile().bytes(), permissions);
            output.info(node.node().id() + ": the stale certificate is set aside as " + stale.path());
        }
        node.caFile()
                .bytesIfExists()
                .filter(old -> !Arrays.equals(old, trusted.getBytes(StandardCharsets.UTF_8)))
                .ifPresent(old -> node.caFile().withSuffix(STALE_SUFFIX).write(old, permissions));
        node.write(node.caFile(), trusted, TlsDirectory.worldReadable(permissions));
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
