package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.credentials.CertificateAuthority;
import io.raftkv.ctl.service.credentials.LocalCaRotator;
import io.raftkv.ctl.service.credentials.TlsDirectory;
import io.raftkv.tls.CertificateNames;
import io.raftkv.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl tls init}. */
@Command(
        name = "init",
        description = {
            "Create a certificate authority (CA) for this context.",
            "The CA is valid for ten years. Its private key is stored next to the context file and is"
                    + " never copied to a node. An existing CA is kept."
        },
        footer = {"raftkvctl tls init"})
final class TlsInitCommand extends SetupCommand {
    @Option(
            names = "--replace",
            description = "Replace a CA that has expired or whose key is lost. The nodes are not changed until you"
                    + " run 'raftkvctl tls renew --new-ca'.")
    private boolean replace;

    private record InitResult(Path certificate, Path key, String sha256, long notAfterMs, boolean created) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        String context = invocation.context().name();
        if (invocation.storedContext(context).isEmpty()) {
            throw CtlException.usage(
                    "a CA belongs to a context, but no context is selected",
                    "raftkvctl context add NAME --endpoints URL");
        }
        Path directory = invocation.certificates().caFile().getParent();
        if (replace) {
            return replace(invocation, new LocalCaRotator(directory));
        }
        if (Files.exists(directory)) {
            return Change.none(
                    invocation, report(context, invocation.certificates().authority(), false));
        }
        Plan plan = new Plan("Create a CA for " + context, List.of("write it to " + directory), List.of());
        return Change.of(
                invocation,
                plan,
                Consent.NOT_NEEDED,
                () -> report(context, CertificateAuthority.create(directory, context), true));
    }

    private Change replace(Invocation invocation, LocalCaRotator caRotation) throws IOException {
        String context = invocation.context().name();
        List<X509Certificate> known = caRotation.known();
        Set<X509Certificate> former = new LinkedHashSet<>(known);
        former.addAll(signersOfNodes(invocation));
        if (former.isEmpty()) {
            throw CtlException.notFound(
                    "there is no CA to replace: neither " + caRotation.directory() + " nor a node has one",
                    Files.exists(caRotation.directory())
                            ? "move that directory away\nthen: raftkvctl tls init"
                            : "raftkvctl tls init");
        }
        boolean creates = former.size() > known.size()
                || BestEffort.get(invocation.certificates()::authority).isEmpty();
        if (!creates && caRotation.former().isEmpty()) {
            throw CtlException.refused(
                    "the CA key of " + context + " is not lost, so you can rotate the CA without affecting clients",
                    CertificateAuthority.ROTATE_COMMAND);
        }
        List<X509Certificate> replaced = List.copyOf(former);
        return Change.of(invocation, creates ? plan(context, caRotation, replaced) : Plan.NONE, Consent.ALWAYS, () -> {
            if (creates) {
                CertificateAuthority.makeDirectory(caRotation.directory());
                caRotation.begin(CertificateAuthority.createSuccessor(context, replaced), replaced, Optional.empty());
            }
            return report(context, invocation.certificates().authority(), creates)
                    .line("the nodes still use the old CA; continue with: ", CertificateAuthority.ROTATE_COMMAND);
        });
    }

    /**
     * Returns the CAs that signed the nodes' certificates. If the local CA directory is lost, only the nodes still have
     * the CA certificate.
     */
    private static List<X509Certificate> signersOfNodes(Invocation invocation) {
        List<X509Certificate> signers = new ArrayList<>();
        for (NodeEntry node : invocation.context().nodes()) {
            try {
                signers.addAll(new TlsDirectory(invocation.hosts(), node).signers());
            } catch (CtlException e) {
                invocation.warn("cannot determine which CA " + node.id() + " uses: " + e.getMessage());
            }
        }
        return signers;
    }

    private static Plan plan(String context, LocalCaRotator caRotation, List<X509Certificate> former) {
        List<String> names = former.stream().map(CertificateNames::issuer).toList();
        return new Plan(
                "Create a CA for " + context + " to replace " + String.join(", ", names),
                List.of("write it to " + caRotation.directory() + "; ca.pem will contain the old and the new CA"),
                List.of(
                        "no node is changed yet, and no key is deleted",
                        "every client needs the new ca.pem before the nodes can switch to the new CA"));
    }

    private static CommandReport report(String context, CertificateAuthority authority, boolean created) {
        X509Certificate certificate = authority.own().certificate();
        InitResult initResult = new InitResult(
                authority.certificateFile(),
                authority.directory().resolve(CertificateAuthority.KEY),
                PemFiles.fingerprint(certificate),
                CertificateDateConverter.notAfterMillis(certificate),
                created);
        return CommandReport.of("Authority", initResult)
                .line(
                        context,
                        created ? " now has a CA" : " already has a CA",
                        ", valid until ",
                        CertificateDateConverter.toLocalDate(initResult.notAfterMs()))
                .line("clients need ", initResult.certificate())
                .line("keep ", initResult.key(), " secret, and store a copy in a safe place: raftkvctl kit create FILE")
                .name(initResult.certificate().toString());
    }
}
