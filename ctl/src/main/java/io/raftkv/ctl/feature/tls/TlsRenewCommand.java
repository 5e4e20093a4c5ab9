package io.raftkv.ctl.feature.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.IssuedCertificate;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code raftkvctl tls renew}. Nodes with old and new certificates accept each other, so a renewal can be
 * interrupted at any point and repeated.
 */
@Command(
        name = "renew",
        description = {
            "Renew node certificates, or rotate the CA.",
            "Renewed certificates keep their host names. Renewal needs no restart and also works for"
                    + " stopped nodes. Exits with code 3 if a node has not confirmed that it uses its new"
                    + " certificate."
        },
        footer = {"raftkvctl tls renew", "raftkvctl tls renew node2", "raftkvctl tls renew --new-ca"})
final class TlsRenewCommand extends ChangeCommand {
    @Parameters(
            paramLabel = "NODE",
            arity = "0..*",
            description = "Nodes whose certificates to renew (default: all nodes in the context).")
    private List<String> ids = List.of();

    @Option(
            names = "--new-ca",
            description = {
                "Rotate the CA on a running cluster. A final rolling restart removes the old CA. If clients must"
                        + " first be updated for the new CA, the command prints instructions and exits with code 3.",
                "If the command is interrupted, continue with 'raftkvctl op resume' or roll back with 'raftkvctl op"
                        + " abort'."
            })
    private boolean newCa;

    @Option(
            names = "--clients-ready",
            description = "With --new-ca, confirm that all clients are updated, and finish the rotation.")
    private boolean clientsReady;

    private record PendingRenewal(TlsDirectory there, List<String> hosts, CertificateReloadCheck uptake) {
        String id() {
            return there.node().id();
        }
    }

    /**
     * The result of renewing one node's certificate.
     *
     * @param sha256 the new certificate's fingerprint; this and {@code notAfterMs} are {@code null} if the node
     *     received no certificate
     */
    private record Outcome(String node, String sha256, Long notAfterMs, boolean inUse, String problem) {
        static Outcome failed(String node, CtlException e) {
            String remedy = e.remedy().map(text -> ". Remedy: " + text).orElse("");
            return new Outcome(node, null, null, false, node + " was not renewed: " + e.getMessage() + remedy);
        }
    }

    private record Renewal(List<Outcome> nodes) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (newCa ? !ids.isEmpty() : clientsReady) {
            throw CtlException.usage(
                    newCa
                            ? "--new-ca applies to all nodes, so you cannot select nodes"
                            : "--clients-ready requires --new-ca",
                    newCa ? CertificateAuthority.ROTATE_COMMAND : CaRotationOperation.CONTINUE_COMMAND);
        }
        return newCa ? rotateCa(invocation) : renew(invocation);
    }

    private Change rotateCa(Invocation invocation) throws IOException {
        CaRotationParameters parameters = new CaRotationPlanner(invocation).plan(clientsReady);
        CaRotationOperation kind = new CaRotationOperation(invocation);
        Consent consent =
                parameters.reach() == CaRotationStage.END ? Consent.toRestart(parameters.rolling()) : Consent.ALWAYS;
        return Change.operation(invocation, kind, kind.procedure(parameters), consent);
    }

    private Change renew(Invocation invocation) throws IOException {
        CertificateAuthority authority = invocation.certificates().authority();
        List<PendingRenewal> due = new ArrayList<>();
        List<Outcome> outcomes = new ArrayList<>();
        List<NodeEntry> nodes = ids.isEmpty()
                ? NodeArgument.members(invocation)
                : ids.stream().distinct().map(id -> invocation.node(id)).toList();
        for (NodeEntry node : nodes) {
            try {
                due.add(prepareRenewal(invocation, authority, node));
            } catch (CtlException e) {
                if (outcomes.size() == nodes.size() - 1) {
                    outcomes.forEach(other -> invocation.warn(other.problem()));
                    throw e; // every node failed, so this is not a partial success
                }
                outcomes.add(Outcome.failed(node.id(), e));
            }
        }
        return Change.printing(invocation, plan(invocation, due, outcomes), Consent.IF_PROTECTED, () -> {
            outcomes.addAll(Parallel.map(due, node -> renew(authority, node)));
            outcomes.sort(Comparator.comparing(Outcome::node));
            return printOutcomes(invocation, outcomes);
        });
    }

    private static PendingRenewal prepareRenewal(
            Invocation invocation, CertificateAuthority authority, NodeEntry node) {
        TlsDirectory tlsDirectory = new TlsDirectory(invocation.hosts(), node);
        Optional<X509Certificate> replaced = tlsDirectory.certificateToReplace(authority);
        if (replaced.isEmpty()) {
            throw tlsDirectory.missingCertificateError();
        }
        return new PendingRenewal(
                tlsDirectory,
                tlsDirectory.names(tlsDirectory.configuration(), replaced).all(),
                new CertificateReloadCheck(invocation.cluster(), tlsDirectory));
    }

    private static Plan plan(Invocation invocation, List<PendingRenewal> due, List<Outcome> skipped) {
        return new Plan(
                "Renew the certificates of " + invocation.context().name(),
                due.stream()
                        .map(node -> node.id() + ": replace "
                                + node.there().nodeFile().path() + ", for " + String.join(", ", node.hosts()))
                        .toList(),
                skipped.stream().map(Outcome::problem).toList());
    }

    private static Outcome renew(CertificateAuthority authority, PendingRenewal node) {
        IssuedCertificate issued = authority.issueForNode(node.id(), node.hosts());
        try {
            node.there().install(authority, issued);
        } catch (CtlException e) {
            return Outcome.failed(node.id(), e);
        }
        Optional<String> problem = node.uptake().await(issued.certificate());
        return new Outcome(
                node.id(),
                PemFiles.fingerprint(issued.certificate()),
                CertificateDateConverter.notAfterMillis(issued.certificate()),
                problem.isEmpty(),
                problem.orElse(null));
    }

    private static ExitCode printOutcomes(Invocation invocation, List<Outcome> outcomes) {
        Table table = Table.withHeadings("NODE", "NEW CERTIFICATE", "IN USE");
        for (Outcome each : outcomes) {
            table.row(
                    each.node(),
                    each.notAfterMs() == null
                            ? "none"
                            : "until " + CertificateDateConverter.toLocalDate(each.notAfterMs()),
                    each.inUse() ? "yes" : each.notAfterMs() == null ? "no" : "not confirmed");
        }
        invocation.print(CommandReport.of("Renewal", new Renewal(outcomes))
                .table(table)
                .names(outcomes.stream()
                        .filter(Outcome::inUse)
                        .map(Outcome::node)
                        .toList()));
        outcomes.stream().filter(each -> !each.inUse()).forEach(each -> invocation.warn(each.problem()));
        return outcomes.stream().allMatch(Outcome::inUse) ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
