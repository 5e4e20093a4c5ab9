package io.raftkv.ctl.feature.restore;

import io.raftkv.backup.ArchivedState;
import io.raftkv.backup.BackupKey;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What a restore would bring back, as an operator is told before saying yes.
 *
 * @param epoch of the last entry
 * @param contentBytes that it needs at most
 * @param verified empty where an archive only says so, and is verified while it is unpacked
 */
record RestorePreview(
        List<Path> archives,
        RestorePointSummary point,
        long epoch,
        long contentBytes,
        Optional<RestorePoint> verified) {

    static RestorePreview of(RestorePoint restorePoint) {
        List<VerifiedBackup> archives = restorePoint.archives();
        return new RestorePreview(
                archives.stream().map(VerifiedBackup::archive).toList(),
                RestorePointSummary.of(restorePoint),
                archives.get(archives.size() - 1).epoch(),
                restorePoint.sizeBytes(),
                Optional.of(restorePoint));
    }

    /**
     * By the catalogue of a remote repository, where that is enough: nobody wants to wait for all archives to read a plan.
     * They are verified while they are unpacked.
     *
     * @return empty also if the key does not open them, which reading them explains
     */
    static Optional<RestorePreview> fromCatalog(RestoreSelection selection, Optional<BackupKey> key) {
        Optional<String> keyId = key.map(BackupKey::id);
        return selection
                .chain()
                .filter(chain -> selection.isRemote() && chain.hasKnownEndState(selection.target()))
                .filter(chain -> chain.archives().stream()
                        .allMatch(entry -> entry.keyId() == null
                                || keyId.filter(entry.keyId()::equals).isPresent()))
                .map(chain -> new RestorePreview(
                        selection.archives(),
                        RestorePointSummary.of(chain),
                        chain.end().epoch(),
                        chain.archives().stream()
                                .mapToLong(CatalogEntry::contentBytes)
                                .sum(),
                        Optional.empty()));
    }

    /** By the manifest of the archive alone, where that is enough: the end of one archive of ours is wanted. */
    static Optional<RestorePreview> fromManifest(RestoreSelection selection, Optional<BackupKey> key)
            throws IOException {
        if (selection.archives().size() != 1) {
            return Optional.empty();
        }
        Path archive = selection.archives().get(0).toAbsolutePath().normalize();
        return new BackupVerifier(new LocalDisk(), key)
                .manifestOf(archive)
                .filter(manifest -> manifest.coversExactly(selection.target()))
                .flatMap(manifest -> manifest.stateAtLast().map(state -> fromManifest(archive, manifest, state)));
    }

    private static RestorePreview fromManifest(Path archive, BackupManifest manifest, ArchivedState state) {
        return new RestorePreview(
                List.of(archive),
                RestorePointSummary.of(manifest, state),
                manifest.epoch(),
                manifest.sizeBytes(),
                Optional.empty());
    }
}
