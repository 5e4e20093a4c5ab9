package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.ctl.base.remedy.ActionKind.ABORT;
import static io.raftkv.ctl.base.remedy.ActionKind.RESTORE;

import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Takes over another administrator's restore from the data that is already unpacked and verified on the bootstrap node.
 * The other machine's archives, repository and key are never used.
 *
 * @param configFile locates a node's configuration file
 */
public record RestoreAdoption(Context context, Cluster cluster, Function<NodeEntry, String> configFile)
        implements Adoption {
    @Override
    public Optional<Remedy> missingInput(Operation recorded) {
        return recorded.aborting() || recorded.steps().get(0).progress() == StepPhase.DONE
                ? Optional.empty()
                : Optional.of(ABORT.on(recorded.id()).then(RESTORE.on("BACKUP")));
    }

    @Override
    public RestoreParameters parameters(Operation recorded) throws IOException {
        RestoreParameters restore = recorded.parameters(RestoreParameters.class);
        RecordCheck check = new RecordCheck(recorded, context);
        RestoreDestination first =
                RestoreDestination.adopt(restore.places(), check).get(0);
        check.require(
                recorded.aborting() || recorded.ended().isPresent() || isUnpacked(first, cluster, check),
                "the unpacked backup on " + first.node());
        String config = restore.bootstrapConfig();
        check.require(
                config == null || config.equals(configFile.apply(check.entry(first.node()))), "the file " + config);
        return withoutSources(restore, check, config);
    }

    public static boolean isUnpacked(RestoreDestination place, Cluster cluster, RecordCheck check) throws IOException {
        return cluster.node(check.entry(place.node()))
                .data(place.forOperation(check.recorded().id()))
                .isUnpacked();
    }

    /** Keeps only the last archive's file name, for the plan. */
    public static RestoreParameters withoutSources(
            RestoreParameters restore, RecordCheck check, String bootstrapConfig) {
        return new RestoreParameters(
                Path.of(restore.archive()).getFileName().toString(),
                List.of(),
                null,
                restore.point(),
                check.word(restore.newClusterId()),
                check.context().name(),
                restore.places(),
                restore.contentBytes(),
                null,
                new RestoreOrigin(null, restore.origin().replaced()),
                bootstrapConfig,
                false);
    }
}
