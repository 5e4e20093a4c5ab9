package io.raftkv.ctl.feature.kit;

import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.service.kit.RecoveryKit;
import io.raftkv.tls.CertificateNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Describes a recovery kit without its secrets.
 *
 * @param ca the signing CA's name, or {@code null} if the kit has no CA
 */
record KitSummary(
        String file,
        String context,
        String clusterId,
        long createdMs,
        boolean requiresTokens,
        String ca,
        List<String> nodes,
        List<KitSummary.RepositorySummary> repositories) {
    record RepositorySummary(String name, String address, String keyId) {}

    static CommandReport report(Path file, RecoveryKit kit) throws IOException {
        KitSummary summary = new KitSummary(
                file.toString(),
                kit.context().name(),
                kit.clusterId(),
                kit.createdMs(),
                kit.requiresTokens(),
                kit.authority().map(CertificateNames::issuer).orElse(null),
                kit.nodeIds(),
                kit.repositories().stream()
                        .map(each -> new RepositorySummary(each.name(), each.address(), each.keyId()))
                        .toList());
        CommandReport report = CommandReport.of("RecoveryKit", summary)
                .name(summary.file)
                .line(summary.file, " is a recovery kit for ", summary.context, ", created " + kit.created())
                .line("  cluster     " + summary.clusterId, summary.requiresTokens ? ", secured" : ", unsecured")
                .line("  nodes       ", String.join(", ", summary.nodes))
                .line("  CA          ", summary.ca == null ? "none" : summary.ca);
        summary.repositories.forEach(each -> report.line(
                "  repository  ",
                each.name(),
                "  ",
                each.address(),
                each.keyId() == null ? "  no key" : "  key " + each.keyId()));
        return report;
    }
}
