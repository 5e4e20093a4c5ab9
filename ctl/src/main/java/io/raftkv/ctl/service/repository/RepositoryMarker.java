package io.raftkv.ctl.service.repository;

import static io.raftkv.util.ShellCommand.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.repository.catalog.BackupId;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import io.raftkv.ctl.service.repository.storage.StorageItem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The marker file that identifies a directory as a repository.
 *
 * @param repositoryId a random ID that distinguishes a copy, or another disk at the same mount point
 * @param keyId the ID of the key that encrypts new archives, or {@code null} without encryption
 * @param lockForMillis the object lock period, or {@code null} if backups are not locked
 */
public record RepositoryMarker(
        int formatVersion, String repositoryId, String keyId, long createdMillis, Long lockForMillis) {
    static final int FORMAT_VERSION = 1;

    public UUID id() {
        return UUID.fromString(repositoryId);
    }

    Optional<Duration> lockFor() {
        return Optional.ofNullable(lockForMillis).map(Duration::ofMillis);
    }

    byte[] encode() {
        return (Json.text(this) + "\n").getBytes(java.nio.charset.StandardCharsets.UTF_8);
    }

    /**
     * Reads the marker.
     *
     * @throws CtlException if it is missing or has an unsupported version
     */
    static RepositoryMarker read(RepositoryStorage storage) throws IOException {
        Optional<byte[]> bytes = storage.read(RepositoryStorage.MARKER);
        if (bytes.isEmpty() && containsBackups(storage.list(""))) {
            throw missingMarker(storage);
        }
        if (bytes.isEmpty()) {
            throw CtlException.notFound(
                    storage.location() + " is not a repository"
                            + (storage.directory().isPresent() ? ", or its disk is not mounted" : ""),
                    (storage.directory().isPresent() ? "check the mount" : "check the address")
                            + (storage.retention().isPresent()
                                    ? "; if the repository was deleted, append ?as_of=TIME to the"
                                            + " address to read an earlier version"
                                    : "")
                            + command("; to create a new repository: raftkvctl repo init %s", storage.location()));
        }
        return decode(storage, bytes.get());
    }

    static RepositoryMarker decode(RepositoryStorage storage, byte[] bytes) throws IOException {
        try {
            RepositoryMarker marker = Json.mapper().readValue(bytes, RepositoryMarker.class);
            if (marker.formatVersion() == FORMAT_VERSION && marker.repositoryId() != null) {
                return marker;
            }
            throw CtlException.refused(
                    storage.location() + " has format version " + marker.formatVersion()
                            + ", but this version supports " + FORMAT_VERSION,
                    "use the version that created the repository, or a newer one");
        } catch (JsonProcessingException e) {
            throw new CtlException(
                    ExitCode.DAMAGED,
                    storage.location() + "/" + RepositoryStorage.MARKER + " is corrupt",
                    "the archives are not affected: verify them by their paths, then create a new repository",
                    e);
        }
    }

    static boolean containsBackups(List<StorageItem> items) {
        return items.stream().anyMatch(item -> BackupId.ofArchive(item.name()).isPresent());
    }

    static CtlException missingMarker(RepositoryStorage storage) {
        return CtlException.notFound(
                storage.location() + " has backups, but its repository marker file is missing: "
                        + RepositoryStorage.MARKER,
                command("raftkvctl repo check --rebuild --repo %s", storage.location()));
    }
}
