package io.raftkv.ctl.service.repository.s3;

import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.ObjectRetention;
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
 * Keeps versions of objects until a date, as the store itself guarantees it. Each is kept by a date of its own, not by a
 * rule of the bucket, which would also keep every heartbeat of a lock.
 *
 * <p>In the mode {@code COMPLIANCE}, because {@code GOVERNANCE} gives way to whoever has the right to bypass it, and the
 * keys that most stores hand out have all rights.
 */
final class ObjectLockRetention implements ObjectRetention {
    private static final int NOT_FOUND = 404;

    private final Bucket bucket;
    private final UnaryOperator<String> keys;

    /** @param keys of the objects, by their names in the repository */
    ObjectLockRetention(Bucket bucket, UnaryOperator<String> keys) {
        this.bucket = bucket;
        this.keys = keys;
    }

    @Override
    public void extend(Collection<String> names, Instant until) throws IOException {
        Instant second = until.truncatedTo(ChronoUnit.SECONDS); // what every store can remember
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
            // As is each attempt to shorten it, also one of somebody who came a moment too late.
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
            for (ObjectVersion version : versions) { // the newest first
                if (!version.eTag().equals(versions.get(0).eTag())
                        && until(key, version.versionId())
                                .filter(Instant.now()::isBefore)
                                .isPresent()) {
                    bucket.read(key, version.versionId()).ifPresent(retained::add);
                }
            }
        } catch (RemoteStorageException withoutVersionsOrLocks) {
            // Most buckets, and the credentials for them. A store that is in trouble fails the next request, too.
        }
        return retained;
    }

    /** @param version {@code null} for the current one */
    private Optional<Instant> until(String key, String version) throws IOException {
        return bucket.execute(S3Action.SEE_LOCKS, () -> {
            try {
                return Optional.ofNullable(bucket.client()
                        .getObjectRetention(
                                get -> get.bucket(bucket.name()).key(key).versionId(version))
                        .retention()
                        .retainUntilDate());
            } catch (S3Exception e) {
                if (e.statusCode() == NOT_FOUND) { // also an object without a date
                    return Optional.empty();
                }
                throw e;
            }
        });
    }
}
