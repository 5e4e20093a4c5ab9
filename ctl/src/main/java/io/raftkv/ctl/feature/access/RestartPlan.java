package io.raftkv.ctl.feature.access;

import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.Operations;
import io.raftkv.ctl.service.config.ConfigEdit;
import io.raftkv.ctl.service.credentials.Protection;
import io.raftkv.ctl.service.rolling.NodeFile;
import io.raftkv.ctl.service.rolling.RollingChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What the commands that restart all nodes several times have in common: they ask once, before the first round. */
final class RestartPlan {
    private RestartPlan() {}

    /** @throws io.raftkv.ctl.base.output.CtlException if a setting could not be changed in one of the rounds */
    static void requirePossible(Invocation invocation, ClusterAccess cluster, List<Round> rounds, Outfit outfit) {
        if (rounds.isEmpty()) {
            return;
        }
        for (MemberSecurity member : cluster.members()) {
            NodeFile file = NodeFile.ofConfiguration(
                    invocation.hosts(),
                    id -> NodeArgument.entry(invocation.context(), id),
                    member.id(),
                    member.config().file());
            Host host = invocation.hosts().host(NodeArgument.entry(invocation.context(), member.id()));
            String text = new RemoteFile(host, file.path()).text();
            Protection now = member.protection();
            for (Round round : rounds) {
                List<ConfigEdit> edits = round.edits(member, now, outfit.certificatesOf(invocation, member.id()));
                text = ConfigEdit.apply(member.id() + ": " + file.path(), text, edits);
                now = round.after(now);
            }
        }
    }

    /** A line of a plan. */
    static String step(ClusterAccess cluster, String words) {
        return "restart " + String.join(", ", cluster.ids()) + (cluster.ids().size() > 1 ? " one at a time: " : ": ")
                + words;
    }

    /** @return false after a dry run */
    static boolean isPermitted(Invocation invocation, ChangeOptions change, ClusterAccess cluster, Plan plan)
            throws IOException {
        RollingChange rolling = RollingChange.plan(
                invocation.context().name(),
                invocation.cluster(),
                invocation.client(),
                invocation::hasToken,
                cluster.status(),
                cluster.ids());
        List<String> consequences = new ArrayList<>(plan.consequences());
        consequences.addAll(rolling.consequences(StageChange.TRIAL));
        if (!new Confirmation(invocation, change)
                .permitsRolling(new Plan(plan.title(), plan.steps(), consequences), rolling)) {
            return false;
        }
        ClusterAccess.storeContext(invocation);
        return true;
    }

    /** Runs one round as a journaled operation, without printing the round's report. */
    static void carryOutRound(Invocation invocation, OperationKind kind, Procedure round) throws IOException {
        Operations operations = new Operations(invocation);
        operations.carryOut(kind, round, operations.store().freeId());
    }
}
