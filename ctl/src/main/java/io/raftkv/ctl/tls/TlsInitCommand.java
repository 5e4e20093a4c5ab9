package io.raftkv.ctl.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import io.raftkv.pem.CertificateNames;
import io.raftkv.pem.PemFiles;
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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkvctl tls init}. */
@Command(
        name = "init",
        description = {
            "Make a certificate authority (CA) for this context, valid for ten years.",
            "Its key stays beside the context file, and never goes to a node. A CA that is there already is kept."
        })
final class TlsInitCommand extends CtlCommand {
    @Option(
            names = "--replace",
            description =
                    "Make it in place of the CA that the nodes have, whose key is lost or which has expired. No node is"
                            + " changed before: raftkvctl tls renew --new-ca.")
    private boolean replace;

    @Mixin
    private ChangeOptions change;

    private record Made(Path certificate, Path key, String sha256, long notAfterMs, boolean created) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        String context = invocation.context().name();
        if (invocation.contextStore().contexts().stream()
                .noneMatch(stored -> stored.name().equals(context))) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "a CA belongs to a context, and none is chosen",
                    "raftkvctl context add NAME --endpoints URL");
        }
        Path directory = Authority.directory(invocation);
        if (replace) {
            replace(invocation, new Succession(directory));
            return ExitCode.OK;
        }
        boolean creates = !Files.exists(directory);
        Plan plan = new Plan("Make a CA for " + context, List.of("write it to " + directory), List.of());
        if (!creates || new Confirmation(invocation, change).permitsUnasked(plan)) {
            Authority authority = creates ? Authority.create(directory, context) : Authority.of(invocation);
            invocation.print(report(context, authority, creates));
        }
        return ExitCode.OK;
    }

    private void replace(Invocation invocation, Succession succession) throws IOException {
        String context = invocation.context().name();
        List<X509Certificate> known = succession.known();
        Set<X509Certificate> former = new LinkedHashSet<>(known);
        former.addAll(signersOfNodes(invocation));
        if (former.isEmpty()) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "there is no CA to replace: neither " + succession.directory() + " nor a node has one",
                    Files.exists(succession.directory())
                            ? "move that directory away; then: raftkvctl tls init"
                            : "raftkvctl tls init");
        }
        boolean creates = former.size() > known.size() || !isUsable(invocation);
        if (!creates && succession.former().isEmpty()) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "the key of the CA of " + context + " is not lost, so it can be changed without clients noticing",
                    AuthorityChange.COMMAND);
        }
        if (creates) {
            List<X509Certificate> replaced = List.copyOf(former);
            if (!new Confirmation(invocation, change).permits(plan(context, succession, replaced))) {
                return;
            }
            Authority.makeDirectory(succession.directory());
            succession.begin(Authority.successor(context, replaced), replaced, Optional.empty());
        }
        invocation.print(report(context, Authority.of(invocation), creates)
                .line("the nodes still have the old one; go on with: ", AuthorityChange.COMMAND));
    }

    /** Where the whole directory is lost, only the nodes still have the certificate of their CA. */
    private static List<X509Certificate> signersOfNodes(Invocation invocation) {
        List<X509Certificate> signers = new ArrayList<>();
        for (NodeEntry node : invocation.context().nodes()) {
            try {
                signers.addAll(new TlsDirectory(invocation, node).signers());
            } catch (CtlException e) {
                invocation.warn("it is not known which CA " + node.id() + " has: " + e.getMessage());
            }
        }
        return signers;
    }

    private static boolean isUsable(Invocation invocation) {
        try {
            Authority.of(invocation);
            return true;
        } catch (CtlException lost) {
            return false;
        }
    }

    private static Plan plan(String context, Succession succession, List<X509Certificate> former) {
        List<String> names = former.stream().map(CertificateNames::issuer).toList();
        return new Plan(
                "Make a CA for " + context + " in place of " + String.join(", ", names),
                List.of("write it to " + succession.directory() + "; ca.pem gets the old and the new one"),
                List.of(
                        "no node is changed yet, and no key is deleted",
                        "every client needs the new ca.pem before the nodes can change over"));
    }

    private static Report report(String context, Authority authority, boolean created) {
        X509Certificate own = authority.own().certificate();
        Made made = new Made(
                authority.certificateFile(),
                authority.directory().resolve(Authority.KEY),
                PemFiles.fingerprint(own),
                TlsCommand.endMillis(own),
                created);
        return Report.of("Authority", made)
                .line(
                        context,
                        created ? " has a CA now" : " has a CA already",
                        ", until ",
                        TlsCommand.day(made.notAfterMs()))
                .line("clients need ", made.certificate())
                .line("keep ", made.key(), " secret, and a copy of its directory in a safe place")
                .name(made.certificate().toString());
    }
}
