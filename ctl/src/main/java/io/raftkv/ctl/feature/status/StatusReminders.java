package io.raftkv.ctl.feature.status;

import static io.raftkv.ctl.base.remedy.ActionKind.COMMAND;
import static io.raftkv.ctl.base.remedy.ActionKind.INSPECT;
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
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgent;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgentSelector;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import java.time.Duration;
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
    private static final String TOKEN_EXPIRY_METRIC = "raftkv_token_expiry_timestamp_seconds";
    private static final Duration TOKEN_WARNING_PERIOD = Duration.ofDays(14);
    private static final Remedy RENEW_NODE_CERTIFICATE = REPAIR_HOST
            .run("raftkvctl tls renew")
            .comment("if an external CA issued the certificate, renew it with that CA");

    private StatusReminders() {}

    private record NodeReminders(
            String node, List<ClusterFinding> certificates, Optional<Duration> token, Optional<StalledBackup> backup) {}

    static List<ClusterFinding> of(Invocation invocation, ClusterStatus status) {
        List<NodeReminders> reminders =
                Parallel.map(ResponsiveAgentSelector.of(invocation::agentOf, status), StatusReminders::reminders);
        List<ClusterFinding> findings = new ArrayList<>();
        reminders.forEach(each -> findings.addAll(each.certificates()));
        reminders.stream()
                .flatMap(each -> each.token().stream())
                .min(Comparator.naturalOrder())
                .filter(remaining -> remaining.compareTo(TOKEN_WARNING_PERIOD) < 0)
                .ifPresent(remaining -> findings.add(warning(
                        FindingCode.TOKEN_EXPIRY,
                        null,
                        "a token that is in use " + describe(remaining),
                        INSPECT.run("raftkvctl token list").then(COMMAND.run("raftkvctl token rotate NAME")))));
        reminders.stream()
                .filter(each -> each.node().equals(status.leader()))
                .flatMap(each -> each.backup().stream())
                .forEach(backup -> findings.add(
                        warning(FindingCode.BACKUP_LAGGING, null, backup.describe(), StalledBackup.REMEDY)));
        return findings;
    }

    private static NodeReminders reminders(ResponsiveAgent agent) {
        String node = agent.node().id();
        try {
            MetricsSample metrics = MetricsSample.parse(agent.client().metrics());
            return new NodeReminders(
                    node,
                    expiringCertificates(node, metrics),
                    remaining(metrics, TOKEN_EXPIRY_METRIC),
                    StalledBackup.of(metrics));
        } catch (CtlException unavailable) {
            return new NodeReminders(node, List.of(), Optional.empty(), Optional.empty());
        }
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
                        FindingCode.CERTIFICATE, node, subject + " " + describe(expiry.remaining(now)), remedy));
            }
        }
        return findings;
    }

    private static Optional<Duration> remaining(MetricsSample metrics, String metric) {
        return metrics.min(metric)
                .filter(seconds -> seconds > 0)
                .map(seconds -> Duration.between(Instant.now(), Instant.ofEpochSecond(Math.round(seconds))));
    }

    private static String describe(Duration remaining) {
        return remaining.isNegative() ? "has expired" : "expires in " + HumanDuration.format(remaining);
    }

    private static ClusterFinding warning(FindingCode code, String node, String evidence, Remedy remedy) {
        return new ClusterFinding(FindingSeverity.WARNING, code, node, evidence, remedy);
    }
}
