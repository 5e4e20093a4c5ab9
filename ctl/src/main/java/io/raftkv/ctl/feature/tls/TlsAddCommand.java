package io.raftkv.ctl.feature.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.context.StagedSecretFile;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.SubjectAltNames;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl tls add}. */
@Command(
        name = "add",
        description = {
            "Issue a node or client certificate from this context's CA.",
            "The certificate is valid for 825 days. A node's certificate is copied over SSH to"
                    + " /etc/raftkv/tls on its host, and keeps the host names of the certificate that it"
                    + " replaces. The node's configuration is not changed."
        },
        footer = {
            "raftkvctl tls add node1 --name kv.example.com",
            "raftkvctl tls add --client billing --out billing.pem"
        })
final class TlsAddCommand extends ChangeCommand {
    @Parameters(paramLabel = "NODE", arity = "0..1", description = "Node ID.")
    private String node;

    @Option(
            names = "--name",
            paramLabel = "HOST",
            split = ",",
            description = "Additional host name or IP address for the certificate, such as a load balancer's.")
    private List<String> more = List.of();

    @Option(
            names = "--client",
            paramLabel = "NAME",
            description = "Issue a client certificate, for nodes that set 'tls.client_auth'. Requires --out.")
    private String client;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the certificate and key to this new file instead of copying them to the node's"
                    + " host. The file is readable only by you.")
    private Path out;

    /**
     * Describes the issued certificate.
     *
     * @param file the file that contains the certificate and key
     */
    private record IssueResult(
            String name, String file, String ca, String sha256, long notAfterMs, List<String> names) {
        static IssueResult of(String name, String file, String ca, IssuedCertificate issued, List<String> names) {
            return new IssueResult(
                    name,
                    file,
                    ca,
                    PemFiles.fingerprint(issued.certificate()),
                    CertificateDateConverter.notAfterMillis(issued.certificate()),
                    names);
        }

        CommandReport report() {
            String hosts = names.isEmpty() ? "" : ", for " + String.join(", ", names);
            return CommandReport.of("Certificate", this)
                    .line(
                            name,
                            " has a certificate valid until ",
                            CertificateDateConverter.toLocalDate(notAfterMs),
                            hosts)
                    .line("certificate and key: ", file)
                    .line("CA: ", ca)
                    .name(name);
        }
    }

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        checkUsage();
        CertificateAuthority authority = invocation.certificates().authority();
        if (out != null) {
            return writeToFile(invocation, authority);
        }
        invocation.latestStatus().requireOwnCluster(); // The host may serve another cluster by now.
        return installOnHost(invocation, authority);
    }

    private void checkUsage() {
        if ((node == null) == (client == null) || (node == null ? client : node).isBlank()) {
            throw CtlException.usage(
                    "specify either a node or a client",
                    "raftkvctl tls add NODE, or: raftkvctl tls add --client NAME --out FILE");
        }
        if (client != null && (out == null || !more.isEmpty())) {
            throw CtlException.usage(
                    "a client certificate requires --out and cannot have host names",
                    "raftkvctl tls add --client NAME --out FILE");
        }
        for (String host : more) {
            if (!CertificateNames.isHost(host)) {
                throw CtlException.usage(
                        "'" + host + "' is not a valid host name or IP address",
                        "use ASCII, without a scheme or port: --name kv.example.com");
            }
        }
        if (Path.of("-").equals(out)) {
            throw CtlException.usage("a private key cannot be written to standard output", "specify a file with --out");
        }
        if (out != null && Files.exists(out)) {
            throw CtlException.refused(out + " already exists", "specify another file");
        }
    }

    private Change writeToFile(Invocation invocation, CertificateAuthority authority) throws IOException {
        String name = node == null ? client : node;
        List<String> hosts = node == null ? List.of() : nodeNames(invocation);
        Plan plan = plan(invocation, name, hosts, List.of("write certificate and key to " + out));
        return Change.printing(invocation, plan, Consent.IF_PROTECTED, () -> {
            IssuedCertificate issued =
                    node == null ? authority.issueForClient(client) : authority.issueForNode(node, hosts);
            StagedSecretFile.write(out, authority.pem(issued));
            invocation.print(IssueResult.of(
                            name, out.toString(), authority.certificateFile().toString(), issued, hosts)
                    .report());
            if (node == null) {
                invocation.info("this certificate also grants access to any Raft port that trusts this CA, unless the"
                        + " node sets raft.tls.peer_name: " + CertificateAuthority.MEMBER_NAME);
            }
            return ExitCode.OK;
        });
    }

    private Change installOnHost(Invocation invocation, CertificateAuthority authority) throws IOException {
        TlsDirectory tlsDirectory = invocation.tlsDirectory(node);
        Optional<TlsDirectory> rejecting = invocation
                .certificates()
                .findRejectingMember(tlsDirectory, authority, () -> runningMembers(invocation));
        List<String> hosts = withExtraNames(tlsDirectory.names(
                tlsDirectory.configuration(),
                rejecting.isPresent() ? tlsDirectory.nodeCertificate() : tlsDirectory.certificateToReplace(authority)));
        CertificateReloadCheck reloadCheck = new CertificateReloadCheck(invocation.cluster(), tlsDirectory);
        String file = tlsDirectory.nodeFile().path();
        String ca = tlsDirectory.caFile().path();
        List<String> steps = List.of(
                rejecting.isPresent()
                        ? node + ": set the stale certificate aside, and copy a member's CAs to " + ca
                        : node + ": add the CA to " + ca + " if it is missing",
                node + ": write certificate and key to " + file);
        return Change.printing(invocation, plan(invocation, node, hosts, steps), Consent.IF_PROTECTED, () -> {
            IssuedCertificate issued = authority.issueForNode(node, hosts);
            rejecting.ifPresent(member -> invocation.certificates().resetTrust(tlsDirectory, member));
            tlsDirectory.install(authority, issued);
            invocation.print(IssueResult.of(node, file, ca, issued, hosts).report());
            if (reloadCheck.usesCertificateFile()) {
                return awaitReload(invocation, reloadCheck, issued);
            }
            invocation.info(
                    rejecting.isPresent()
                            ? node + " uses the new certificate when it starts"
                            : node + " does not report using this file. To enable TLS: raftkvctl access enable");
            return ExitCode.OK;
        });
    }

    private ExitCode awaitReload(Invocation invocation, CertificateReloadCheck check, IssuedCertificate issued) {
        Optional<String> problem = check.await(issued.certificate());
        problem.ifPresentOrElse(invocation::warn, () -> invocation.success(node + " uses the new certificate"));
        return problem.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private static List<NodeEntry> runningMembers(Invocation invocation) {
        return invocation.clusterProbe().collect().members().stream()
                .filter(NodeStatus::votes)
                .flatMap(member -> invocation.context().node(member.id()).stream())
                .toList();
    }

    private List<String> withExtraNames(SubjectAltNames names) {
        more.forEach(names::add);
        return names.all();
    }

    private List<String> nodeNames(Invocation invocation) {
        SubjectAltNames names = new SubjectAltNames(node);
        invocation.context().node(node).ifPresent(names::add);
        return withExtraNames(names);
    }

    private static Plan plan(Invocation invocation, String name, List<String> hosts, List<String> steps) {
        return new Plan(
                "Issue a certificate for " + name + " in "
                        + invocation.context().name(),
                steps,
                hosts.isEmpty() ? List.of() : List.of("the certificate is valid for " + String.join(", ", hosts)));
    }
}
