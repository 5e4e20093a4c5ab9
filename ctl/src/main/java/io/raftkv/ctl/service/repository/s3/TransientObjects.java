package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.RemoteStorageException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Writes and deletes this process's locks, in-progress markers and pending entries.
 *
 * <p>In a versioned bucket, a plain deletion leaves a noncurrent version and a delete marker, which every later listing
 * must skip. These objects have no value afterward, so their versions are deleted if the credentials permit it.
 */
final class TransientObjects {
    private final S3BucketClient bucket;
    /** The objects that are not deleted yet, each with its version ID if it has exactly one version. */
    private final Map<String, Optional<String>> written = new ConcurrentHashMap<>();

    private volatile boolean versionDeletionDenied;

    TransientObjects(S3BucketClient bucket) {
        this.bucket = bucket;
    }

    /** Writes an object. Only long operations rewrite one, and they are too rare to accumulate delete markers. */
    void put(String key, byte[] content) throws IOException {
        written.merge(key, bucket.put(key, content), (first, second) -> Optional.empty());
    }

    List<String> keysStartingWith(String prefix) {
        return written.keySet().stream().filter(key -> key.startsWith(prefix)).toList();
    }

    void delete(String key) throws IOException {
        Optional<String> version = Objects.requireNonNullElse(written.remove(key), Optional.empty());
        if (version.isEmpty() || versionDeletionDenied || !deleteVersion(key, version.get())) {
            bucket.delete(key);
        }
    }

    /** Returns whether the object is gone. A retried write may have created another version, which is now current. */
    private boolean deleteVersion(String key, String version) throws IOException {
        try {
            bucket.delete(key, version);
        } catch (RemoteStorageException e) {
            versionDeletionDenied = e.exitCode() == ExitCode.NOT_WRITABLE;
            return false;
        }
        return bucket.find(key).isEmpty();
    }

    boolean isVersionDeletionDenied() {
        return versionDeletionDenied;
    }
}
