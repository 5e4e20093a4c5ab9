package io.raftkv.ctl.feature.tls;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.access.CertificateInUse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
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
 * Asks an agent whether it uses the certificate, or the CA, that was put on its host. A renewed file proves nothing: an
 * agent reads it a second or two later, and may refuse it.
 */
final class CertificateReloadCheck {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final AgentClient agent;
    private final Duration timeout;
    private final String id;
    private final String file;
    private final String caFile;

    CertificateReloadCheck(Invocation invocation, TlsDirectory tlsDirectory) {
        this.agent = invocation.client().at(tlsDirectory.node().http()).withTimeout(REQUEST_TIMEOUT);
        this.timeout = invocation.timeout();
        this.id = tlsDirectory.node().id();
        this.file = tlsDirectory.nodeFile().path();
        this.caFile = tlsDirectory.caFile().path();
    }

    /** Whether the agent answers, and says that a port has its certificate from that file. */
    boolean usesCertificateFile() {
        try {
            return agent.access().certificates().stream()
                    .anyMatch(port -> port.file().equals(file));
        } catch (CtlException unavailable) {
            return false;
        }
    }

    /** Whether the agent answers, and says that a port which reads the file still shows something else. */
    boolean usesDifferentCertificate(X509Certificate certificate) {
        String sha256 = PemFiles.fingerprint(certificate);
        return ports().anyMatch(
                        port -> port.file().equals(file) && !port.sha256().equals(sha256));
    }

    /** Whether the agent answers, and says that a port which reads {@code ca.pem} does not trust that CA yet. */
    boolean distrusts(X509Certificate authority) {
        return trustProblem(authority).isPresent();
    }

    /** @return why it goes on distrusting that CA; empty once it trusts it, and for an agent that is down */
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

    /** None of an agent that does not answer: it reads its files when it starts. */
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

    /** @return why it does not use it, or is not known to, with what helps; empty once it does */
    Optional<String> await(X509Certificate certificate) {
        return awaitResolved(() -> reloadProblem(PemFiles.fingerprint(certificate)));
    }

    private Optional<String> awaitResolved(Supplier<Optional<ReloadProblem>> check) {
        Deadline deadline = Deadline.in(timeout);
        while (true) {
            Optional<ReloadProblem> reloadProblem = check.get();
            if (reloadProblem.isEmpty() || reloadProblem.get().lasts() || deadline.isExpired()) {
                return reloadProblem.map(ReloadProblem::words);
            }
            deadline.pause(POLL_INTERVAL);
        }
    }

    /** @param lasts whether waiting is of no use */
    private record ReloadProblem(String words, boolean lasts) {}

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

    /** Whether this is how versions 1.0 and 1.1 answer the question. */
    static boolean isUnsupportedByAgent(CtlException e) {
        return e instanceof AgentException error && error.errorCode() == ErrorCode.UNKNOWN_PATH;
    }

    /** One whose certificate has expired can be asked again as soon as it has read the new one. */
    private ReloadProblem requestProblem(CtlException e) {
        if (e instanceof AgentException && e.exitCode() == ExitCode.ACCESS_DENIED) {
            return new ReloadProblem(
                    id + " has a new certificate, but verifying that it is in use requires an admin token:"
                            + " raftkvctl login --host " + id + "; then: raftkvctl tls show",
                    true);
        }
        if (isUnsupportedByAgent(e)) {
            return new ReloadProblem(
                    id + " runs a version that reads its new certificate only when it starts: raftkvctl node restart "
                            + id,
                    true);
        }
        return new ReloadProblem(
                id + " has a new certificate, but has not confirmed that it is in use (" + e.getMessage()
                        + "). If the node is down: raftkvctl node start " + id,
                false);
    }
}
