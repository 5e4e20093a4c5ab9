package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.DesiredTlsSettings;
import io.raftkv.ctl.service.credentials.JwtSecretProvisioner;
import io.raftkv.ctl.service.credentials.NodeCertificateProvisioner;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.credentials.SecurityStage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The certificates and JWT secret to install on the hosts before the first phase of securing a cluster.
 *
 * @param certified the IDs of the nodes that get a certificate from the context's CA
 * @param moreNames additional names for those certificates
 * @param peerName the value for {@code raft.tls.peer_name}
 * @param withSecret the IDs of the nodes that get the secret
 */
record CredentialInstallPlan(List<String> certified, List<String> moreNames, String peerName, List<String> withSecret) {
    static final String JWT_SECRET_KEY = "auth.jwt_secret";

    static final CredentialInstallPlan NONE =
            new CredentialInstallPlan(List.of(), List.of(), NodeCertificateProvisioner.PEER_NAME, List.of());

    /**
     * Determines which credentials the hosts need.
     *
     * @param peerName the peer name that the operator specified, if any
     */
    static CredentialInstallPlan of(ClusterSecurity cluster, boolean withTls, Optional<String> peerName) {
        List<String> withSecret = needsSecret(cluster) ? cluster.ids() : List.of();
        List<SecurityMode> nodes = cluster.securityModes();
        if (!withTls || nodes.stream().flatMap(SecurityMode::ports).noneMatch(SecurityStage.OPEN::equals)) {
            return new CredentialInstallPlan(List.of(), List.of(), NONE.peerName, withSecret);
        }
        List<NodeEntry> entries = cluster.entries();
        NodeCertificateProvisioner certificates = cluster.invocation().certificates();
        List<Boolean> foreign = Parallel.map(entries, certificates::hasExternalCertificate);
        if (!foreign.contains(true)) {
            return new CredentialInstallPlan(
                    cluster.ids(),
                    loadBalancerHosts(cluster.invocation().context()),
                    peerName.orElse(NONE.peerName),
                    withSecret);
        }
        NodeEntry first = entries.get(foreign.indexOf(true));
        String foreignCaMessage = first.id() + " has a certificate in " + certificates.nodeFile(first)
                + " that was not issued by this context's CA";
        if (foreign.contains(false)) {
            throw CtlException.refused(
                    foreignCaMessage + ", and "
                            + entries.get(foreign.indexOf(false)).id() + " has no certificate from the same CA",
                    "install node.pem and ca.pem from that CA on every host, or move them away on every host");
        }
        if (peerName.isEmpty() && nodes.stream().anyMatch(node -> node.raft() == SecurityStage.OPEN)) {
            throw CtlException.usage(
                    foreignCaMessage + ". Anyone with a certificate from the same CA could impersonate a member",
                    "add --peer-name NAME, with a name that appears only in the members' certificates,"
                            + " such as '*.db.corp'");
        }
        return new CredentialInstallPlan(List.of(), List.of(), peerName.orElse(NONE.peerName), withSecret);
    }

    /**
     * Returns whether a secret must be distributed. A secret that all nodes already share is kept, regardless of its
     * source.
     */
    private static boolean needsSecret(ClusterSecurity cluster) {
        List<Optional<String>> fingerprints = cluster.members().stream()
                .map(member -> member.config().value(JWT_SECRET_KEY))
                .distinct()
                .toList();
        return fingerprints.contains(Optional.<String>empty()) || fingerprints.size() > 1;
    }

    /** Returns the hosts of the endpoints that do not belong to a node. */
    private static List<String> loadBalancerHosts(Context context) {
        List<String> nodeHosts = context.nodes().stream()
                .map(node -> Endpoint.parse(node.http()).host())
                .toList();
        return context.endpoints().stream()
                .map(url -> Endpoint.parse(url).host())
                .filter(host -> !nodeHosts.contains(host))
                .toList();
    }

    DesiredTlsSettings certificatesOf(Invocation invocation, String node) {
        return DesiredTlsSettings.of(invocation.hosts(), invocation.node(node), peerName);
    }

    List<Step> steps(Invocation invocation) {
        List<Step> steps = new ArrayList<>();
        if (!certified.isEmpty()) {
            steps.add(new IssueCertificates(invocation.certificates(), entries(invocation, certified), moreNames));
        }
        if (!withSecret.isEmpty()) {
            steps.add(JwtSecretProvisioner.distributionStep(invocation.hosts(), entries(invocation, withSecret)));
        }
        return steps;
    }

    private static List<NodeEntry> entries(Invocation invocation, List<String> ids) {
        return ids.stream().map(id -> invocation.node(id)).toList();
    }

    private record IssueCertificates(
            NodeCertificateProvisioner certificates, List<NodeEntry> nodes, List<String> moreNames) implements Step {
        @Override
        public String name() {
            return "make a CA and a certificate for each node, unless they are there";
        }

        @Override
        public String description() {
            return "create the CA and the node certificates, if they are missing";
        }

        @Override
        public boolean isComplete() {
            return !Parallel.map(nodes, certificates::hasValidCertificate).contains(false);
        }

        @Override
        public void execute(ProgressListener listener) {
            certificates.ensureAuthority();
            for (NodeEntry node : nodes) {
                listener.note(node.id());
                if (!certificates.hasValidCertificate(node)) {
                    certificates.issue(node, moreNames);
                }
            }
        }

        @Override
        public UndoResult undo(ProgressListener listener) {
            return UndoResult.undone("the CA and the certificates are kept for the next attempt");
        }
    }
}
