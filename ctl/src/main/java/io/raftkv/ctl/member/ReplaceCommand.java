package io.raftkv.ctl.member;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.member.MemberChange.JoiningNode;
import io.raftkv.ctl.member.MemberChange.LeavingNode;
import io.raftkv.ctl.output.CtlException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl replace}. */
@Command(
        name = "replace",
        description = {
            "Let a node begin anew under its own name, or put a new machine in its place.",
            "With the ID alone: for a node whose disk was lost, or whose agent refuses its data. The old data is set aside, and"
                    + " the node receives everything from the others.",
            "With NEW_ID and HOST: installs the new machine and joins it first, then removes the old node, dead or alive.",
            "If it is interrupted, resume it: raftkvctl op resume. Exit 6 if the cluster would lose its quorum."
        })
public final class ReplaceCommand extends CtlCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "Id of the node.")
    private String id;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NEW_ID",
            description = "Id of the node that takes its place.")
    private String newId;

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "HOST[:PORT]",
            description = "The new machine, and the port for Raft there (default: 7000).")
    private String host;

    @Option(names = "--http", paramLabel = "URL", description = "Its HTTP address (default: http://HOST:8080).")
    private String http;

    @Mixin
    private NewMachine machine;

    @Option(
            names = "--wipe",
            description = "Also stop the service of the old node for good, and set its data aside on its machine.")
    private boolean wipe;

    @Mixin
    private ChangeOptions change;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        requireFit();
        ClusterStatus status = invocation.survey().take();
        MemberPlanner planner = new MemberPlanner(invocation, status);
        List<String> remarks = new ArrayList<>();
        MemberChange wanted = newId == null ? comeback(status, planner, remarks) : exchange(status, planner, remarks);
        MembershipKind kind = new MembershipKind(invocation);
        return wipe ? kind.carryOutAndWipe(wanted, change) : kind.carryOut(wanted, change);
    }

    private void requireFit() {
        if (newId != null && host == null) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "the machine of " + newId + " is missing",
                    "raftkvctl replace " + id + " " + newId + " HOST, or raftkvctl replace " + id
                            + " to let it begin anew on its own machine");
        }
        if (newId == null && (machine.isGiven() || http != null || wipe)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "--http, --package, --ssh and --wipe are for a new machine, and none was given",
                    "raftkvctl replace " + id + " NEW_ID HOST");
        }
        if (id.equals(newId)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "the new node needs an id of its own, because both are members for a while",
                    "to let " + id + " begin anew on its own machine: raftkvctl replace " + id);
        }
    }

    private MemberChange comeback(ClusterStatus status, MemberPlanner planner, List<String> remarks)
            throws IOException {
        JoiningNode arrival = planner.comeback(id);
        boolean votes = status.node(id).filter(NodeStatus::isVoter).isPresent();
        remarks.add(
                votes
                        ? "until " + id + " has caught up, the others have to do without it: of "
                                + (status.voters() - 1) + " voters, " + new Quorum(status.voters() - 1).tolerates()
                                + " may fail"
                        : id + " has no vote now, so the others go on as they are");
        remarks.add(
                arrival.aside() == null
                        ? "there is no data on its disk"
                        : "its old data is kept, in " + arrival.aside());
        return new MemberChange(status.name(), status.clusterId(), List.of(arrival), List.of(), remarks);
    }

    private MemberChange exchange(ClusterStatus status, MemberPlanner planner, List<String> remarks)
            throws IOException {
        NodeStatus old = MemberPlanner.member(status, id);
        boolean nonvoter = !old.isVoter() && !old.isChanging();
        String address = NewMachine.raftAddress(host);
        NodeEntry entry = machine.entry(newId, address, http);
        JoiningNode arrival = planner.newcomer(entry, address, nonvoter, machine.agent());
        remarks.add(newId + " joins before " + id
                + " leaves, so the cluster never tolerates fewer failures than it does now");
        LeavingNode departure = planner.departure(id, wipe, false, remarks);
        return new MemberChange(status.name(), status.clusterId(), List.of(arrival), List.of(departure), remarks);
    }
}
