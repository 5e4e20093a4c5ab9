package io.raftkv.ctl.feature.upgrade;

import io.raftkv.api.node.AgentBinaryInfo;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.AgentInstaller;
import io.raftkv.ctl.base.host.AgentPackage;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.rolling.RollingUpdatePlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Takes over another administrator's upgrade. A node gets only the package that the command line names, or in a rollback,
 * a binary that its own host already stores.
 *
 * @param nodes the nodes that the command line selects, or empty for any nodes
 */
record UpgradeAdoption(Context context, Cluster cluster, Optional<AgentPackage> agent, List<String> nodes)
        implements Adoption {
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(10);

    @Override
    public Optional<Remedy> missingInput(Operation recorded) {
        return agent.isPresent() || recorded.aborting() || isRollback(recorded)
                ? Optional.empty()
                : Adoption.repeat("upgrade run --package FILE", recorded)
                        .map(repeat -> repeat.or("FILE is the package of version "
                                + Adoption.argument(
                                        recorded.parameters(UpgradeParameters.class)
                                                .exchanges()
                                                .get(0)
                                                .version(),
                                        "VERSION")));
    }

    /** Returns whether {@code upgrade rollback} started the operation. */
    static boolean isRollback(Operation recorded) {
        return recorded.begun().parameters().path("rollback").asBoolean();
    }

    @Override
    public UpgradeParameters parameters(Operation recorded) {
        UpgradeParameters upgrade = recorded.parameters(UpgradeParameters.class);
        RecordCheck check = new RecordCheck(recorded, context);
        RollingUpdatePlan rolling = upgrade.nodes().adopt(check, cluster.status());
        check.require(nodes.isEmpty() || Set.copyOf(nodes).equals(Set.copyOf(rolling.ids())), "the nodes");
        List<BinaryReplacement> replacements = Parallel.map(rolling.ids(), id -> replacement(upgrade.of(id), check));
        return new UpgradeParameters(
                rolling,
                replacements,
                upgrade.oneWay() == null
                        ? null
                        : "NO ROLLBACK: the previous version cannot read what the new version writes",
                upgrade.rollback());
    }

    private BinaryReplacement replacement(BinaryReplacement recorded, RecordCheck check) {
        AgentInstaller software = cluster.node(check.entry(recorded.node())).software();
        Predicate<String> hasRun = checksum ->
                software.isInstalled(checksum) || software.previous().equals(Optional.of(checksum));
        // A host that has been rolled back no longer reports the newer binary, but still stores it under its checksum.
        String from = hasRun.test(recorded.from()) ? recorded.from() : check.word(recorded.from());
        if (agent.isPresent()) {
            check.require(software.stage(agent.get(), COPY_TIMEOUT).equals(recorded.to()), "the package");
        } else if (!check.recorded().aborting()) {
            check.require(hasRun.test(recorded.to()), "the previous version of " + recorded.node());
        }
        // A rollback shows no versions, and the newer binary may be the one that fails.
        if (!check.recorded().aborting()) {
            AgentBinaryInfo next = software.inspect(recorded.to()).program();
            check.require(next.version().equals(recorded.version()), "the version " + recorded.version());
            String running = software.isInstalled(recorded.to())
                    ? software.previous()
                            .map(previous ->
                                    software.inspect(previous).program().version())
                            .orElse(null)
                    : cluster.status()
                            .node(recorded.node())
                            .map(NodeStatus::version)
                            .orElse(null);
            return new BinaryReplacement(
                    recorded.node(), from, recorded.to(), running, next.version(), next.revision());
        }
        return new BinaryReplacement(
                recorded.node(),
                from,
                recorded.to(),
                check.word(recorded.running()),
                check.word(recorded.version()),
                check.word(recorded.revision()));
    }
}
