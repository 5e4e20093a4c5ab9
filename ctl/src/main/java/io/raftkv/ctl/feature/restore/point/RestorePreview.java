package io.raftkv.ctl.feature.restore.point;

import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Describes the data that a restore would produce, for display before confirmation.
 *
 * @param epoch the last entry's epoch
 * @param verified empty if the description comes from metadata and the archives are verified during unpacking
 */
public record RestorePreview(
        List<Path> archives, RestorePointSummary point, long epoch, RestoreCost cost, Optional<RestorePoint> verified) {

    static RestorePreview of(RestorePoint restorePoint) throws IOException {
        List<VerifiedBackup> archives = restorePoint.archives();
        return new RestorePreview(
                archives.stream().map(VerifiedBackup::archive).toList(),
                RestorePointSummary.of(restorePoint),
                archives.get(archives.size() - 1).epoch(),
                RestoreCost.of(restorePoint),
                Optional.of(restorePoint));
    }

    /**
     * Builds the description from a remote repository's catalog if that suffices, so that planning needs no download.
     * The archives are verified during unpacking.
     *
     * @return empty if the catalog is insufficient, or if the key does not match, which reading the archives then
     *     reports
     */
    static Optional<RestorePreview> fromCatalog(RestoreSelection selection, Optional<BackupKey> key) {

        return selection
                .chain()
                .filter(chain -> selection.isRemote() && chain.hasKnownEndState(selection.target()))
                .filter(chain -> chain.archives().stream()
                        .allMatch(entry -> entry.keyId() == null
                                || key.flatMap(keys -> keys.find(entry.keyId())).isPresent()))
                .map(chain -> new RestorePreview(
                        selection.archives(),
                        RestorePointSummary.of(chain),
                        chain.end().epoch(),
                        RestoreCost.of(chain),
                        Optional.empty()));
    }

    /** Builds the description from the manifest alone, if the target is the end of a single archive that has one. */
    static Optional<RestorePreview> fromManifest(RestoreSelection selection, Optional<BackupKey> key)
            throws IOException {
        if (selection.archives().size() != 1) {
            return Optional.empty();
        }
        Path archive = selection.archives().get(0).toAbsolutePath().normalize();
        BackupManifest manifest =
                new BackupVerifier(new LocalDisk(), key).manifestOf(archive).orElse(null);
        if (manifest == null || !manifest.coversExactly(selection.target())) {
            return Optional.empty();
        }
        RestoreCost cost = RestoreCost.of(archive, manifest);
        return manifest.stateAtLast()
                .map(state -> new RestorePreview(
                        List.of(archive),
                        RestorePointSummary.of(manifest, state),
                        manifest.epoch(),
                        cost,
                        Optional.empty()));
    }
}
