package io.raftkv.ctl.feature.etcd;

import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.revisions.RevisionHistoryEnabler;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl etcd enable}. The revision history is enabled last, because that step has no rollback. */
@Command(
        name = "enable",
        description = {
            "Serve etcd's v3 API on a separate port of every member (experimental).",
            "Opens the port with a rolling restart, raises limits.max_request_size for etcd's largest values, and enables the revision history, which prevents a downgrade.",
            "Without SSH, as in containers, configure and restart the nodes first. The command then checks their settings and enables the history.",
            "The command is safe to repeat, and restarts only the nodes whose settings change. Replacing the client CA needs no restart. If the command is interrupted, run 'raftkvctl op resume' and then repeat the command."
        },
        footer = {"raftkvctl etcd enable --dry-run", "raftkvctl etcd enable --client-ca /etc/kubernetes/pki/etcd/ca.crt"
        })
final class EtcdEnableCommand extends SetupCommand {
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description = "Port for etcd clients (default: the current port, initially " + EtcdSetupPlanner.DEFAULT_PORT
                    + ").")
    private Integer port;

    @Option(
            names = "--client-ca",
            paramLabel = "FILE",
            description =
                    "Require a client certificate from one of the CAs in this PEM file. Replaces the current client CAs.")
    private Path clientCa;

    @Option(
            names = "--revision-above",
            paramLabel = "N",
            description = "Make all later revisions exceed N. When you migrate from etcd, pass its last revision.")
    private Long revisionAbove;

    @Option(
            names = "--nested-transactions",
            description = "Enable nested transactions now, and not at their first use. Patroni needs them.")
    private boolean nestedTransactions;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (port != null && (port < 1 || port > PORT_MAX)) {
            throw CtlException.usage("--port must be between 1 and " + PORT_MAX);
        }
        if (revisionAbove != null && revisionAbove < 0) {
            throw CtlException.usage("--revision-above must not be negative");
        }
        Optional<String> authorities = clientCa == null ? Optional.empty() : Optional.of(readClientCa());
        ClusterStatus status = invocation.clusterProbe().collect();
        RevisionHistoryEnabler history = new RevisionHistoryEnabler(
                new RevisionsClient(invocation.client()),
                new RevisionSettings(null, null, revisionAbove, nestedTransactions ? true : null));
        Optional<Plan> historyPlan = history.plan(status);
        List<EtcdNodeSetup> nodes =
                new EtcdSetupPlanner(invocation, status).plan(Optional.ofNullable(port), authorities);
        List<EtcdNodeSetup> withoutCa =
                nodes.stream().filter(EtcdNodeSetup::needsClientCa).toList();
        List<EtcdNodeSetup> restarted =
                nodes.stream().filter(node -> !node.edits().isEmpty()).toList();
        EtcdPortOperation operation = new EtcdPortOperation(invocation);
        Optional<EtcdPortOperation.Parameters> rollout =
                restarted.isEmpty() ? Optional.empty() : Optional.of(operation.parameters(status, restarted));

        Plan plan = accessPlan(invocation.context(), nodes, withoutCa);
        plan = rollout.map(operation::plan).map(plan::followedBy).orElse(plan);
        plan = historyPlan.map(plan::followedBy).orElse(plan);
        if (plan.steps().isEmpty()) {
            invocation.info("nothing to change");
            return Change.none(invocation, EtcdStatusCommand.report(invocation));
        }
        Consent consent =
                rollout.map(restarts -> Consent.toRestart(restarts.rolling())).orElse(Consent.ALWAYS);
        return Change.of(invocation, plan, consent.showingConsequences(), () -> {
            for (EtcdNodeSetup node : withoutCa) {
                node.installClientCa();
                invocation.success(describeInstallation(node));
            }
            if (rollout.isPresent()) {
                operation.execute(rollout.get());
            }
            if (historyPlan.isPresent()) {
                history.enable();
            }
            return EtcdStatusCommand.report(invocation);
        });
    }

    /** Returns only the certificates, so that a private key in the same file is never copied to a node. */
    private String readClientCa() throws IOException {
        List<X509Certificate> certificates = PemFiles.certificates(clientCa);
        if (certificates.stream()
                .anyMatch(each -> each.getBasicConstraints() < 0 && !PemFiles.isSignedByAny(each, List.of(each)))) {
            throw CtlException.usage(
                    clientCa + " contains a certificate that is not a CA",
                    "specify the CA that signed the client's certificate");
        }
        return CertificateAuthority.text(certificates);
    }

    private static Plan accessPlan(Context context, List<EtcdNodeSetup> nodes, List<EtcdNodeSetup> withoutCa) {
        List<String> consequences = new ArrayList<>();
        if (!withoutCa.isEmpty()) {
            consequences.add("new connections to the etcd port need a certificate from the installed client CA");
        } else if (nodes.stream().noneMatch(EtcdNodeSetup::requiresCertificate)) {
            consequences.add(
                    nodes.stream().allMatch(EtcdNodeSetup::requiresAuthentication)
                            ? "etcd clients log in with a token's name and secret; Kubernetes needs --client-ca instead"
                            : "UNSECURED: etcd clients need no token to read and change every key");
        }
        if (context.hasHostAccess()) {
            consequences.add(
                    "an existing recovery kit lacks these settings; replace it: raftkvctl kit create FILE --replace");
        }
        return new Plan(
                "Enable the etcd API in " + context.name(),
                withoutCa.stream().map(EtcdEnableCommand::describeInstallation).toList(),
                consequences);
    }

    private static String describeInstallation(EtcdNodeSetup node) {
        return node.id() + ": install the client CA as " + node.caFile().path();
    }
}
