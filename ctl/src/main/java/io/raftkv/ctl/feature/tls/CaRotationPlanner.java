package io.raftkv.ctl.feature.tls;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.CertificateGenerator;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Determines how far a CA rotation can proceed without locking out a node, a client or this context. */
final class CaRotationPlanner {
    /** A process's first TLS handshake can take seconds on a busy machine, which must not make a node appear down. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final Invocation invocation;
    private final CertificateAuthority authority;
    private final List<X509Certificate> begun;
    private final boolean createsCa;

    /** Creates a planner. A rotation that is in progress continues with the CA that it already created. */
    CaRotationPlanner(Invocation invocation) throws IOException {
        this.invocation = invocation;
        this.authority = invocation.certificates().authority();
        this.begun = new LocalCaRotator(authority.directory()).former();
        this.createsCa = begun.isEmpty();
    }

    /**
     * Plans the rotation.
     *
     * @param clientsReady whether the operator confirmed that the clients have been updated
     */
    CaRotationParameters plan(boolean clientsReady) throws IOException {
        ClusterStatus status =
                invocation.clusterProbe().withTimeout(REQUEST_TIMEOUT).collect();
        List<String> ids = RollingUpdatePlan.selectNodes(invocation.output(), status, List.of());
        RollingUpdatePlan rolling = RollingUpdatePlan.plan(invocation.cluster(), status, ids);
        List<X509Certificate> former = createsCa ? ReplacedCas.of(invocation, authority, rolling.ids()) : begun;
        boolean clientCertificates = Parallel.map(rolling.ids(), id -> checkNode(status.require(id), former))
                .contains(true);
        boolean crossSigned = createsCa || former.stream().allMatch(authority::isCrossSignedBy);
        CaRotationStage stage = CaRotationStage.END;
        if (!clientsReady && !crossSigned) {
            stage = CaRotationStage.TRUST;
        } else if (clientCertificates
                && (createsCa || !clientsReady)) { // clients cannot be ready for a CA that does not exist yet
            stage = CaRotationStage.CERTIFICATES;
        }
        if (stage == CaRotationStage.END
                && !crossSigned
                && !invocation.contextTls().usesTrustedCopy()) {
            requireContextTrustsNewCa();
        }
        if (stage == CaRotationStage.END && clientCertificates) {
            requireNewClientCertificate();
        }
        List<String> fingerprints = former.stream().map(PemFiles::fingerprint).toList();
        return new CaRotationParameters(rolling, fingerprints, createsCa, crossSigned, clientCertificates, stage);
    }

    /**
     * Checks that the node's CA can be rotated.
     *
     * @return whether the node requests client certificates from a CA in its {@code ca.pem}
     */
    private boolean checkNode(NodeStatus node, List<X509Certificate> former) {
        TlsDirectory tlsDirectory = invocation.tlsDirectory(node.id());
        if (tlsDirectory.nodeCertificate().isEmpty()) {
            throw tlsDirectory.missingCertificateError();
        }
        List<X509Certificate> signers = tlsDirectory.signers();
        if (signers.isEmpty() || !former.containsAll(signers)) {
            // Rejects a certificate that neither the old nor the new CA signed.
            tlsDirectory.certificateToReplace(authority);
        }
        tlsDirectory.certificates(tlsDirectory.caFile()).stream()
                .filter(CertificateGenerator::isGeneratedCa)
                .filter(trusted -> !former.contains(trusted)
                        && !trusted.equals(authority.own().certificate()))
                .forEach(other -> invocation.warn(node.id() + " also trusts " + CertificateNames.issuer(other)
                        + ", which this rotation keeps; if that CA is from an abandoned rotation, remove it from "
                        + tlsDirectory.caFile().path()));
        Function<String, Optional<String>> settings =
                node.isUp() ? activeSettings(tlsDirectory) : tlsDirectory.configuration()::value;
        Optional<String> certificateFile = Optional.of(tlsDirectory.nodeFile().path());
        Optional<String> ca = Optional.of(tlsDirectory.caFile().path());
        for (String section : List.of("tls.", "raft.tls.")) {
            boolean usesManagedCertificate =
                    settings.apply(section + "certificate").equals(certificateFile);
            boolean usesManagedCa = settings.apply(section + "ca").equals(ca);
            // Clients may use certificates from this CA while the HTTP port presents a corporate certificate.
            boolean consistent = usesManagedCertificate == usesManagedCa || (usesManagedCa && section.equals("tls."));
            if (isEnabled(settings, section + "enabled") && !consistent) {
                throw CtlException.refused(
                        node.id() + ": only one of " + section + "certificate and " + section
                                + "ca points to a file that this command manages",
                        "set them to " + certificateFile.get() + " and " + ca.get()
                                + ", or rotate the CA manually: raftkvctl runbook show certificates");
            }
        }
        return isEnabled(settings, "tls.enabled")
                && isEnabled(settings, "tls.client_auth")
                && settings.apply("tls.ca").equals(ca);
    }

    private Function<String, Optional<String>> activeSettings(TlsDirectory tlsDirectory) {
        AgentClient agent = invocation.client().at(tlsDirectory.node().http());
        agent.access(); // The steps need this route to confirm each reload.
        return agent.config()::value;
    }

    private static boolean isEnabled(Function<String, Optional<String>> settings, String key) {
        return settings.apply(key).filter("true"::equalsIgnoreCase).isPresent();
    }

    private void requireContextTrustsNewCa() throws IOException {
        Optional<Path> file = invocation.context().tls().ca();
        List<X509Certificate> trusted = file.isPresent() ? PemFiles.certificates(file.get()) : List.of();
        if (trusted.stream().anyMatch(begun::contains)
                && !trusted.contains(authority.own().certificate())) {
            throw CtlException.refused(
                    "this context trusts " + file.get() + ", which lacks the new CA",
                    "cat " + authority.certificateFile() + " >>" + file.get() + "\nthen: "
                            + CaRotationOperation.CONTINUE_COMMAND);
        }
    }

    private void requireNewClientCertificate() throws IOException {
        ClientTlsFiles files = invocation.context().tls();
        if (files.certificate().isEmpty()
                || !PemFiles.isSignedByAny(
                        CertificateChain.of(PemFiles.certificates(
                                        files.certificate().get()))
                                .leaf(),
                        begun)) {
            return;
        }
        Path certificateFile = files.certificate().get();
        Path key = files.key().orElse(certificateFile);
        String next = key + ".new";
        String split = key.equals(certificateFile)
                ? ""
                : command("sed '/BEGIN PRIVATE KEY/,$d' %s >%s && ", next, certificateFile);
        throw CtlException.refused(
                "this context's client certificate, " + certificateFile
                        + ", is from the old CA, which the nodes would no longer trust",
                command("raftkvctl tls add --client operator --out %s && ", next) + split
                        + command("mv %s %s", next, key) + "\nthen: " + CaRotationOperation.CONTINUE_COMMAND);
    }
}
