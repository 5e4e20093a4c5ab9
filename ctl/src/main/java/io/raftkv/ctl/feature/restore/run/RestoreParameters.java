package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.point.RestorePointSummary;
import io.raftkv.ctl.feature.restore.point.RestorePreview;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The parameters of a restore, as stored in its journal.
 *
 * @param archive the last archive's absolute path
 * @param continued the absolute paths of its ancestors, oldest first; empty for a full backup and in journals from
 *     versions without incremental backups
 * @param keyFile the key file's absolute path, or {@code null} without encryption; the key itself is never stored
 * @param newClusterId the ID assigned to the restored data, or {@code null} to keep the original
 * @param cluster the name of the cluster to restore, or {@code null} for one data directory
 * @param places the data locations, with the bootstrap node's first
 * @param contentBytes the maximum size of the restored data; 0 in journals from older versions
 * @param repository the remote source repository as a {@code --repo} argument, or {@code null} for local archives
 * @param origin unknown in journals from versions before 1.3.0
 * @param bootstrapConfig the file in which the bootstrap node needs {@code raft.bootstrap} enabled, or {@code null}
 * @param refusesTokens whether a backup that contains tokens is refused; see {@link SecuredBackupCheck}
 */
public record RestoreParameters(
        String archive,
        List<String> continued,
        String keyFile,
        RestorePointSummary point,
        String newClusterId,
        String cluster,
        List<RestoreDestination> places,
        long contentBytes,
        String repository,
        RestoreOrigin origin,
        String bootstrapConfig,
        boolean refusesTokens) {
    /** The number of the step that stops the cluster. */
    static final int STOP_STEP = 2;

    public RestoreParameters {
        continued = continued == null ? List.of() : List.copyOf(continued);
        places = List.copyOf(places);
        origin = origin == null ? RestoreOrigin.UNKNOWN : origin;
    }

    public static RestoreParameters of(
            RestoreSelection selection,
            RestorePreview preview,
            Optional<UUID> newClusterId,
            String cluster,
            List<RestoreDestination> places,
            Optional<HistoryPoint> replaced,
            Optional<String> bootstrapConfig,
            boolean refusesTokens)
            throws IOException {
        List<String> archives =
                selection.journaledPaths(preview).stream().map(Path::toString).toList();
        return new RestoreParameters(
                archives.get(archives.size() - 1),
                archives.subList(0, archives.size() - 1),
                selection.keyFile().map(Path::toString).orElse(null),
                preview.point(),
                newClusterId.map(UUID::toString).orElse(null),
                cluster,
                places,
                preview.cost().contentBytes(),
                selection
                        .repository()
                        .filter(remote -> selection.isRemote())
                        .map(Repository::location)
                        .orElse(null),
                new RestoreOrigin(selection.address().orElse(null), replaced.orElse(null)),
                bootstrapConfig.orElse(null),
                refusesTokens);
    }

    /** Returns the archives in read order. */
    public List<Path> archives() {
        return Stream.concat(continued.stream(), Stream.of(archive))
                .map(Path::of)
                .toList();
    }

    /** Returns a copy with new paths for the same archives. */
    RestoreParameters withArchives(List<Path> files) {
        List<String> paths = files.stream().map(Path::toString).toList();
        int last = paths.size() - 1;
        return new RestoreParameters(
                paths.get(last),
                paths.subList(0, last),
                keyFile,
                point,
                newClusterId,
                cluster,
                places,
                contentBytes,
                repository,
                origin,
                bootstrapConfig,
                refusesTokens);
    }

    /** Returns the last archive's location for display. */
    String displayLocation() {
        return repository == null
                ? archive
                : repository + "/" + Path.of(archive).getFileName();
    }

    /** Returns the target to locate in the archives. */
    public RestoreTarget target() {
        return new RestoreTarget.AtIndex(point.index());
    }

    public Optional<UUID> newCluster() {
        return Optional.ofNullable(newClusterId).map(UUID::fromString);
    }

    /** Returns the number of the step after which the cluster serves clients again. */
    public int bootstrapStep() {
        long setAside = places.stream()
                .skip(1)
                .filter(restoreDestination -> restoreDestination.aside() != null)
                .count();
        return STOP_STEP + 1 + (int) setAside + (bootstrapConfig == null ? 0 : 1) + 1;
    }

    /** Returns the IDs of the context's nodes that are not restored. */
    List<String> excludedFrom(Context context) {
        return context.nodes().stream()
                .map(NodeEntry::id)
                .filter(id -> !nodes().contains(id))
                .toList();
    }

    /** Returns the node IDs, with the bootstrap node first. */
    public List<String> nodes() {
        return places.stream().map(RestoreDestination::node).toList();
    }

    /**
     * Checks that the archives are unchanged.
     *
     * @throws CtlException if they are not the archives that the restore started with
     */
    RestorePoint requireSamePoint(RestorePoint actual) {
        if (!RestorePointSummary.of(actual).equals(point)) {
            throw CtlException.refused(
                    archive + " is not the archive that this restore started with: the original contained index "
                            + point.index() + ", " + point.stamp(),
                    "put the original archive back at that path, then try again");
        }
        return actual;
    }
}
