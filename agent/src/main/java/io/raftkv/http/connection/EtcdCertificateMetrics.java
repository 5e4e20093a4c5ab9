package io.raftkv.http.connection;

import io.raftkv.api.access.EtcdCertificateLabels;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.io.EndPoint;

/**
 * Reports the expiry of the etcd port's client CAs and of its connected clients' certificates, as one series each.
 * These certificates do not affect the node's health.
 */
public final class EtcdCertificateMetrics {
    // The thresholds of the alert CertificateExpiresSoon.
    private static final Duration WARNING_PERIOD_MAX = Duration.ofDays(14);
    private static final int WARNING_VALIDITY_DIVISOR = 6;

    private EtcdCertificateMetrics() {}

    /** @param connections a live view of the port's sockets */
    public static void register(Metrics metrics, JettyTls tls, Collection<EndPoint> connections) {
        register(metrics, EtcdCertificateLabels.CLIENT_CA, () -> tls.files().current().authorities().stream());
        register(
                metrics,
                EtcdCertificateLabels.CLIENT,
                () -> connections.stream().flatMap(each -> ClientSocket.of(each).certificate().stream()));
    }

    private static void register(Metrics metrics, String label, Supplier<Stream<X509Certificate>> certificates) {
        metrics.gauge(
                MetricsCatalog.TLS_NOT_AFTER,
                () -> firstDue(certificates.get())
                        .map(EtcdCertificateMetrics::notAfterSeconds)
                        .orElse(0L),
                label);
        metrics.gauge(
                MetricsCatalog.TLS_NOT_BEFORE,
                () -> firstDue(certificates.get())
                        .map(EtcdCertificateMetrics::notBeforeSeconds)
                        .orElse(0L),
                label);
    }

    /** Ordering by expiry would let a fresh short-lived certificate hide a long-lived certificate that is due. */
    private static Optional<X509Certificate> firstDue(Stream<X509Certificate> certificates) {
        return certificates.min(Comparator.comparingLong(EtcdCertificateMetrics::warningStartSeconds));
    }

    private static long warningStartSeconds(X509Certificate certificate) {
        long validity = notAfterSeconds(certificate) - notBeforeSeconds(certificate);
        return notAfterSeconds(certificate)
                - Math.min(WARNING_PERIOD_MAX.toSeconds(), validity / WARNING_VALIDITY_DIVISOR);
    }

    private static long notAfterSeconds(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().getEpochSecond();
    }

    private static long notBeforeSeconds(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant().getEpochSecond();
    }
}
