package io.raftkv.ctl.service.credentials;

import io.raftkv.config.ConfigFile;
import io.raftkv.config.ValueParsers;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.ServiceEnvFile;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The secrets and private keys on a node's host, including their copies. */
public record HostCredentials(HostConnector hosts, NodeEntry node) {
    /** Returns whether a wipe deletes the node's credentials, and warns about the files that it leaves. */
    public boolean planDeletion(Output output) {
        // A second service on a host has its own configuration, and the usual directory belongs to the first.
        if (hosts.isPlayground(node)
                || (!node.serviceName().equals(NodeEntry.SERVICE)
                        && !tls().configuration().value("raft.node_id").equals(Optional.of(node.id())))) {
            output.warn(node.id() + " keeps its credentials, because it is not configured in /etc/raftkv");
            return false;
        }
        Stream.concat(keys().filter(key -> !isIssued(key)), run("others", Stream.empty()))
                .forEach(file -> output.warn(node.id() + " keeps " + file
                        + ", which holds or names a credential that you must delete yourself"));
        return true;
    }

    public boolean areDeleted() {
        return run("secrets", Stream.empty()).findAny().isEmpty() && keys().noneMatch(this::isIssued);
    }

    /** Deletes the JWT secrets, the cluster tokens, and the node keys that raftkvctl issued. */
    public void delete() {
        run("delete", keys().filter(this::isIssued));
    }

    /** Returns whether the host has a certificate if the member does, and accepts exactly the member's secrets and CAs. */
    public boolean match(NodeEntry member) {
        return comparable().equals(new HostCredentials(hosts, member).comparable());
    }

    private List<Object> comparable() {
        String environment = new ServiceEnvFile(hosts, node).text();
        return List.of(
                ServiceEnvFile.valueIn(environment, ServiceEnvFile.SECRET).map(ValueParsers::unquote),
                ServiceEnvFile.valueIn(environment, ServiceEnvFile.SECOND_SECRET)
                        .map(ValueParsers::unquote),
                Set.copyOf(tls().certificates(tls().caFile())),
                tls().exists(tls().nodeFile()));
    }

    private Stream<String> keys() {
        ConfigFile configuration = tls().configuration();
        return run("keys", Stream.of("tls.key", "raft.tls.key").flatMap(key -> configuration.value(key).stream()));
    }

    private boolean isIssued(String key) {
        try {
            X509Certificate certificate =
                    PemFiles.certificates(Path.of(key), tls().file(key).bytes()).get(0);
            return NodeCertificateProvisioner.isFromBuiltInCa(certificate)
                    && CertificateNames.of(certificate).names().contains(CertificateAuthority.MEMBER_NAME);
        } catch (IOException noCertificate) {
            return false;
        }
    }

    private TlsDirectory tls() {
        return new TlsDirectory(hosts, node);
    }

    private Stream<String> run(String function, Stream<String> files) {
        Host host = hosts.host(node);
        String script = ShellScript.load("host-credentials.sh");
        String directory = hosts.service(node).configDirectory().toString();
        Stream<String> command = Stream.of("sh", "-c", script, "credentials", directory, node.serviceName(), function);
        return host.require(host.privileged(Stream.concat(command, files).toArray(String[]::new))).lines().stream()
                .distinct();
    }
}
