package io.raftkv.http.connection;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.access.CertificateInUse;
import io.raftkv.api.access.CertificateValidity;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.PortTlsFilesResolver;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.CertificateReloader;
import io.raftkv.tls.PemFiles;
import io.raftkv.tls.PortTlsFiles;
import io.raftkv.tls.TlsCredentials;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reloads the TLS certificates of all ports and reports their status. */
public final class PortCertificateMonitor implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Optional<JettyTls> http;
    private final Optional<JettyTls> etcd;
    private final Optional<CertificateReloader> raft;
    private final List<CertificateReloader> reloaders;
    /** A dedicated thread, because the file system may hang. It is not started without TLS. */
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("certificates"));

    private PortCertificateMonitor(
            Optional<JettyTls> http, Optional<CertificateReloader> raft, Optional<JettyTls> etcd) {
        this.etcd = etcd;
        this.http = http;
        this.raft = raft;
        this.reloaders =
                Stream.concat(http.map(JettyTls::files).stream(), raft.stream()).toList();
    }

    /** @throws IOException if a port's TLS files are unusable */
    public static PortCertificateMonitor watch(AgentConfig config) throws IOException {
        PortCertificateMonitor ports =
                new PortCertificateMonitor(JettyTls.of(config), forRaftPort(config), JettyTls.ofEtcd(config));
        long millis = POLL_INTERVAL.toMillis();
        for (CertificateReloader port : ports.withEtcdPort().toList()) {
            ports.thread.scheduleWithFixedDelay(port::reloadIfChanged, millis, millis, TimeUnit.MILLISECONDS);
        }
        return ports;
    }

    private static Optional<CertificateReloader> forRaftPort(AgentConfig config) throws IOException {
        Optional<PortTlsFiles> files = PortTlsFilesResolver.raft(config);
        return files.isPresent() ? Optional.of(new CertificateReloader(files.get())) : Optional.empty();
    }

    public Optional<JettyTls> http() {
        return http;
    }

    public Optional<JettyTls> etcd() {
        return etcd.or(this::http);
    }

    /** The etcd port presents the HTTP port's certificate, so it is not reported as another certificate in use. */
    private Stream<CertificateReloader> withEtcdPort() {
        return Stream.concat(reloaders.stream(), etcd.map(JettyTls::files).stream());
    }

    /** Returns the Raft port's certificate reloader. */
    public Optional<CertificateReloader> raft() {
        return raft;
    }

    /** Returns the problems for {@code /health}. Ports that share files report a single problem. */
    public List<HealthProblem> problems() {
        return withEtcdPort()
                .flatMap(port -> port.problem().stream())
                .distinct()
                .map(reason -> new HealthProblem(
                        HealthProblem.CERTIFICATE,
                        "the new TLS files cannot be used, so the previous files remain active: " + reason,
                        "correct the files before you restart this node; it reloads them automatically"))
                .toList();
    }

    /**
     * Registers one series per certificate file. If only one of a file's ports has reloaded it, the earlier expiry is
     * reported.
     */
    public void register(Metrics metrics) {
        for (Path file : reloaders.stream()
                .map(port -> port.files().certificate())
                .distinct()
                .toList()) {
            metrics.gauge(
                    MetricsCatalog.TLS_NOT_AFTER,
                    () -> firstToExpire(file).getNotAfter().toInstant().getEpochSecond(),
                    file.toString());
            metrics.gauge(
                    MetricsCatalog.TLS_NOT_BEFORE,
                    () -> firstToExpire(file).getNotBefore().toInstant().getEpochSecond(),
                    file.toString());
        }
    }

    private X509Certificate firstToExpire(Path file) {
        return reloaders.stream()
                .filter(port -> port.files().certificate().equals(file))
                .map(port -> port.current().firstToExpire())
                .min(CertificateChain.BY_EXPIRY)
                .orElseThrow();
    }

    /** Returns the earliest expiry of a certificate in use, or empty without TLS. */
    public Optional<Instant> firstExpiry() {
        return reloaders.stream()
                .map(port -> port.current().firstToExpire().getNotAfter().toInstant())
                .min(Comparator.naturalOrder());
    }

    public List<CertificateInUse> inUse() {
        return reloaders.stream().map(PortCertificateMonitor::inUse).toList();
    }

    private static CertificateInUse inUse(CertificateReloader port) {
        TlsCredentials current = port.current();
        X509Certificate certificate = current.certificate();
        return new CertificateInUse(
                port.port(),
                port.files().certificate().toString(),
                PemFiles.fingerprint(certificate),
                CertificateNames.issuer(certificate),
                names(certificate),
                certificate.getNotAfter().getTime(),
                port.files().ca().map(Path::toString).orElse(null),
                current.authorities().stream().map(PemFiles::fingerprint).toList(),
                port.problem().orElse(null),
                CertificateValidity.of(current.firstToExpire()),
                current.warnings());
    }

    private static List<String> names(X509Certificate certificate) {
        try {
            return CertificateNames.of(certificate).names();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
