package io.raftkv.ctl.feature.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.service.credentials.CaRotation;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.ctl.service.rolling.RollingUpdate;
import io.raftkv.tls.CertificateChain;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds out how far the CA of a cluster can be changed now, without cutting off a node, a client or this context. */
final class CaRotationPlanner {
    /** The first handshake of a process takes seconds on a busy machine, and a node is not down because of that. */
    private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

    private final Invocation invocation;
    private final CertificateAuthority authority;
    private final List<X509Certificate> former;
    private final boolean makes;

    /** A change that was begun goes on with the CA that it has made. */
    CaRotationPlanner(Invocation invocation) throws IOException {
        this.invocation = invocation;
        this.authority = ContextCaLoader.load(invocation);
        List<X509Certificate> begun = new CaRotation(authority.directory()).former();
        this.makes = begun.isEmpty();
        this.former = makes ? List.of(authority.own().certificate()) : begun;
    }

    /** @param clientsReady whether the operator says that clients have what they need */
    CaRotationParameters plan(boolean clientsReady) throws IOException {
        ClusterStatus status = invocation.survey().withPatience(ANSWER_MAX).take();
        List<String> ids = RollingUpdate.chosen(invocation.context().name(), invocation.output(), status, List.of());
        RollingUpdate rolling = RollingUpdate.plan(
                invocation.context().name(),
                invocation.cluster(),
                invocation.client(),
                invocation::hasToken,
                status,
                ids);
        boolean clientCertificates =
                Parallel.each(rolling.ids(), id -> examine(status.require(id))).contains(true);
        boolean crossSigned = makes || former.stream().allMatch(authority::isCrossSignedBy);
        CaRotationStage reach = CaRotationStage.END;
        if (!clientsReady && !crossSigned) {
            reach = CaRotationStage.TRUST;
        } else if (clientCertificates && (makes || !clientsReady)) { // nobody is ready for a CA that is yet to be made
            reach = CaRotationStage.CERTIFICATES;
        }
        if (reach == CaRotationStage.END && !crossSigned) {
            requireOwnTrust();
        }
        if (reach == CaRotationStage.END && clientCertificates) {
            requireOwnCertificate();
        }
        List<String> fingerprints = former.stream().map(PemFiles::fingerprint).toList();
        return new CaRotationParameters(rolling, fingerprints, makes, crossSigned, clientCertificates, reach);
    }

    /** @return whether the node asks clients for a certificate of a CA in its {@code ca.pem} */
    private boolean examine(NodeStatus node) {
        TlsDirectory there = new TlsDirectory(invocation.hosts(), NodeArgument.entry(invocation.context(), node.id()));
        if (there.own().isEmpty()) {
            throw there.lacksCertificate();
        }
        List<X509Certificate> signers = there.signers();
        if (makes || signers.isEmpty() || !former.containsAll(signers)) {
            there.replaced(authority); // refuses what neither the old nor the new CA has signed
        }
        Function<String, Optional<String>> settings = node.isUp() ? running(there) : there.configuration()::value;
        Optional<String> own = Optional.of(there.nodeFile().path());
        Optional<String> ca = Optional.of(there.caFile().path());
        for (String section : List.of("tls.", "raft.tls.")) {
            boolean showsOurs = settings.apply(section + "certificate").equals(own);
            boolean trustsOurs = settings.apply(section + "ca").equals(ca);
            // Clients may have certificates of our CA while the HTTP port shows that of a company.
            boolean fits = showsOurs == trustsOurs || (trustsOurs && section.equals("tls."));
            if (isOn(settings, section + "enabled") && !fits) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        node.id() + ": only one of " + section + "certificate and " + section
                                + "ca points to a file that this command manages",
                        "set them to " + own.get() + " and " + ca.get()
                                + ", or rotate the CA manually: raftkvctl runbook show certificates");
            }
        }
        return isOn(settings, "tls.enabled")
                && isOn(settings, "tls.client_auth")
                && settings.apply("tls.ca").equals(ca);
    }

    private Function<String, Optional<String>> running(TlsDirectory there) {
        AgentClient agent = invocation.client().at(there.node().http());
        try {
            agent.access();
        } catch (CtlException e) {
            if (CertificateReloadCheck.isOfOlderVersion(e)) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        there.node().id() + " runs a version that reads certificates only when it starts",
                        "upgrade it first: raftkvctl runbook show upgrade",
                        e);
            }
            throw e;
        }
        return agent.config()::value;
    }

    private static boolean isOn(Function<String, Optional<String>> settings, String key) {
        return settings.apply(key).filter("true"::equalsIgnoreCase).isPresent();
    }

    private void requireOwnTrust() throws IOException {
        Optional<Path> file = invocation.context().tls().ca();
        List<X509Certificate> trusted = file.isPresent() ? PemFiles.certificates(file.get()) : List.of();
        if (trusted.stream().anyMatch(former::contains)
                && !trusted.contains(authority.own().certificate())) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "this context trusts " + file.get() + ", which lacks the new CA",
                    "cat " + authority.certificateFile() + " >>" + file.get() + "; then: " + CaRotationOperation.GO_ON);
        }
    }

    private void requireOwnCertificate() throws IOException {
        ClientTlsFiles files = invocation.context().tls();
        if (files.certificate().isEmpty()
                || !PemFiles.isSigned(
                        CertificateChain.of(PemFiles.certificates(
                                        files.certificate().get()))
                                .leaf(),
                        former)) {
            return;
        }
        Path own = files.certificate().get();
        Path key = files.key().orElse(own);
        String next = key + ".new";
        String split = key.equals(own) ? "" : "sed '/BEGIN PRIVATE KEY/,$d' " + next + " >" + own + " && ";
        throw new CtlException(
                ExitCode.REFUSED,
                "this context's client certificate, " + own
                        + ", is from the old CA, which the nodes would no longer trust",
                "raftkvctl tls add --client operator --out " + next + " && " + split + "mv " + next + " " + key
                        + "; then: " + CaRotationOperation.GO_ON);
    }
}
