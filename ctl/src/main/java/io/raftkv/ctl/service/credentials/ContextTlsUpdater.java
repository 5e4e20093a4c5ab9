package io.raftkv.ctl.service.credentials;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RequestSender;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Switches a stored context between HTTP and HTTPS to match its cluster. CA certificates are fetched over SSH, never
 * over HTTP.
 */
public record ContextTlsUpdater(SelectedContext selected, ConnectedCluster cluster) {

    /** Switches the context to HTTPS, unless the node has no TLS or the context already reaches it over TLS. */
    public void enableTls(NodeEntry node) throws IOException {
        Context current = selected.current();
        boolean secure = Endpoint.parse(node.http()).secure();
        if (secure
                && failure(current, node.http())
                        .filter(RequestSender::isCertificateRejected)
                        .isEmpty()) {
            return;
        }
        TlsDirectory directory = new TlsDirectory(cluster.hosts(), node);
        ConfigFile settings = directory.configuration();
        if (!settings.value("tls.enabled").equals(Optional.of("true"))) {
            return;
        }
        Optional<String> trusted = settings.value("tls.ca");
        Optional<Path> ca =
                trusted.isEmpty() ? current.tls().ca() : Optional.of(resolveCaFile(directory.file(trusted.get())));
        Context candidate = current.withTls(new ClientTlsFiles(
                        ca, current.tls().certificate(), current.tls().key())
                .absolute());
        Context stored = selected.stored();
        List<NodeEntry> nodes = stored.nodes().stream()
                .map(each -> each.withUrl(resolveAddress(candidate, each)))
                .toList();
        List<String> endpoints = stored.endpoints().stream()
                .flatMap(url -> resolveEndpoint(candidate, url, stored.nodes(), nodes).stream())
                .toList();
        selected.save(stored.withTls(candidate.tls())
                .withNodes(nodes)
                .withEndpoints(
                        endpoints.isEmpty()
                                ? nodes.stream().map(NodeEntry::http).toList()
                                : endpoints));
        cluster.output()
                .info("context " + current.name() + " now uses HTTPS"
                        + ca.map(path -> ", and trusts " + path).orElse(""));
    }

    /**
     * Returns the context's own CA file if the node trusts that CA, and otherwise a local copy of the node's CA file.
     */
    private Path resolveCaFile(RemoteFile nodeCaFile) throws IOException {
        List<X509Certificate> trusted = PemFiles.certificates(Path.of(nodeCaFile.path()), nodeCaFile.bytes());
        Path own = ownCaFile();
        if (Files.exists(own) && !Collections.disjoint(PemFiles.certificates(own), trusted)) {
            return own;
        }
        return writeTrustedCopy(trusted);
    }

    private Path ownCaFile() {
        return CertificateAuthority.directory(
                        selected.store(), selected.current().name())
                .resolve(CertificateAuthority.CERTIFICATE);
    }

    private Path trustedCopy() {
        return selected.localFile("trusted", ".pem");
    }

    private Path writeTrustedCopy(List<X509Certificate> trusted) throws IOException {
        Path copy = trustedCopy();
        Files.createDirectories(copy.getParent());
        StagedSecretFile.write(copy, CertificateAuthority.text(trusted));
        return copy;
    }

    private boolean trusts(Path file) {
        return selected.current()
                .tls()
                .ca()
                .filter(used -> used.toAbsolutePath().normalize().equals(file.normalize()))
                .isPresent();
    }

    /** Returns whether the context's CA file is the copy that a login created, which raftkvctl keeps up to date. */
    public boolean usesTrustedCopy() {
        return trusts(trustedCopy());
    }

    /** Adds a CA to the context's copy of the CA file and removes others. Does nothing if the copy is not in use. */
    public void updateTrustedCopy(X509Certificate added, List<X509Certificate> removed) throws IOException {
        if (usesTrustedCopy()) {
            writeTrustedCopy(Stream.concat(Stream.of(added), PemFiles.certificates(trustedCopy()).stream())
                    .distinct()
                    .filter(each -> !removed.contains(each))
                    .toList());
        }
    }

