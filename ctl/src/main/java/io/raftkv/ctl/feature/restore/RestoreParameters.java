package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Everything that defines one restore, as stored in its journal.
 *
 * @param archive the last one that is read, its absolute path
 * @param continued those that it continues, oldest first, their absolute paths; none for a backup that stands alone,
 *     and in journals of programs that knew no others
 * @param keyFile of encrypted archives, its absolute path; {@code null} otherwise. Never the key itself
 * @param newClusterId that the restored data belongs to from then on; {@code null} when it stays the cluster that it
 *     was
 * @param cluster name of the cluster that is restored as a whole; {@code null} for one data directory
 * @param places the founder's first
 * @param contentBytes that the restored data needs at most; 0 in journals of programs that did not ask
 * @param repository the remote one that the archives were brought from, as {@code --repo} takes it; {@code null} when
 *     they lie on this machine
 */
record RestoreParameters(
        String archive,
        List<String> continued,
        String keyFile,
        RestorePointSummary point,
        String newClusterId,
        String cluster,
        List<RestoreDestination> places,
        long contentBytes,
        String repository) {
    public RestoreParameters {
        continued = continued == null ? List.of() : List.copyOf(continued);
        places = List.copyOf(places);
    }

    /** In the order in which they are read. */
    public List<Path> archives() {
        return Stream.concat(continued.stream(), Stream.of(archive))
                .map(Path::of)
                .toList();
    }

    /** The same archives, in other files. */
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
                repository);
    }

    /** For people: where the last archive is. */
    String displayLocation() {
        return repository == null
                ? archive
                : repository + "/" + Path.of(archive).getFileName();
    }

    /** What has to be found in them again. */
    public RestoreTarget target() {
        return new RestoreTarget.AtIndex(point.index());
    }

    public Optional<UUID> newCluster() {
        return Optional.ofNullable(newClusterId).map(UUID::fromString);
    }

    /** Number of the step after which a cluster serves again. */
    public int bootstrapStep() {
        long setAside = places.stream()
                .skip(1)
                .filter(restoreDestination -> restoreDestination.aside() != null)
                .count();
        return RestoreSteps.STOP + 1 + (int) setAside + 1;
    }

    /** Ids of the nodes of a cluster, the founder first. */
    public List<String> nodes() {
        return places.stream().map(RestoreDestination::node).toList();
    }

    /** @throws CtlException when these are other archives than those that the restore began with */
    RestorePoint requireSamePoint(RestorePoint actual) {
        if (!RestorePointSummary.of(actual).equals(point)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    archive + " is not the archive that this restore started with: the original contained index "
                            + point.index() + ", " + point.stamp(),
                    "put the original archive back at that path, then try again");
        }
        return actual;
    }
}
