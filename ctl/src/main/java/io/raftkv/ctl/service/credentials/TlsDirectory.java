package io.raftkv.ctl.service.credentials;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.UncheckedIo;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The {@code tls/} directory next to a node's configuration on its host. {@code node.pem} holds both the certificate
 * and the key, so that they are replaced atomically, and {@code ca.pem} holds the trusted CAs. The agent does not need
 * to be running.
 */
public final class TlsDirectory {
    private static final List<String> ADDRESSES =
            List.of("server.advertise_http", "server.http_addr", "raft.advertise_addr", "raft.raft_addr");
    private static final String MKDIR_SCRIPT = "[ -d \"$1\" ] || { mkdir -m 755 -- \"$1\" && sync -- \"$1/..\"; }";

    private final HostConnector hosts;
    private final NodeEntry node;
    private final Host host;
    private final boolean playground;
    private final Path configDirectory;

    public TlsDirectory(HostConnector hosts, NodeEntry node) {
        this.hosts = hosts;
        this.node = node;
        this.host = hosts.host(node);
        this.configDirectory = hosts.service(node).configDirectory();
        this.playground = !configDirectory.equals(HostService.DEFAULT_CONFIG_DIRECTORY);
    }

    public NodeEntry node() {
        return node;
    }

    public RemoteFile nodeFile() {
        return file("tls/node.pem");
    }

    public RemoteFile caFile() {
        return file("tls/" + CertificateAuthority.CERTIFICATE);
    }

    /**
     * Returns a file on the host.
     *
     * @param path an absolute path, or one relative to the configuration directory
     */
    public RemoteFile file(String path) {
        return new RemoteFile(host, configDirectory.resolve(path).toString());
    }

    /** Reads the node's configuration file, using the defaults if it does not exist. */
    public ConfigFile configuration() {
        RemoteFile file = file("config.yaml");
        return ConfigFile.read(file.path(), file.bytesIfExists().orElse(new byte[0]));
    }

    /** Returns the certificates in a file, or an empty list if the file does not exist. */
    public List<X509Certificate> certificates(RemoteFile file) {
        Optional<byte[]> saved = file.bytesIfExists();
        try {
            return saved.isEmpty() ? List.of() : PemFiles.certificates(Path.of(file.path()), saved.get());
        } catch (IOException e) {
            throw new CtlException(
                    ExitCode.REFUSED, node.id() + ": " + ErrorMessages.of(e), damagedFileRemedy(file), e);
        }
    }

    /** Returns the node's leaf certificate, if it has one. */
    public Optional<X509Certificate> nodeCertificate() {
        return chain(nodeFile()).map(CertificateChain::leaf);
    }

    /** Returns the chain in a certificate file, or nothing if the file does not exist. */
    public Optional<CertificateChain> chain(RemoteFile file) {
        List<X509Certificate> unsorted = certificates(file);
        return unsorted.isEmpty() ? Optional.empty() : Optional.of(CertificateChain.of(unsorted));
    }

    public boolean trusts(X509Certificate authority) {
        return certificates(caFile()).contains(authority);
    }

    /**
     * Returns the certificate that a new one would replace.
     *
     * @throws CtlException if another CA signed it, because the other members may trust only that CA
     */
    public Optional<X509Certificate> certificateToReplace(CertificateAuthority authority) {
        Optional<X509Certificate> nodeCertificate = nodeCertificate();
        if (nodeCertificate.isPresent() && !authority.hasSigned(nodeCertificate.get())) {
            throw CtlException.refused(
                    node.id() + ": " + nodeFile().path() + " is signed by "
                            + CertificateNames.issuer(nodeCertificate.get()) + ", which is not the CA in "
                            + authority.directory(),
                    canRotateWith(authority)
                            ? "continue the CA rotation: " + CertificateAuthority.ROTATE_COMMAND
                            : "if another administrator has rotated the CA, import the new recovery kit: raftkvctl kit"
                                    + " import FILE; otherwise renew it with the CA that issued it, or switch to a new"
                                    + " CA: raftkvctl tls init --replace");
        }
        return nodeCertificate;
    }

    private boolean canRotateWith(CertificateAuthority authority) {
        List<X509Certificate> signers = signers();
        List<X509Certificate> known = new LocalCaRotator(authority.directory()).known();
        boolean rotating = known.size() > 1;
        return rotating
                ? !signers.isEmpty() && known.containsAll(signers)
                : signers.contains(authority.own().certificate());
    }

