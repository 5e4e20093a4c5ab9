package io.raftkv.ctl.feature.operation;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.LeaseAdminClient;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.operation.LeaseCommand.LeaseBreakCommand;
import io.raftkv.ctl.feature.operation.LeaseCommand.LeaseShowCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl lease} subcommands. */
@Command(
        name = "lease",
        description = {
            "Show or break the operation lease, which allows one operation at a time.",
            "The operation lease is a cluster-wide lock, unrelated to etcd's leases. While an operation such as a"
                    + " restore or an upgrade holds it, other operations exit with code 9. Commands acquire, renew"
                    + " and release the lease automatically. If the holder crashes, the lease expires."
        },
        subcommands = {LeaseShowCommand.class, LeaseBreakCommand.class})
public final class LeaseCommand extends GroupCommand {
    /** Implements {@code raftkvctl lease break}, which revokes the operation lease. */
    @Command(
            name = "break",
            description = {
                "Revoke the operation lease (cluster-wide lock) from a hung operation.",
                "Use this command only if you cannot stop the process that holds the lease. A crashed operation's"
                        + " lease expires automatically.",
                "To confirm, type the holder's name at the prompt or pass '--confirm HOLDER'. The --yes option is"
                        + " not sufficient.",
                "If the holder is still running, the cluster rejects its next change. Exits with code 9"
                        + " if another operation has acquired the lease in the meantime."
            },
            footer = {"raftkvctl lease break --dry-run", "raftkvctl lease break"})
    static final class LeaseBreakCommand extends ChangeCommand {

        private record RevokedLease(long lease, String holder, String operation) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            LeaseResponse lease = LeaseAdminClient.read(invocation.client());
            if (!lease.held()) {
                invocation.info("no operation holds the lease");
                return Change.none(
                        invocation, CommandReport.of("LeaseBroken", new RevokedLease(lease.lease(), null, null)));
            }
            return Change.of(invocation, plan(invocation, lease), Consent.byName(lease.holder()), () -> {
                LeaseAdminClient.revoke(invocation.client(), lease);
                RevokedLease revoked = new RevokedLease(lease.lease(), lease.holder(), lease.operation());
                String subject = "lease " + lease.lease() + " of " + lease.holder();
                return CommandReport.of("LeaseBroken", revoked)
                        .line(subject, " was revoked; the next operation can start")
                        .name(lease.holder());
            });
        }

        private static Plan plan(Invocation invocation, LeaseResponse lease) {
            return new Plan(
                    "Break the lease of " + lease.holder() + " in "
                            + invocation.context().name(),
                    List.of("revoke lease " + lease.lease() + " for '" + lease.operation() + "', held since "
                            + lease.since()),
                    List.of(
                            "if " + lease.holder()
                                    + " is still running, its next change is rejected and its operation"
                                    + " remains incomplete",
                            "if you do not break the lease: " + LeaseAdminClient.formatExpiry(lease)));
        }
    }

    /** Implements {@code raftkvctl lease show}, which shows the holder of the operation lease. */
    @Command(
            name = "show",
            description = "Show who holds the operation lease, for what, and until when.",
            footer = {"raftkvctl lease show"})
    static final class LeaseShowCommand extends CtlCommand {
        @Override
        protected ExitCode run(Invocation invocation) {
            LeaseResponse lease = LeaseAdminClient.read(invocation.client());
            CommandReport report = CommandReport.of("Lease", lease);
            if (!lease.held()) {
                report.line("free: no operation holds the lease");
            } else {
                report.line("lease ", lease.lease(), "  ", lease.holder(), "  ", lease.operation())
                        .line("  since  ", lease.since())
                        .line("  status ", LeaseAdminClient.formatExpiry(lease))
                        .line("  if that process is no longer running, break its lease: raftkvctl lease break")
                        .name(lease.holder());
            }
            invocation.print(report);
            return ExitCode.OK;
        }
    }
}
