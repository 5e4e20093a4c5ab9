package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.feature.member.LeaderCommand.LeaderShowCommand;
import io.raftkv.ctl.feature.member.LeaderCommand.LeaderTransferCommand;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Groups the {@code raftkvctl leader} subcommands. */
@Command(
        name = "leader",
        description = "Show the leader, or transfer leadership.",
        subcommands = {LeaderShowCommand.class, LeaderTransferCommand.class})
public final class LeaderCommand extends GroupCommand {
    /** Implements {@code raftkvctl leader show}, which prints the current leader. */
    @Command(
            name = "show",
            description = "Show the current leader, or exit with code 7 if there is none.",
            footer = {"raftkvctl leader show"})
    static final class LeaderShowCommand extends CtlCommand {
        private record Leader(String leader, Long term, String http, String address) {}

        @Override
        protected ExitCode run(Invocation invocation) {
            ClusterStatus status = invocation.clusterProbe().collect();
            if (!status.hasLeader()) {
                throw new CtlException(
                        ExitCode.NO_LEADER,
                        status.leader().isEmpty()
                                ? "there is no leader"
                                : "the nodes follow " + status.leader()
                                        + ", but it is unreachable or no longer the leader",
                        "raftkvctl wait --for=leader");
            }
            NodeStatus leader = status.node(status.leader()).orElseThrow();
            invocation.print(
                    CommandReport.of("Leader", new Leader(leader.id(), status.term(), leader.http(), leader.address()))
                            .line(leader.id(), "  term ", status.term(), "  ", leader.http())
                            .name(leader.id()));
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl leader transfer}, which transfers leadership to another voter. */
    @Command(
            name = "transfer",
            description = {
                "Transfer leadership to another voter.",
                "No node is stopped. The command returns once the new leader has committed an entry."
            },
            footer = {"raftkvctl leader transfer", "raftkvctl leader transfer --to node2"})
    static final class LeaderTransferCommand extends SetupCommand {
        @Option(
                names = "--to",
                paramLabel = "ID",
                description = "The new leader (default: the up-to-date voter with the longest uptime).")
        private String to;

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            ClusterStatus status = invocation.clusterProbe().collect();
            if (to != null) {
                checkTarget(status);
                if (to.equals(status.leader())) {
                    invocation.info(to + " is already the leader");
                    return Change.none(
                            invocation, report(new TransferResponse(to, status.term() == null ? 0 : status.term(), 0)));
                }
            }
            String target = to == null ? "the up-to-date voter with the longest uptime" : to;
            String from = status.leader().isEmpty() ? "the leader" : status.leader();
            Plan plan = new Plan(
                    "Transfer leadership of " + invocation.context().name() + " from " + from + " to " + target,
                    List.of(
                            "wait for " + target + " to catch up",
                            "transfer leadership",
                            "wait until the new leader has committed an entry"),
                    List.of("writes pause for a moment"));
            return Change.of(
                    invocation,
                    plan,
                    Consent.IF_PROTECTED,
                    () -> report(invocation.changeMembers(
                            "leader transfer", leader -> leader.transfer(Optional.ofNullable(to)))));
        }

        private void checkTarget(ClusterStatus status) {
            NodeStatus node = status.require(to);
            if (!node.isUp()) {
                throw CtlException.refused(to + " " + node.describeOutage());
            }
            if (!node.isVoter()) {
                throw CtlException.refused(to + " is not a voter", command("raftkvctl promote %s", to));
            }
        }

        private static CommandReport report(TransferResponse response) {
            return CommandReport.of("LeaderTransfer", response)
                    .line(
                            response.leader(),
                            " is the leader  term " + response.term(),
                            "  " + HumanDuration.formatMillis(response.durationMs()))
                    .name(response.leader());
        }
    }
}
