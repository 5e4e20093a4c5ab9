package io.raftkv.ctl.feature.restore.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.run.RestoreAdoption;
import io.raftkv.ctl.feature.restore.run.RestoreParameters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Takes over another administrator's {@code recover cluster}. The hosts, the package, the kit and the backup all come from
 * the repeated command. The record contributes only what the first attempt found or chose on the hosts.
 *
 * @param context the new cluster's context
 * @param planner plans the repeated command; empty for {@code op resume} and {@code op abort}
 * @param pointNamed whether the command line selects a backup or a restore point
 */
record RebuildAdoption(Context context, Cluster cluster, Optional<Planner> planner, boolean pointNamed)
        implements Adoption {
    /** Plans the repeated command for hosts that are partly set up. */
    @FunctionalInterface
    interface Planner {
        RebuildParameters plan(List<RestoreDestination> places, JsonNode recordedProvisioning, RecordCheck check)
                throws IOException;
    }

    @Override
    public Optional<Remedy> missingInput(Operation recorded) {
        RebuildParameters first = recorded.parameters(RebuildParameters.class);
        String hosts = first.restore().nodes().stream()
                .map(id -> Adoption.argument(
                        context.node(id).flatMap(NodeEntry::ssh).orElse(id), "HOST"))
                .collect(Collectors.joining(" "));
        String options =
                (first.kit() == null ? "" : " --kit FILE") + (first.requiresTokens() ? "" : " --access unsecured");
        return planner.isPresent()
                ? Optional.empty()
                : Adoption.repeat("recover cluster " + hosts + options + " --package FILE", recorded);
    }

    @Override
    public RebuildParameters parameters(Operation recorded) throws IOException {
        RebuildParameters first = recorded.parameters(RebuildParameters.class);
        RestoreParameters restore = first.restore();
        RecordCheck check = new RecordCheck(recorded, context);
        check.require(
                restore.nodes()
                        .equals(context.nodes().stream().map(NodeEntry::id).toList()),
                "the hosts " + String.join(" ", restore.nodes()) + ", in this order");
        RebuildParameters planned = planner.orElseThrow()
                .plan(RestoreDestination.adopt(restore.places(), check), first.provisioning(), check);
        check.require(
                planned.securing() == first.securing() && planned.requiresTokens() == first.requiresTokens(),
                "--access");
        check.require(secrets(planned).equals(secrets(first)), "the recovery kit");
        if (planned.restore().point().equals(restore.point())
                || !RestoreAdoption.isUnpacked(restore.places().get(0), cluster, check)) {
            return planned;
        }
        // The latest backup may be newer by now, but the data that is already on the host decides.
        check.require(!pointNamed, "the restore point, index " + restore.point().index());
        return new RebuildParameters(
                RestoreAdoption.withoutSources(restore, check, null),
                planned.provisioning(),
                planned.kit(),
                planned.requiresTokens(),
                planned.securing(),
                planned.keptAdmins(),
                planned.clientChanges(),
                planned.formerHosts());
    }

    /** Two kits of a cluster have the same secrets if no rotation lies between them. */
    private static Optional<Map<String, Long>> secrets(RebuildParameters parameters) {
        return Optional.ofNullable(parameters.kit()).map(KitReference::rotations);
    }
}
