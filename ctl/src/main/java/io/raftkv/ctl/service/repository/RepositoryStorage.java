package io.raftkv.ctl.service.repository;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A place that keeps the files of a repository, by names such as {@code catalogue/b-20261122T020001Z.json}. What a
 * method returned from is durable, and seen by everybody who asks after that. Archives are written and read as files of
 * this machine; a remote place brings them there and back. Nothing here may take longer than {@code
 * RepositoryLock.LockTimes#expiry} allows, but {@link #uploadStaged} and {@link #file}.
 */
public interface RepositoryStorage {

    /** For people, and for {@code --repo}: where it is. */
    String location();

    /** For people: where an archive is. */
    default String displayLocation(String archive) {
        return location() + "/" + archive;
    }

    /** Of this machine; empty for a remote place. */
    default Optional<Path> directory() {
        return Optional.empty();
    }

    /**
     * What is directly in a directory, sorted by name; empty when there is no such directory. {@code ""} is the top.
     */
    List<StorageItem> list(String directory) throws IOException;

    /** Empty for a place that cannot keep its files from their owner. */
    default Optional<ObjectRetention> retention() {
        return Optional.empty();
    }

    /** A small file's content; empty when it does not exist. */
    Optional<byte[]> read(String name) throws IOException;

    /** The content of the small files directly in a directory, by name, as far as they are wanted. */
    default Map<String, byte[]> readAll(String directory, Predicate<String> filter) throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        for (StorageItem item : list(directory)) {
            if (filter.test(item.name())) {
                read(directory + "/" + item.name()).ifPresent(content -> contents.put(item.name(), content));
            }
        }
        return contents;
    }

    /** @return false when the name is taken: of two who ask at the same time, at most one gets it */
    boolean create(String name, byte[] content) throws IOException;

    /** Writes a small file, whole or not at all, in place of what was there. */
    void put(String name, byte[] content) throws IOException;

    /**
     * Writes the same content again, so that it counts as modified now.
     *
     * @return false when somebody revoked it; it stays removed
     */
    boolean refresh(String name, byte[] content) throws IOException;

    /** @return false when there was none */
    boolean delete(String name) throws IOException;

    /**
     * Deletes a file that somebody else may be refreshing.
     *
     * @return false when there was none
     */
    default boolean revoke(String name) throws IOException {
        return delete(name);
    }

    /** Gives what others have added to the owner of the place, where this user may do that. */
    default void normalizeOwnership() throws IOException {}

    /** A file on this machine that does not exist yet, to write an archive to before {@link #publish}. */
    Path stage(String archive) throws IOException;

    /** Brings what was staged to the place, and makes sure that every byte arrived. Nobody sees it there yet. */
    default void uploadStaged(String archive) throws IOException {}

    /** Gives what was delivered its name. An archive that has the name is never replaced. */
    void publish(String archive) throws IOException;

    /** Removes what was staged or delivered under this name, or is beside it, as far as it is there. */
    void discard(String archive) throws IOException;

    /** An archive, as a file that can be read on this machine. */
    Path file(String archive) throws IOException;

    /** What {@link #file} answers, without bringing the archive here. */
    default Path localPath(String archive) throws IOException {
        return file(archive);
    }

    /** That file is not read any more: where it is a copy, it may go. */
    default void release(String archive) throws IOException {}
}