    /**
     * Updates the context's trusted CAs from a node, unless the operator supplied the CA file. A replaced CA keeps
     * working through cross-signing, so a successful connection does not show that the context is up to date.
     */
    void refreshTrust(NodeEntry node) throws IOException {
        if (!usesTrustedCopy() && !trusts(ownCaFile())) {
            return;
        }
        TlsDirectory directory = new TlsDirectory(cluster.hosts(), node);
        ConfigFile settings = directory.configuration();
        if (!settings.value("tls.certificate")
                        .equals(Optional.of(directory.nodeFile().path()))
                || !settings.value("tls.ca")
                        .equals(Optional.of(directory.caFile().path()))) {
            return;
        }
        Path ca = resolveCaFile(directory.caFile());
        // Schedules and applications may refer to the copy, so a context that uses it continues to do so.
        if (usesTrustedCopy()) {
            writeTrustedCopy(directory.certificates(directory.caFile()));
        } else if (!trusts(ca)) {
            Context stored = selected.stored();
            selected.save(stored.withTls(new ClientTlsFiles(
                    Optional.of(ca), stored.tls().certificate(), stored.tls().key())));
            cluster.output().info("context " + stored.name() + " now trusts " + ca);
        }
    }

    /**
     * Returns the node's HTTPS address, or its current address if it has no TLS yet. A node that is down is assumed to
     * restart with TLS.
     */
    private String resolveAddress(Context candidate, NodeEntry node) {
        String secure = withScheme(node.http(), true);
        Optional<CtlException> failure = failure(candidate, secure);
        if (failure.filter(RequestSender::isCertificateRejected).isPresent()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    node.id() + " is unreachable over TLS: " + failure.get().getMessage(),
                    command(
                            "raftkvctl tls add %s --name %s",
                            node.id(), Endpoint.parse(secure).host()),
                    failure.get());
        }
        return failure.isPresent() && failure(candidate, node.http()).isEmpty() ? node.http() : secure;
    }

    /**
     * Returns the endpoint's new URL, or empty for a load balancer without TLS, because the token must not pass through
     * it.
     */
    private Optional<String> resolveEndpoint(
            Context candidate, String url, List<NodeEntry> before, List<NodeEntry> after) {
        for (int i = 0; i < before.size(); i++) {
            if (Endpoint.parse(before.get(i).http()).equals(Endpoint.parse(url))) {
                return Optional.of(after.get(i).http());
            }
        }
        String secure = withScheme(url, true);
        Optional<CtlException> failure = failure(candidate, secure);
        if (failure.isEmpty()) {
            return Optional.of(secure);
        }
        cluster.output()
                .warn(url + " was removed from the context's endpoints because it does not work with TLS: "
                        + failure.get().getMessage());
        return Optional.empty();
    }

    private Optional<CtlException> failure(Context context, String url) {
        try (AgentClient agent =
                AgentClient.of(context.withEndpoints(List.of(url)), Optional.empty(), cluster.requestTimeout())) {
            agent.health();
            return Optional.empty();
        } catch (CtlException e) {
            return Optional.of(e);
        }
    }

    /**
     * Switches the context back to HTTP and stops using the token, which would be sent unencrypted. The token file is
     * kept.
     */
    public void disableTls() {
        Context stored = selected.stored();
        UnaryOperator<String> plain = url -> withScheme(url, false);
        Context open = new Context(
                stored.name(),
                stored.isProtected(),
                stored.clusterId(),
                stored.endpoints().stream().map(plain).toList(),
                Optional.empty(),
                ClientTlsFiles.NONE,
                stored.nodes().stream()
                        .map(node -> node.withUrl(plain.apply(node.http())))
                        .toList(),
                stored.prometheus());
        if (!open.equals(stored)) {
            selected.save(open);
            cluster.output().info("context " + open.name() + " now uses HTTP without a token");
        }
    }

    private static String withScheme(String url, boolean secure) {
        Endpoint current = Endpoint.parse(url);
        return current.secure() == secure ? url : new Endpoint(secure, current.host(), current.port()).toString();
    }
}
