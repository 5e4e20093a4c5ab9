package io.raftkv.ctl.service.revisions;

import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.api.kv.RevisionsResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Plans and performs the change that enables the revision history or sets its limits. */
public record RevisionHistoryEnabler(RevisionsClient client, RevisionSettings requested) {
    /** The database, three snapshots and one snapshot in progress can each hold a different history. */
    private static final int COPIES_ON_DISK = 5;

    /** Returns an enabler that uses the default limits, or keeps those of an enabled history. */
    public static RevisionHistoryEnabler withDefaults(AgentClient client) {
        return new RevisionHistoryEnabler(new RevisionsClient(client), RevisionSettings.UNCHANGED);
    }

    /**
     * Returns the plan, or empty if there is nothing to change.
     */
    public Optional<Plan> plan(ClusterStatus status) {
        String cluster = status.name();
        RevisionsResponse current = client.status();
        Optional<RevisionsResponse> enabled = Optional.of(current).filter(RevisionsResponse::enabled);
        Plan plan = enabled.map(history -> limitsPlan(cluster, history)).orElseGet(() -> enablePlan(cluster));
        long maxBytesBefore = enabled.map(RevisionsResponse::maxBytes).orElse(0L);
        long maxBytes = Objects.requireNonNullElse(
                requested.maxBytes(), enabled.isPresent() ? maxBytesBefore : RevisionSettings.DEFAULT_MAX_BYTES);
        if (maxBytes > maxBytesBefore) {
            plan = withDiskWarnings(
                    plan, maxBytes - enabled.map(RevisionsResponse::bytes).orElse(0L), status);
        }
        Long above = requested.revisionAbove();
        if (above != null && above >= current.revision()) {
            String step =
                    "permanently raise the revision above " + above + ", which makes all earlier revisions unreadable";
            plan = plan.withLastStep(step, step);
        }
        if (Boolean.TRUE.equals(requested.nestedTransactions()) && !current.nestedTransactions()) {
            plan = plan.withLastStep("enable nested transactions", "enable nested transactions");
        }
        return plan.steps().isEmpty() ? Optional.empty() : Optional.of(plan);
    }

    /** Applies the change. It is idempotent. While an operation holds the lease, it fails with {@code LEASE_HELD}. */
    public void enable() {
        client.enable(requested);
    }

    private Plan enablePlan(String cluster) {
        return new Plan(
                "Enable the revision history in " + cluster,
                List.of("keep overwritten and deleted values for up to "
                        + age(Objects.requireNonNullElse(
                                requested.maxAgeMs(), RevisionSettings.DEFAULT_MAX_AGE.toMillis()))
                        + ", and at most "
                        + HumanSize.format(
                                Objects.requireNonNullElse(requested.maxBytes(), RevisionSettings.DEFAULT_MAX_BYTES))
                        + " of them on each node"),
                List.of(
                        "NO ROLLBACK: the revision history cannot be disabled",
                        "deleted and overwritten secrets stay readable until they are pruned; raftkvctl compact purges them",
                        "a put through the native API then keeps the key's CreateIndex in the Consul API"));
    }

    private Plan limitsPlan(String cluster, RevisionsResponse history) {
        long ageMillis = Objects.requireNonNullElse(requested.maxAgeMs(), history.maxAgeMs());
        long sizeBytes = Objects.requireNonNullElse(requested.maxBytes(), history.maxBytes());
        List<String> steps = new ArrayList<>();
        if (ageMillis != history.maxAgeMs()) {
            steps.add("change the maximum age from " + age(history.maxAgeMs()) + " to " + age(ageMillis));
        }
        if (sizeBytes != history.maxBytes()) {
            steps.add("change the maximum size from " + HumanSize.format(history.maxBytes()) + " to "
                    + HumanSize.format(sizeBytes));
        }
        List<String> consequences = new ArrayList<>();
        if (ageMillis < history.maxAgeMs() || sizeBytes < history.maxBytes()) {
            consequences.add("revisions beyond the new limits become unreadable");
        }
        if (ageMillis > history.maxAgeMs() || sizeBytes > history.maxBytes()) {
            consequences.add("deleted and overwritten secrets can stay readable for longer");
        }
        return new Plan("Change the revision history of " + cluster, steps, consequences);
    }

    private static Plan withDiskWarnings(Plan plan, long growthBytes, ClusterStatus status) {
        long neededBytes = COPIES_ON_DISK * Math.max(0, growthBytes);
        List<String> consequences = new ArrayList<>(plan.consequences());
        consequences.add("the history and its snapshots can use up to " + HumanSize.format(neededBytes)
                + " more disk space on each node");
        for (NodeStatus node : status.members()) {
            if (node.diskFreeBytes() != null && node.diskFreeBytes() - node.diskReserveBytes() < neededBytes) {
                consequences.add("LOW DISK SPACE: " + node.id() + " has only "
                        + HumanSize.format(Math.max(0, node.diskFreeBytes() - node.diskReserveBytes()))
                        + " above its reserve, and a full node erases the history on all nodes; enlarge the volume,"
                        + " or lower the limit with raftkvctl revisions enable --max-size SIZE");
            }
        }
        return plan.withConsequences(consequences);
    }

    private static String age(long millis) {
        return HumanDuration.format(Duration.ofMillis(millis));
    }
}
