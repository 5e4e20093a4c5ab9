package io.raftkv.ctl.service.repository.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A storage backend that holds a repository's files under names such as {@code catalogue/b-20261122T020001Z.json}. When
 * a method returns, its effects are durable and visible to all clients. Archives are written and read as local files,
 * which a remote backend uploads and downloads. Only {@link #uploadStaged} and {@link #file} may take longer than
 * {@code RepositoryLockTiming#expiry} allows.
 */
public interface RepositoryStorage {
    /** The file that identifies a repository. */
    String MARKER = "raftkv-repository.json";

    /** The directory of the catalog entries. */
    String CATALOG = "catalogue";

    /** The directory with a second copy of each catalog entry. */
    String MIRROR = "metadata";

    /** The directory of the lock files. */
    String LOCKS = "locks";

    /** Returns the location for display and for {@code --repo}. */
    String location();

    /** Returns an archive's location for display. */
    default String displayLocation(String archive) {
        return location() + "/" + archive;
    }

    /** Returns the local directory, or empty for remote storage. */
    default Optional<Path> directory() {
        return Optional.empty();
    }

    /** Lists a directory's direct children, sorted by name. A missing directory is empty; {@code ""} is the root. */
    List<StorageItem> list(String directory) throws IOException;

    /**
     * Returns a view whose listings skip older backups, or empty if deleted files do not slow down this storage's
     * listings. The view lists all locks, and the files of the backups since {@code start} and of their descendants.
     */
    default Optional<RepositoryStorage> since(Instant start) {
        return Optional.empty();
    }

    /** Describes a setting that has been found to slow down frequent uploads over time, with its remedy. */
    default Optional<String> performanceWarning() {
        return Optional.empty();
    }

    /** Returns a file's size without listing its directory, or empty if the file does not exist. */
    Optional<Long> size(String name) throws IOException;

    /** Returns the object lock API, or empty if the storage does not support it. */
    default Optional<ObjectRetention> retention() {
        return Optional.empty();
    }

    /** Reads a small file. Returns empty if it does not exist. */
    Optional<byte[]> read(String name) throws IOException;

    /** Reads the matching small files directly in a directory, by name. */
    default Map<String, byte[]> readAll(String directory, Predicate<String> filter) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        for (StorageItem item : list(directory)) {
            if (filter.test(item.name())) {
                read(directory + "/" + item.name()).ifPresent(content -> contents.put(item.name(), content));
            }
        }
        return contents;
    }

    /**
     * Creates a lock or an in-progress marker. At most one of several concurrent callers succeeds.
     *
     * @return false if the file already exists
     */
    boolean create(String name, byte[] content) throws IOException;

    /** Creates or replaces a small file atomically. */
    void put(String name, byte[] content) throws IOException;

    /**
     * Rewrites the same content to update the modification time.
     *
     * @return false if the file was revoked; it is not recreated
     */
    boolean refresh(String name, byte[] content) throws IOException;

    /** Like {@link #refresh}, but may skip the write if the file was written within the last heartbeat interval. */
    default boolean confirm(String name, byte[] content) throws IOException {
        return refresh(name, content);
    }

    /**
     * Deletes a file.
     *
     * @return false if it did not exist
     */
    boolean delete(String name) throws IOException;

    /**
     * Deletes a file that another process may be refreshing.
     *
     * @return false if it did not exist
     */
    default boolean revoke(String name) throws IOException {
        return delete(name);
    }

    /** Assigns files that other users added to the storage's owner, if permitted. */
    default void normalizeOwnership() throws IOException {}

    /** Returns an unused local path to write an archive to before {@link #publish}. */
    Path stage(String archive) throws IOException;

    /** Uploads a staged archive and verifies the transfer. The archive is not yet visible to other clients. */
    default void uploadStaged(String archive) throws IOException {}

    /** Gives an uploaded archive its final name. Never replaces an existing archive. */
    void publish(String archive) throws IOException;

    /** Removes any staged or uploaded data for the archive, and its accompanying files. */
    void discard(String archive) throws IOException;

    /** Returns an archive as a readable local file. */
    Path file(String archive) throws IOException;

    /** Returns the path that {@link #file} would return, without downloading the archive. */
    default Path localPath(String archive) throws IOException {
        return file(archive);
    }

    /** Releases an archive's local file, which may be deleted if it is a copy. */
    default void release(String archive) throws IOException {}
}
