package io.raftkv.ctl.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupManifest.ArchivedState;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.repository.BackupChain;
import io.raftkv.ctl.repository.CatalogueEntry;
import io.raftkv.move.DataPlace;
import java.nio.file.Path;
import java.time.Instant;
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
        Point point,
        String newClusterId,
        String cluster,
        List<Place> places,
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
    RestoreParameters in(List<Path> files) {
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
    String shownArchive() {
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

    /**
     * What the archives bring back: tells them from others that were put at their paths since.
     *
     * @param stateHash of the last state before the point that the archives know, like {@code keyCount}
     * @param logEntries between that state and the point
     */
    public record Point(
            String clusterId,
            long term,
            long index,
            long stampMillis,
            String stateHash,
            long keyCount,
            long logEntries,
            List<String> warnings) {
        public Point {
            warnings = List.copyOf(warnings);
        }

        /** What a manifest says, the same as of the archive once that was verified. */
        public static Point of(BackupManifest manifest, ArchivedState state) {
            return new Point(
                    manifest.clusterId().toString(),
                    manifest.last().term(),
                    manifest.last().index(),
                    manifest.lastStampMillis(),
                    state.stateHash(),
                    state.keyCount(),
                    manifest.last().index() - state.index(),
                    List.of());
        }

        /** The end of a chain whose last state is known, as its catalogue says. */
        static Point of(BackupChain chain) {
            CatalogueEntry end = chain.end();
            return new Point(
                    end.clusterId(),
                    end.last().term(),
                    end.last().index(),
                    chain.archives().stream()
                            .mapToLong(CatalogueEntry::lastStampMillis)
                            .max()
                            .orElseThrow(),
                    end.stateHash(),
                    end.keyCount(),
                    0,
                    List.of());
        }

        public static Point of(RestorePoint point) {
            ArchivedState state = point.state().orElseGet(() -> ArchivedState.of(point.snapshot()));
            return new Point(
                    point.clusterId().toString(),
                    point.last().term(),
                    point.last().index(),
                    point.stampMillis(),
                    state.stateHash(),
                    state.keyCount(),
                    point.last().index() - state.index(),
                    point.warnings());
        }

        public String stamp() {
            return Instant.ofEpochMilli(stampMillis).toString();
        }
    }

    /**
     * @param node its id; {@code null} for a data directory alone
     * @param aside where the data from before goes; {@code null} when there was none
     * @param ran whether the node ran before
     */
    public record Place(String node, String data, String aside, boolean ran) {
        public DataPlace in(String operation) {
            return new DataPlace(Path.of(data), Optional.ofNullable(aside).map(Path::of), operation);
        }
    }

    /** Number of the step after which a cluster serves again. */
    public int foundingStep() {
        long setAside =
                places.stream().skip(1).filter(place -> place.aside() != null).count();
        return RestoreSteps.STOP + 1 + (int) setAside + 1;
    }

    /** Ids of the nodes of a cluster, the founder first. */
    public List<String> nodes() {
        return places.stream().map(Place::node).toList();
    }

    /** @throws CtlException when these are other archives than those that the restore began with */
    RestorePoint require(RestorePoint found) {
        if (!Point.of(found).equals(point)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    archive + " is not the archive that this restore started with: the original contained index "
                            + point.index() + ", " + point.stamp(),
                    "put the original archive back at that path, then try again");
        }
        return found;
    }
}
