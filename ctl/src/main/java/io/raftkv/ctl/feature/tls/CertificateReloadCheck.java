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
    private static final Duration ANSWER_MAX = Duration.ofSeconds(3);
    private static final Duration LOOK_EVERY = Duration.ofMillis(200);

    private final AgentClient agent;
    private final Duration patience;
    private final String id;
    private final String file;
    private final String caFile;

    CertificateReloadCheck(Invocation invocation, TlsDirectory there) {
        this.agent = invocation.client().at(there.node().http()).withTimeout(ANSWER_MAX);
        this.patience = invocation.timeout();
        this.id = there.node().id();
        this.file = there.nodeFile().path();
        this.caFile = there.caFile().path();
    }

    /** Whether the agent answers, and says that a port has its certificate from that file. */
    boolean readsTheFile() {
        try {
            return agent.access().certificates().stream()
                    .anyMatch(port -> port.file().equals(file));
        } catch (CtlException silent) {
            return false;
        }
    }

    /** Whether the agent answers, and says that a port which reads the file still shows something else. */
    boolean usesAnotherThan(X509Certificate certificate) {
        String sha256 = PemFiles.fingerprint(certificate);
        return ports().anyMatch(
                        port -> port.file().equals(file) && !port.sha256().equals(sha256));
    }

    /** Whether the agent answers, and says that a port which reads {@code ca.pem} does not trust that CA yet. */
    boolean distrusts(X509Certificate authority) {
        return lackOfTrust(authority).isPresent();
    }

    /** @return why it goes on distrusting that CA; empty once it trusts it, and for an agent that is down */
    Optional<String> awaitTrust(X509Certificate authority) {
        return awaitEndOf(() -> lackOfTrust(authority));
    }

    private Optional<ReloadProblem> lackOfTrust(X509Certificate authority) {
        String sha256 = PemFiles.fingerprint(authority);
        List<CertificateInUse> behind = ports().filter(
                        port -> caFile.equals(port.caFile()) && !port.trusted().contains(sha256))
                .toList();
        return behind.isEmpty()
                ? Optional.empty()
                : Optional.of(new ReloadProblem(id + " does not trust the new CA: " + reason(behind), false));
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
        return awaitEndOf(() -> obstacle(PemFiles.fingerprint(certificate)));
    }

    private Optional<String> awaitEndOf(Supplier<Optional<ReloadProblem>> look) {
        Deadline end = Deadline.in(patience);
        while (true) {
            Optional<ReloadProblem> obstacle = look.get();
            if (obstacle.isEmpty() || obstacle.get().lasts() || end.isOver()) {
                return obstacle.map(ReloadProblem::words);
            }
            end.pause(LOOK_EVERY);
        }
    }

    /** @param lasts whether waiting is of no use */
    private record ReloadProblem(String words, boolean lasts) {}

    private Optional<ReloadProblem> obstacle(String sha256) {
        List<CertificateInUse> ports;
        try {
            ports = agent.access().certificates().stream()
                    .filter(port -> port.file().equals(file) || port.sha256().equals(sha256))
                    .toList();
        } catch (CtlException e) {
            return Optional.of(unanswered(e));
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
    static boolean isOfOlderVersion(CtlException e) {
        return e instanceof AgentException answer && answer.errorCode() == ErrorCode.UNKNOWN_PATH;
    }

    /** One whose certificate has expired can be asked again as soon as it has read the new one. */
    private ReloadProblem unanswered(CtlException e) {
        if (e instanceof AgentException && e.exitCode() == ExitCode.ACCESS_DENIED) {
            return new ReloadProblem(
                    id + " has a new certificate, but verifying that it is in use requires an admin token:"
                            + " raftkvctl login --host " + id + "; then: raftkvctl tls show",
                    true);
        }
        if (isOfOlderVersion(e)) {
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
