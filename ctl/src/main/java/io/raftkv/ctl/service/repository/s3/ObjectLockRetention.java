package io.raftkv.ctl.service.repository.s3;

import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.storage.ObjectRetention;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Protects object versions until a given date with S3 Object Lock. Retention is set per object, because a bucket-wide
 * rule would also retain every lock heartbeat.
 *
 * <p>Uses {@code COMPLIANCE} mode, because {@code GOVERNANCE} mode can be bypassed with the right permission, and most
 * stores issue access keys with all permissions.
 */
final class ObjectLockRetention implements ObjectRetention {
    private static final int NOT_FOUND = 404;

    private final S3BucketClient bucket;
    private final UnaryOperator<String> keys;

    /** @param keys maps names in the repository to object keys */
    ObjectLockRetention(S3BucketClient bucket, UnaryOperator<String> keys) {
        this.bucket = bucket;
        this.keys = keys;
    }

    @Override
    public void extend(Collection<String> names, Instant until) throws IOException {
        Instant second = until.truncatedTo(ChronoUnit.SECONDS); // the precision that all stores support
        SmallObjectCache.mapInParallel(names, name -> {
            extend(keys.apply(name), second);
            return name;
        });
    }

    private void extend(String key, Instant until) throws IOException {
        try {
            bucket.execute(
                    S3Action.LOCK,
                    () -> bucket.client()
                            .putObjectRetention(put -> put.bucket(bucket.name())
                                    .key(key)
                                    .retention(retention -> retention
                                            .mode(ObjectLockRetentionMode.COMPLIANCE)
                                            .retainUntilDate(until))));
        } catch (RemoteStorageException refused) {
            // The store rejects any attempt to shorten retention, including one that lost a race with another process.
            if (!isRetained(key, until, refused)) {
                throw refused;
            }
        }
    }

    private boolean isRetained(String key, Instant until, RemoteStorageException refused) {
        try {
            return until(key, null).filter(known -> !known.isBefore(until)).isPresent();
        } catch (IOException e) {
            refused.addSuppressed(e);
            return false;
        }
    }

    @Override
    public Map<String, Instant> until(Collection<String> names) throws IOException {
        Map<String, Instant> retained = new TreeMap<>();
        var dates = SmallObjectCache.mapInParallel(names, name -> until(keys.apply(name), null))
                .iterator();
        for (String name : names) {
            dates.next().ifPresent(until -> retained.put(name, until));
        }
        return retained;
    }

    @Override
    public List<byte[]> previousVersions(String name) throws IOException {
        String key = keys.apply(name);
        List<byte[]> retained = new ArrayList<>();
        try {
            List<ObjectVersion> versions = bucket.execute(
                    S3Action.LIST_VERSIONS,
                    () -> bucket
                            .client()
                            .listObjectVersionsPaginator(
                                    list -> list.bucket(bucket.name()).prefix(key))
                            .versions()
                            .stream()
                            .filter(version -> version.key().equals(key))
                            .toList());
            for (ObjectVersion version : versions) { // newest first
                if (!version.eTag().equals(versions.get(0).eTag())
                        && until(key, version.versionId())
                                .filter(Instant.now()::isBefore)
                                .isPresent()) {
                    bucket.read(key, version.versionId()).ifPresent(retained::add);
                }
            }
        } catch (RemoteStorageException withoutVersionsOrLocks) {
            // Most buckets and credentials do not support this. If the store itself is failing, the next request will
            // fail too.
        }
        return retained;
    }

    /**
     * Returns the retain-until date of an object version, if it has one.
     *
     * @param version the version ID, or {@code null} for the current version
     */
    private Optional<Instant> until(String key, String version) throws IOException {
        return bucket.execute(S3Action.SEE_LOCKS, () -> {
            try {
                return Optional.ofNullable(bucket.client()
                        .getObjectRetention(
                                get -> get.bucket(bucket.name()).key(key).versionId(version))
                        .retention()
                        .retainUntilDate());
            } catch (S3Exception e) {
                if (e.statusCode() == NOT_FOUND) { // also returned for an object without retention
                    return Optional.empty();
                }
                throw e;
            }
        });
    }
}
