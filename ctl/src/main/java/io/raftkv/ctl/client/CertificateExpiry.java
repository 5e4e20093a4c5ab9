package io.raftkv.ctl.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The validity period of the certificate that expires first in one of a node's chains.
 *
 * @param notBefore the epoch if the agent is too old to report it, so that no threshold is capped
 */
public record CertificateExpiry(String file, Instant notBefore, Instant notAfter) {
    /**
     * How close to its expiry a certificate is reported. Each threshold is capped at a share of the validity period.
     * All shares are below one third, at which step-ca and cert-manager renew by default.
     */
    public enum Threshold {
        NOTICE(60, 4),
        /** The alert {@code CertificateExpiresSoon} uses the same values. */
        WARNING(14, 6),
        CRITICAL(2, 12);

        private final int days;
        private final int validityDivisor;

        Threshold(int days, int validityDivisor) {
            this.days = days;
            this.validityDivisor = validityDivisor;
        }
    }

    /** Returns one entry for each of an agent's certificate files, the earliest expiry first. */
    public static List<CertificateExpiry> of(MetricsSample metrics) {
        Map<String, Double> starts = metrics.ofEach("raftkv_tls_certificate_not_before_timestamp_seconds", "file");
        return metrics.ofEach("raftkv_tls_certificate_not_after_timestamp_seconds", "file").entrySet().stream()
                .filter(end -> end.getValue() > 0)
                .map(end -> new CertificateExpiry(
                        end.getKey(), instant(starts.getOrDefault(end.getKey(), 0.0)), instant(end.getValue())))
                .sorted(Comparator.comparing(CertificateExpiry::notAfter))
                .toList();
    }

    public Duration remaining(Instant now) {
        return Duration.between(now, notAfter);
    }

    public boolean isWithin(Threshold threshold, Instant now) {
        Duration cap = Duration.between(notBefore, notAfter).dividedBy(threshold.validityDivisor);
        return remaining(now).compareTo(Duration.ofDays(threshold.days)) < 0
                && remaining(now).compareTo(cap) < 0;
    }

    private static Instant instant(double epochSeconds) {
        return Instant.ofEpochSecond(Math.round(epochSeconds));
    }
}
