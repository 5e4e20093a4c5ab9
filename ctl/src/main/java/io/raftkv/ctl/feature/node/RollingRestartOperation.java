package io.raftkv.ctl.feature.node;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingOperation;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Defines the {@code node restart} operation, a rolling update that only restarts the processes. */
public final class RollingRestartOperation extends RollingOperation<RollingUpdatePlan> {
    private final Invocation invocation;

    public RollingRestartOperation(Invocation invocation) {
        super("restart", RollingUpdatePlan.class, invocation.cluster());
        this.invocation = invocation;
    }

    private record RestartResult(List<String> restarted, long durationMs) {}

    @Override
    protected NodeUpdate edit(RollingUpdatePlan change) {
        return new Restart(this::service);
    }

    private String service(String node) {
        NodeEntry entry = invocation.context().node(node).orElseThrow();
        return "service " + entry.serviceName() + " on " + entry.ssh().orElse("this machine");
    }

    @Override
    protected String title(RollingUpdatePlan change) {
        List<String> ids = change.ids();
        return ids.size() == 1
                ? "Restart " + ids.get(0) + " of " + change.cluster()
                : "Restart " + ids.size() + " nodes of " + change.cluster() + ", one after another";
    }

    @Override
    public CommandReport report(Operation done) {
        RollingUpdatePlan change = parameters(done);
        long millis = done.lastMillis() - done.begun().atMillis();
        return CommandReport.of("Restarted", new RestartResult(change.ids(), millis))
                .line(
                        "restarted ",
                        String.join(", ", change.ids()),
                        " of ",
                        change.cluster(),
                        "  " + HumanDuration.formatMillis(Math.max(0, millis)))
                .names(change.ids());
    }

    /**
     * An update that changes nothing and is complete once a new process is running.
     *
     * @param service returns a node's service and host as shown in the plan
     */
    public record Restart(Function<String, String> service) implements NodeUpdate {
        @Override
        public boolean prefersUpdatedLeader() {
            return false;
        }

        @Override
        public String stepName(RollingUpdateTarget node) {
            String serviceLabel = service.apply(node.id());
            if (node.hung()) {
                return "stop " + serviceLabel + ", which runs and does not answer, start it, let it catch up";
            }
            return (node.bootId() == null ? "start " + serviceLabel + ", which is down" : "restart " + serviceLabel)
                    + ", let it catch up";
        }

        @Override
        public String description(RollingUpdateTarget node) {
            String serviceLabel = service.apply(node.id());
            String action = "restart " + serviceLabel;
            if (node.hung()) {
                action = "restart the unresponsive " + serviceLabel;
            } else if (node.bootId() == null) {
                action = "start " + serviceLabel + ", which is down";
            }
            return action + ", wait for the node to catch up";
        }

        @Override
        public Duration observationPeriod() {
            return Duration.ZERO;
        }

        @Override
        public boolean isApplied(String node) {
            return true;
        }

        @Override
        public void apply(String node) {}

        @Override
        public boolean isRolledBack(String node) {
            return true;
        }

        @Override
        public void rollBack(String node) {}
    }
}
