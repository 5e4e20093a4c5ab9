package io.raftkv.ctl.service.credentials;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Renews node certificates from the context's CA that have less than a third of their validity remaining. Occasional
 * maintenance commands do this as a side task, and a failed renewal never fails the command.
 */
public record ExpiringCertificateRenewer(
        NodeCertificateProvisioner certificates, Output output, List<NodeEntry> nodes) {

    /**
     * Finds the certificates that are due for renewal, skipping unreachable hosts. No host is contacted if this machine
     * has no CA.
     */
    public static ExpiringCertificateRenewer of(
            NodeCertificateProvisioner certificates, Output output, Supplier<List<NodeEntry>> members) {
        List<NodeEntry> due = certificates.hasAuthority() ? findDue(certificates, output, members.get()) : List.of();
        return new ExpiringCertificateRenewer(certificates, output, due);
    }

    private static List<NodeEntry> findDue(
            NodeCertificateProvisioner certificates, Output output, List<NodeEntry> members) {
        try {
            CertificateAuthority authority = certificates.authority();
            return Parallel.filter(members, node -> isDue(certificates, authority, node));
        } catch (CtlException e) {
            output.warn("no certificate can be renewed: " + e.getMessage());
            return List.of();
        }
    }

    private static boolean isDue(
            NodeCertificateProvisioner certificates, CertificateAuthority authority, NodeEntry node) {
        try {
            return certificates
                    .directoryOf(node)
                    .nodeCertificate()
                    .filter(certificate ->
                            authority.hasSigned(certificate) && authority.shouldRenew(certificate, Instant.now()))
                    .isPresent();
        } catch (CtlException | UncheckedIOException unreachable) {
            return false;
        }
    }

    public boolean isAnyDue() {
        return !nodes.isEmpty();
    }

    public Optional<String> describe() {
        List<String> ids = nodes.stream().map(NodeEntry::id).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of("the certificates of " + String.join(", ", ids)
                        + " are renewed too: less than a third of their validity period is left");
    }

    public Plan addedTo(Plan plan) {
        return plan.withConsequencesAdded(describe().stream().toList());
    }

    public void renew() {
        for (NodeEntry node : nodes) {
            try {
                certificates.issue(node, List.of());
                output.done(node.id() + " has a new certificate");
            } catch (CtlException | UncheckedIOException e) {
                output.warn("the certificate of " + node.id() + " was not renewed: " + e.getMessage()
                        + command(". Try again: raftkvctl tls renew %s", node.id()));
            }
        }
    }
}
