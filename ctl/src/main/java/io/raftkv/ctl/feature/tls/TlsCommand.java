package io.raftkv.ctl.feature.tls;

import io.raftkv.ctl.cli.GroupCommand;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl tls} subcommands. */
@Command(
        name = "tls",
        description = "Issue, renew and show node and client certificates.",
        subcommands = {TlsInitCommand.class, TlsAddCommand.class, TlsRenewCommand.class, TlsShowCommand.class})
public final class TlsCommand extends GroupCommand {
    static LocalDate toLocalDate(long millis) {
        return LocalDate.ofInstant(Instant.ofEpochMilli(millis), ZoneId.systemDefault());
    }

    static long notAfterMillis(X509Certificate certificate) {
        return certificate.getNotAfter().getTime();
    }
}
