package io.raftkv.ctl.base.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The validity period of the certificate that expires first in one of a node's chains, or of an
 * {@linkplain EtcdCertificateKind etcd client's certificate or CA}.
 *
 * @param notBefore the epoch if the agent is too old to report it, so that no threshold is capped
 */
public record CertificateExpiry(String file, Instant notBefore, Instant notAfter) {

    /** Returns one entry for each of an agent's certificate files, the earliest expiry first. */
    public static List<CertificateExpiry> of(MetricsSample metrics) {
        Map<String, Double> starts = metrics.byLabel("raftkv_tls_certificate_not_before_timestamp_seconds", "file");
        return metrics.byLabel("raftkv_tls_certificate_not_after_timestamp_seconds", "file").entrySet().stream()
                .filter(end -> end.getValue() > 0)
                .map(end -> new CertificateExpiry(
                        end.getKey(), instant(starts.getOrDefault(end.getKey(), 0.0)), instant(end.getValue())))
                .sorted(Comparator.comparing(CertificateExpiry::notAfter))
                .toList();
    }

    /** Returns empty for the node's own certificates. */
    public Optional<EtcdCertificateKind> etcdKind() {
        return EtcdCertificateKind.ofLabel(file);
    }

    public Duration remaining(Instant now) {
        return Duration.between(now, notAfter);
    }

    public boolean isWithin(CertificateExpiryThreshold threshold, Instant now) {
        Duration cap = Duration.between(notBefore, notAfter).dividedBy(threshold.validityDivisor);
        return remaining(now).compareTo(Duration.ofDays(threshold.days)) < 0
                && remaining(now).compareTo(cap) < 0;
    }

    private static Instant instant(double epochSeconds) {
        return Instant.ofEpochSecond(Math.round(epochSeconds));
    }
}
