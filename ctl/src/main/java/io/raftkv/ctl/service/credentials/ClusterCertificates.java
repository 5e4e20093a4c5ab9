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
    public static final String PEER_NAME = CertificateAuthority.MEMBER;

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
        return on(node).nodeFile().path();
    }

    /** The file with the CAs that a node trusts, on its host. */
    public String caFile(NodeEntry node) {
        return on(node).caFile().path();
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
    public boolean has(NodeEntry node) {
        if (!hasAuthority()) {
            return false;
        }
        CertificateAuthority authority = authority();
        TlsDirectory there = on(node);
        return there.own()
                        .filter(own -> authority.hasSigned(own) && !authority.wouldProlong(own, Instant.now()))
                        .isPresent()
                && there.trusts(authority.own().certificate());
    }

    /** Whether the node has both files, and its certificate is from another CA, such as a company's. */
    public boolean hasForeign(NodeEntry node) {
        TlsDirectory there = on(node);
        Optional<X509Certificate> own = there.own();
        return own.isPresent()
                && there.exists(there.caFile())
                && !(hasAuthority() && authority().hasSigned(own.get()));
    }

    /** The CAs that a node trusts, in PEM. */
    public String trustedBy(NodeEntry node) {
        return on(node).trusted();
    }

    /**
     * Gives the node a new certificate, which keeps the names of the one before. It can be repeated.
     *
     * @param moreNames hosts besides those that the context, its configuration and its host tell
     * @throws CtlException if it has a certificate of another CA
     */
    public void give(NodeEntry node, List<String> moreNames) {
        CertificateAuthority authority = authority();
        TlsDirectory there = on(node);
        SubjectAltNames names = there.names(there.configuration(), there.replaced(authority));
        moreNames.forEach(names::add);
        there.put(authority, authority.forNode(node.id(), names.all()));
    }

    private Path directory() {
        return CertificateAuthority.directory(store.get(), context);
    }

    public CertificateAuthority authority() {
        return CertificateAuthority.of(store.get(), context, output);
    }

    TlsDirectory on(NodeEntry node) {
        return new TlsDirectory(hosts, node);
    }
}
