package io.raftkv.ctl.feature.status;

import static io.raftkv.ctl.base.remedy.ActionKind.MANUAL;
import static io.raftkv.ctl.base.remedy.ActionKind.REPAIR_HOST;

import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.CertificateExpiryThreshold;
import io.raftkv.ctl.base.client.EtcdCertificateKind;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.Expiry;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgent;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Warns about certificates and tokens that expire soon and about a stalled backup, based on the agents' metrics. The
 * warnings do not affect the health verdict.
 */
final class StatusReminders {
    private static final Remedy RENEW_NODE_CERTIFICATE = REPAIR_HOST
            .run("raftkvctl tls renew")
            .comment("if an external CA issued the certificate, renew it with that CA");

    private StatusReminders() {}

    private record NodeMetrics(String id, MetricsSample metrics) {}

    static List<ClusterFinding> of(Invocation invocation, ClusterStatus status) {
        List<NodeMetrics> nodes =
                Parallel.map(ResponsiveAgent.select(invocation::agentOf, status), StatusReminders::read).stream()
                        .flatMap(Optional::stream)
                        .toList();
        List<ClusterFinding> findings = new ArrayList<>();
        nodes.forEach(node -> findings.addAll(expiringCertificates(node.id(), node.metrics())));
        nodes.stream()
                .flatMap(node -> Expiry.ofTokenInUse(node.metrics()).stream())
                .min(Comparator.comparing(Expiry::remaining))
                .ifPresent(token -> findings.add(warning(
                        FindingCode.TOKEN_EXPIRY,
                        null,
                        token.describe("a token that is in use"),
                        Expiry.ROTATE_TOKEN)));
        nodes.stream()
                .filter(node -> node.id().equals(status.leader()))
                .flatMap(node -> StalledBackup.of(node.metrics()).stream())
                .forEach(backup -> findings.add(
                        warning(FindingCode.BACKUP_LAGGING, null, backup.describe(), StalledBackup.REMEDY)));
        return findings;
    }

    private static Optional<NodeMetrics> read(ResponsiveAgent agent) {
        return BestEffort.get(() -> new NodeMetrics(
                agent.node().id(), MetricsSample.parse(agent.client().metrics())));
    }

    /** Returns one warning for each kind of certificate, because each kind has its own remedy. */
    private static List<ClusterFinding> expiringCertificates(String node, MetricsSample metrics) {
        Instant now = Instant.now();
        Set<String> reported = new HashSet<>();
        List<ClusterFinding> findings = new ArrayList<>();
        for (CertificateExpiry expiry : CertificateExpiry.of(metrics)) {
            String subject =
                    expiry.etcdKind().map(EtcdCertificateKind::description).orElse("the certificate");
            Remedy remedy = expiry.etcdKind()
                    .map(kind -> MANUAL.instruct(kind.remedy()))
                    .orElse(RENEW_NODE_CERTIFICATE);
            if (expiry.isWithin(CertificateExpiryThreshold.NOTICE, now) && reported.add(subject)) {
                findings.add(warning(
                        FindingCode.CERTIFICATE, node, new Expiry(expiry.remaining(now)).describe(subject), remedy));
            }
        }
        return findings;
    }

    private static ClusterFinding warning(FindingCode code, String node, String evidence, Remedy remedy) {
        return new ClusterFinding(FindingSeverity.WARNING, code, node, evidence, remedy);
    }
}
