package io.raftkv.ctl.feature.tls;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.CertificateInUse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.PemFiles;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks whether an agent has loaded the certificate or CA that was installed on its host. Writing the file is not
 * enough, because the agent reloads it a second or two later and may reject it.
 */
final class CertificateReloadCheck {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private final AgentClient agent;
    private final Timeouts timeouts;
    private final Duration timeout;
    private final String id;
    private final String file;
    private final String caFile;

    CertificateReloadCheck(ConnectedCluster cluster, TlsDirectory tlsDirectory) {
        this.agent = cluster.client().at(tlsDirectory.node().http()).withTimeout(REQUEST_TIMEOUT);
        this.timeouts = cluster.timeouts();
        this.timeout = cluster.requestTimeout();
        this.id = tlsDirectory.node().id();
        this.file = tlsDirectory.nodeFile().path();
        this.caFile = tlsDirectory.caFile().path();
    }

    /** Returns whether the agent responds and reports a port that uses the node's certificate file. */
    boolean usesCertificateFile() {
        return BestEffort.get(agent::access).stream()
                .flatMap(access -> access.certificates().stream())
                .anyMatch(port -> port.file().equals(file));
    }

    /**
     * Returns whether the agent responds and reports a port that uses the file but still presents a different
     * certificate.
     */
    boolean usesDifferentCertificate(X509Certificate certificate) {
        String sha256 = PemFiles.fingerprint(certificate);
        return ports().anyMatch(
                        port -> port.file().equals(file) && !port.sha256().equals(sha256));
    }

    /** Returns whether the agent responds and reports a port that uses {@code ca.pem} but does not trust the CA yet. */
    boolean distrusts(X509Certificate authority) {
        return trustProblem(authority).isPresent();
    }

    /**
     * Waits until the agent trusts the CA.
     *
     * @return the reason that the CA is still untrusted, or empty if it is trusted or the agent is down
     */
    Optional<String> awaitTrust(X509Certificate authority) {
        return awaitResolved(() -> trustProblem(authority));
    }

    private Optional<ReloadProblem> trustProblem(X509Certificate authority) {
        String sha256 = PemFiles.fingerprint(authority);
        List<CertificateInUse> stalePorts = ports().filter(
                        port -> caFile.equals(port.caFile()) && !port.trusted().contains(sha256))
                .toList();
        return stalePorts.isEmpty()
                ? Optional.empty()
                : Optional.of(new ReloadProblem(id + " does not trust the new CA: " + reason(stalePorts), false));
    }

    /** Returns each port's certificate, or none for an unresponsive agent, which will read its files at startup. */
    private Stream<CertificateInUse> ports() {
        try {
            return agent.access().certificates().stream();
        } catch (CtlException e) {
            if (e.exitCode() == ExitCode.ACCESS_DENIED) {
                throw e;
            }
            return Stream.empty();
        }
    }

    /**
     * Waits until the agent uses the certificate.
     *
     * @return the reason that this could not be confirmed, with a remedy, or empty on success
     */
    Optional<String> await(X509Certificate certificate) {
        return awaitResolved(() -> reloadProblem(PemFiles.fingerprint(certificate)));
    }

    private Optional<String> awaitResolved(Supplier<Optional<ReloadProblem>> check) {
        return timeouts.await(
                        timeout,
                        check,
                        problem -> problem.isEmpty() || problem.get().lasts())
                .map(ReloadProblem::description);
    }

    /**
     * A reason that the reload is not confirmed.
     *
     * @param lasts whether the problem is permanent, so that waiting does not help
     */
    private record ReloadProblem(String description, boolean lasts) {}

    private Optional<ReloadProblem> reloadProblem(String sha256) {
        List<CertificateInUse> ports;
        try {
            ports = agent.access().certificates().stream()
                    .filter(port -> port.file().equals(file) || port.sha256().equals(sha256))
                    .toList();
        } catch (CtlException e) {
            return Optional.of(requestProblem(e));
        }
        if (ports.isEmpty()) {
            return Optional.of(new ReloadProblem(
                    id + " does not use its new certificate: it was not started with " + file
                            + ". See: raftkvctl tls show",
                    true));
        }
        if (ports.stream().allMatch(port -> port.sha256().equals(sha256))) {
            return Optional.empty();
        }
        return Optional.of(new ReloadProblem(id + " does not use its new certificate: " + reason(ports), false));
    }

    private static String reason(List<CertificateInUse> ports) {
        return ports.stream()
                .map(CertificateInUse::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("it has not read the file yet. See: raftkvctl tls show");
    }

    /**
     * Classifies a failed request. An agent with an expired certificate becomes reachable again as soon as it loads the
     * new one.
     */
    private ReloadProblem requestProblem(CtlException e) {
        if (e instanceof AgentException && e.exitCode() == ExitCode.ACCESS_DENIED) {
            return new ReloadProblem(
                    id + " has a new certificate, but verifying that it is in use requires an admin token:"
                            + command(" raftkvctl login --host %s; then: raftkvctl tls show", id),
                    true);
        }

        return new ReloadProblem(
                id + " has a new certificate, but has not confirmed that it is in use (" + e.getMessage()
                        + command("). If the node is down: raftkvctl node start %s", id),
                false);
    }
}
