package io.raftkv.ctl.feature.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.rolling.NodeUpdate;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import io.raftkv.ctl.service.rolling.RollingUpdateTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Defines the {@code node restart} operation, a rolling update that only restarts the processes. */
public final class RollingRestartOperation implements OperationKind {
    private final Invocation invocation;

    public RollingRestartOperation(Invocation invocation) {
        this.invocation = invocation;
    }

    private record RestartResult(List<String> restarted, long durationMs) {}

    @Override
    public String name() {
        return "restart";
    }

    @Override
    public Procedure rebuild(Operation operation) {
        Procedure current = procedure(operation.parameters(RollingUpdatePlan.class));
        List<Step> steps = LegacyRestartStep.of(operation.begun().steps(), current.steps());
        return new Procedure(
                current.kind(),
                current.title(),
                current.subject(),
                current.clusterId(),
                current.parameters(),
                steps,
                current.consequences());
    }

    Procedure procedure(RollingUpdatePlan change) {
        NodeUpdate edit = new Restart(this::service);
        return Procedure.ofContext(
                name(),
                title(change),
                change.cluster(),
                change.clusterId(),
                change,
                change.steps(invocation.cluster(), edit),
                change.consequences(edit));
    }

    @Override
    public LeasePolicy lease(JsonNode parameters) {
        return RollingUpdatePlan.of(parameters).lease();
    }

    private String service(String node) {
        NodeEntry entry = invocation.context().node(node).orElseThrow();
        return "service " + entry.serviceName() + " on " + entry.ssh().orElse("this machine");
    }

    private static String title(RollingUpdatePlan change) {
        List<String> ids = change.ids();
        return ids.size() == 1
                ? "Restart " + ids.get(0) + " of " + change.cluster()
                : "Restart " + ids.size() + " nodes of " + change.cluster() + ", one after another";
    }

    @Override
    public CommandReport report(Operation done) {
        RollingUpdatePlan change = done.parameters(RollingUpdatePlan.class);
        long millis = done.lastMillis() - done.begun().atMillis();
        return CommandReport.of("Restarted", new RestartResult(change.ids(), millis))
                .line(
                        "restarted ",
                        String.join(", ", change.ids()),
                        " of ",
                        change.cluster(),
                        "  " + HumanDuration.format(Duration.ofMillis(Math.max(0, millis))))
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
            return (node.bootId() == null
                            ? "start " + serviceLabel + ", which is down"
                            : "drain it, restart " + serviceLabel)
                    + ", let it catch up";
        }

        @Override
        public String description(RollingUpdateTarget node) {
            String serviceLabel = service.apply(node.id());
            String action = "drain, restart " + serviceLabel;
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

    /**
     * Adapts a step of a restart that was started by version 1.0 or 1.1, which journaled up to three steps per node.
     * The last of these performs the whole restart, and undoing any of them rolls back the whole restart.
     */
    public record LegacyRestartStep(String name, Step whole, boolean isLast) implements Step {
        /** @param names the journaled step names, each starting with a node ID and a colon */
        public static List<Step> of(List<String> names, List<Step> current) {
            if (names.equals(current.stream().map(Step::name).toList())) {
                return current;
            }
            List<Step> steps = new ArrayList<>();
            int node = 0;
            for (int i = 0; i < names.size() && node < current.size(); i++) {
                boolean last = i + 1 == names.size() || !id(names.get(i + 1)).equals(id(names.get(i)));
                steps.add(new LegacyRestartStep(names.get(i), current.get(node), last));
                node += last ? 1 : 0;
            }
            return steps;
        }

        private static String id(String name) {
            return name.replaceFirst(":.*", "");
        }

        @Override
        public boolean isComplete() throws IOException {
            return !isLast || whole.isComplete();
        }

        @Override
        public void requireReady() throws IOException {
            whole.requireReady();
        }

        @Override
        public void execute(ProgressListener listener) throws IOException {
            whole.execute(listener);
        }

        @Override
        public UndoResult undo(ProgressListener listener) throws IOException {
            return whole.undo(listener);
        }
    }
}
