package io.raftkv.ctl.feature.status;

import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.client.CertificateExpiryThreshold;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgent;
import io.raftkv.ctl.service.diagnosis.ResponsiveAgents;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Certificates and tokens that end soon, from the agents' metrics. They leave the verdict as it is. */
final class ExpiryWarnings {
    private static final String TOKEN_END = "raftkv_token_expiry_timestamp_seconds";
    private static final Duration TOKEN_NOTICE = Duration.ofDays(14);

    private ExpiryWarnings() {}

    private record NodeExpiries(String node, Optional<Duration> certificate, Optional<Duration> token) {}

    static List<ClusterFinding> of(Invocation invocation, ClusterStatus status) {
        List<NodeExpiries> ends = Parallel.each(ResponsiveAgents.of(invocation::agentOf, status), ExpiryWarnings::ends);
        List<ClusterFinding> findings = new ArrayList<>();
        for (NodeExpiries each : ends) {
            each.certificate()
                    .ifPresent(left -> findings.add(reminder(
                            "CERTIFICATE",
                            each.node(),
                            "the certificate " + words(left),
                            "raftkvctl tls renew   # if an external CA issued the certificate, renew it"
                                    + " with that CA")));
        }
        ends.stream()
                .flatMap(each -> each.token().stream())
                .min(Comparator.naturalOrder())
                .filter(left -> left.compareTo(TOKEN_NOTICE) < 0)
                .ifPresent(left -> findings.add(reminder(
                        "TOKEN_EXPIRY",
                        null,
                        "a token that is in use " + words(left),
                        "raftkvctl token list; then: raftkvctl token rotate NAME")));
        return findings;
    }

    private static NodeExpiries ends(ResponsiveAgent agent) {
        String node = agent.node().id();
        try {
            MetricsSample figures = MetricsSample.parse(agent.client().metrics());
            return new NodeExpiries(node, expiringCertificate(figures), left(figures, TOKEN_END));
        } catch (CtlException notTold) {
            return new NodeExpiries(node, Optional.empty(), Optional.empty());
        }
    }

    private static Optional<Duration> expiringCertificate(MetricsSample metrics) {
        Instant now = Instant.now();
        return CertificateExpiry.of(metrics).stream()
                .filter(expiry -> expiry.isWithin(CertificateExpiryThreshold.NOTICE, now))
                .map(expiry -> expiry.remaining(now))
                .findFirst();
    }

    private static Optional<Duration> left(MetricsSample figures, String metric) {
        return figures.smallest(metric)
                .filter(seconds -> seconds > 0)
                .map(seconds -> Duration.between(Instant.now(), Instant.ofEpochSecond(Math.round(seconds))));
    }

    private static String words(Duration left) {
        return left.isNegative() ? "has expired" : "expires in " + HumanDuration.of(left);
    }

    private static ClusterFinding reminder(String code, String node, String evidence, String remedy) {
        return new ClusterFinding(FindingSeverity.WARNING, node, new HealthProblem(code, evidence, remedy));
    }
}