    private String damagedFileRemedy(RemoteFile file) {
        return hosts.manualCommand(node, command("mv %s %s", file.path(), file.path() + ".damaged"))
                + command("; then: raftkvctl tls add %s", node.id());
    }

    /** Returns the node's known host names and all names in its previous certificate. */
    public SubjectAltNames names(ConfigFile configuration, Optional<X509Certificate> certificateToReplace) {
        SubjectAltNames names = new SubjectAltNames(node.id()).add(node);
        ADDRESSES.forEach(key -> configuration.value(key).ifPresent(names::addHostOf));
        // A node that advertises no address uses its host name.
        names.add(host.require(HostCommand.of("uname", "-n")).text().strip());
        certificateToReplace.ifPresent(
                old -> UncheckedIo.get(() -> CertificateNames.of(old)).names().forEach(names::add));
        return names;
    }

    /**
     * Installs a certificate. Its CA is added to the trusted CAs first, because the agent would otherwise reject the
     * certificate.
     */
    public void install(CertificateAuthority authority, IssuedCertificate issued) {
        RemoteFilePermissions permissions = permissions();
        trust(List.of(authority.own().certificate()));
        write(nodeFile(), authority.pem(issued), permissions);
    }

    /** Adds CAs to those that the node already trusts. */
    public void trust(List<X509Certificate> authorities) {
        List<X509Certificate> before = certificates(caFile());
        if (!before.containsAll(authorities)) {
            trustOnly(Stream.concat(before.stream(), authorities.stream()).distinct());
        }
    }

    public void distrust(Predicate<X509Certificate> filter) {
        List<X509Certificate> before = certificates(caFile());
        if (before.stream().anyMatch(filter)) {
            trustOnly(before.stream().filter(filter.negate()));
        }
    }

    private void trustOnly(Stream<X509Certificate> authorities) {
        write(caFile(), CertificateAuthority.text(authorities.toList()), worldReadable(permissions()));
    }

    /** Returns the certificates in {@code ca.pem} as PEM text, without any other content of the file. */
    String trustedPem() {
        return CertificateAuthority.text(certificates(caFile()));
    }

    /** Returns the CAs in {@code ca.pem} that signed a certificate in the node's chain. */
    public List<X509Certificate> signers() {
        List<X509Certificate> chain = certificates(nodeFile());
        return certificates(caFile()).stream()
                .filter(each -> chain.stream().anyMatch(link -> PemFiles.isSignedByAny(link, List.of(each))))
                .toList();
    }

    public CtlException missingCertificateError() {
        return CtlException.notFound(
                node.id() + ": there is no " + nodeFile().path(), command("raftkvctl tls add %s", node.id()));
    }

    static RemoteFilePermissions worldReadable(RemoteFilePermissions permissions) {
        return new RemoteFilePermissions("644", permissions.owner());
    }

    /**
     * Returns the current permissions of {@code node.pem} or, for a new file, permissions that let only the agent read
     * it.
     */
    public RemoteFilePermissions permissions() {
        if (exists(nodeFile())) {
            return nodeFile().permissions();
        }
        if (playground) {
            return new RemoteFilePermissions(
                    "600", file("config.yaml").permissions().owner());
        }
        if (!host.run(HostCommand.of("getent", "group", "raftkv")).isSuccess() || !exists(file("."))) {
            throw CtlException.refused(
                    node.id() + ": the raftkv-agent package is not installed on the host",
                    "install it first, or write the certificate to a file and copy it yourself: "
                            + command("raftkvctl tls add %s --out %s", node.id(), node.id() + ".pem"));
        }
        return RemoteFilePermissions.CONFIG_FILE;
    }

    public void write(RemoteFile file, String text, RemoteFilePermissions permissions) {
        host.require(
                host.privileged("sh", "-c", MKDIR_SCRIPT, "make", file("tls").path()));
        (exists(file) ? file.resolveLinks() : file).write(text, permissions);
    }

    /** Writes a file that contains no private key. */
    public void writePublic(RemoteFile file, String text) {
        write(file, text, worldReadable(permissions()));
    }

    public boolean exists(RemoteFile file) {
        return host.run(host.privileged("test", "-e", file.path())).isSuccess();
    }
}
