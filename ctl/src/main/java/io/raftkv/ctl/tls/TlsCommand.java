package io.raftkv.ctl.tls;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.CtlCommand.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.tls.TlsCommand.TlsInitCommand;
import io.raftkv.pem.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkvctl tls}. */
@Command(
        name = "tls",
        description = "Make, renew and show the certificates of nodes and clients.",
        subcommands = {TlsInitCommand.class, TlsAddCommand.class, TlsRenewCommand.class, TlsShowCommand.class})
public final class TlsCommand extends GroupCommand {
    static LocalDate day(long millis) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneId.systemDefault());
    }

    static long endMillis(X509Certificate certificate) {
        return certificate.getNotAfter().getTime();
    }

    /** {@code raftkvctl tls init}. */
    @Command(
            name = "init",
            description = {
                "Make a certificate authority (CA) for this context, valid for ten years.",
                "Its key stays beside the context file, and never goes to a node. A CA that is there already is kept."
            })
    static final class TlsInitCommand extends CtlCommand {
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
            boolean creates = !Files.exists(directory);
            Plan plan = new Plan("Make a CA for " + context, List.of("write it to " + directory), List.of());
            if (creates && !new Confirmation(invocation, change).permitsUnasked(plan)) {
                return ExitCode.OK;
            }
            Authority authority = creates ? Authority.create(directory, context) : Authority.of(invocation);
            X509Certificate own = authority.own().certificate();
            Made made = new Made(
                    authority.certificateFile(),
                    directory.resolve(Authority.KEY),
                    PemFiles.fingerprint(own),
                    endMillis(own),
                    creates);
            invocation.print(Report.of("Authority", made)
                    .line(context, creates ? " has a CA now" : " has a CA already", ", until ", day(made.notAfterMs()))
                    .line("clients need ", made.certificate())
                    .line("keep ", made.key(), " secret, and a copy of its directory in a safe place")
                    .name(made.certificate().toString()));
            return ExitCode.OK;
        }
    }
}
