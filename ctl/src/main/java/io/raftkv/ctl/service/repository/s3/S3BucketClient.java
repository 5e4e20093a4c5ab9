package io.raftkv.ctl.service.repository.s3;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.RemoteStorageException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Reads, writes and lists small objects in an S3 bucket, either in its current state or as of an earlier time, using
 * object versions. Failures are reported as an {@link IOException} that gives the cause and a remedy.
 */
final class S3BucketClient {
    /** The size limit for reads. All objects other than archives are smaller than two kilobytes. */
    private static final int SMALL_BYTES_MAX = 1 << 20;

    private static final int NOT_FOUND = 404;

    private final S3Client client;
    private final String name;
    private final S3ErrorTranslator errorTranslator;
    private final Optional<Instant> asOf;
    /** The version IDs that were current at the as-of time, for the keys listed so far. */
    private final Map<String, String> versions = new ConcurrentHashMap<>();

    S3BucketClient(S3Client client, S3Address address) {
        this.client = client;
        this.asOf = address.asOf();
        this.name = address.bucket();
        this.errorTranslator = new S3ErrorTranslator(client, address);
    }

    S3Client client() {
        return client;
    }

    String name() {
        return name;
    }

    <T> T execute(S3Action s3Action, Supplier<T> request) throws RemoteStorageException {
        if (asOf.isPresent() && s3Action.isWrite()) {
            throw new RemoteStorageException(
                    ExitCode.NOT_WRITABLE,
                    "bucket " + name + " was opened as of " + asOf.get() + " and is therefore read-only",
                    "omit " + S3Address.AS_OF,
                    null);
        }
        try {
            return request.get();
        } catch (SdkException e) {
            throw errorTranslator.translate(e, s3Action);
        }
    }

    /** Lists the keys that start with the prefix, using a slash as the delimiter. */
    BucketListing list(String prefix) throws IOException {
        return asOf.isPresent() ? listAsOf(prefix, asOf.get()) : listAfter(prefix, null);
    }

    /**
     * Like {@link #list}, but always lists the current objects.
     *
     * @param startAfter the key after which the listing starts, or {@code null} for all keys
     */
    BucketListing listAfter(String prefix, String startAfter) throws IOException {
        return execute(S3Action.LIST, () -> {
            List<S3Object> objects = new ArrayList<>();
            List<String> folders = new ArrayList<>();
            for (ListObjectsV2Response page : client.listObjectsV2Paginator(list ->
                    list.bucket(name).prefix(prefix).startAfter(startAfter).delimiter("/"))) {
                objects.addAll(page.contents());
                page.commonPrefixes().stream().map(CommonPrefix::prefix).forEach(folders::add);
            }
            return new BucketListing(objects, folders);
        });
    }

    /** Lists each key's latest version as of the given time, omitting keys that had been deleted by then. */
    private BucketListing listAsOf(String prefix, Instant time) throws IOException {
        return execute(S3Action.LIST_VERSIONS, () -> {
            Map<String, ObjectVersion> newest = new TreeMap<>();
            Map<String, Instant> deleted = new HashMap<>();
            List<String> folders = new ArrayList<>();
            for (ListObjectVersionsResponse page : client.listObjectVersionsPaginator(
                    list -> list.bucket(name).prefix(prefix).delimiter("/"))) {
                page.versions().stream()
                        .filter(version -> !version.lastModified().isAfter(time))
                        .forEach(version -> newest.merge(version.key(), version, S3BucketClient::later));
                page.deleteMarkers().stream()
                        .filter(marker -> !marker.lastModified().isAfter(time))
                        .forEach(marker -> deleted.merge(marker.key(), marker.lastModified(), S3BucketClient::later));
                page.commonPrefixes().stream().map(CommonPrefix::prefix).forEach(folders::add);
            }
            newest.values()
                    .removeIf(version ->
                            deleted.getOrDefault(version.key(), Instant.MIN).isAfter(version.lastModified()));
            newest.forEach((key, version) -> versions.put(key, version.versionId()));
            return new BucketListing(
                    newest.values().stream().map(S3BucketClient::object).toList(), folders);
        });
    }

    /**
     * Returns the newer version. Within the same second, the version listed first wins, because stores list the newest
     * first.
     */
    private static ObjectVersion later(ObjectVersion listed, ObjectVersion next) {
        return next.lastModified().isAfter(listed.lastModified()) ? next : listed;
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    private static S3Object object(ObjectVersion version) {
        return S3Object.builder()
                .key(version.key())
                .size(version.size())
                .eTag(version.eTag())
                .lastModified(version.lastModified())
                .build();
    }

    /** Returns the version ID to read for a listed key, or {@code null} for the current version. */
    String version(String key) {
        return versions.get(key);
    }

    /** Looks up one object, with a HEAD request if possible, because a listing costs about twelve times as much. */
    Optional<S3Object> find(String key) throws IOException {
        if (asOf.isPresent()) {
            return findByListing(key);
        }
        try {
            Optional<HeadObjectResponse> found = head(key);
            if (found.filter(head -> head.contentLength() == null || head.eTag() == null)
                    .isPresent()) {
                return findByListing(key); // a compressing proxy removes these headers
            }
            return found.map(head -> S3Object.builder()
                    .key(key)
                    .size(head.contentLength())
                    .eTag(head.eTag())
                    .lastModified(head.lastModified())
                    .build());
        } catch (S3Exception withoutDetails) {
            return findByListing(key); // a HEAD response has no body that could name the cause
        } catch (SdkException e) {
            throw errorTranslator.translate(e, S3Action.READ);
        }
    }

    /** Returns whether the object is known to exist and to be younger than the given age, by the store's clock. */
    boolean isYoungerThan(String key, Duration age) throws IOException {
        return execute(S3Action.READ, () -> {
            try {
                return head(key)
                        .flatMap(S3BucketClient::age)
                        .filter(actual -> actual.compareTo(age) < 0)
                        .isPresent();
            } catch (S3Exception | DateTimeParseException unknown) {
                return false;
            }
        });
    }

    private static Optional<Duration> age(HeadObjectResponse head) {
        return head.sdkHttpResponse()
                .firstMatchingHeader("Date")
                .filter(date -> head.lastModified() != null)
                .map(date -> DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from))
                .map(now -> Duration.between(head.lastModified(), now));
    }

    private Optional<HeadObjectResponse> head(String key) {
        try {
            return Optional.of(client.headObject(head -> head.bucket(name).key(key)));
        } catch (S3Exception e) {
            if (e.statusCode() == NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Optional<S3Object> findByListing(String key) throws IOException {
        return list(key).objects().stream()
                .filter(object -> object.key().equals(key))
                .findFirst();
    }

    Optional<byte[]> read(String key) throws IOException {
        if (asOf.isPresent() && version(key) == null && find(key).isEmpty()) {
            return Optional.empty();
        }
        return read(key, version(key));
    }

    /**
     * Reads a version of an object.
     *
     * @param version the version ID, or {@code null} for the current version
     */
    Optional<byte[]> read(String key, String version) throws IOException {
        Optional<byte[]> content = execute(S3Action.READ, () -> {
            try {
                return Optional.of(client.getObject(
                        get -> get.bucket(name).key(key).versionId(version), (response, body) -> content(key, body)));
            } catch (NoSuchKeyException e) {
                return Optional.empty();
            }
        });
        if (content.isPresent() && content.get().length > SMALL_BYTES_MAX) {
            throw new CtlException(
                    ExitCode.DAMAGED, key + " is unexpectedly large: more than " + SMALL_BYTES_MAX + " bytes");
        }
        return content;
    }

    private static byte[] content(String key, InputStream body) {
        try {
            return body.readNBytes(SMALL_BYTES_MAX + 1);
        } catch (IOException e) {
            throw RetryableException.create("the connection was lost while reading " + key, e);
        }
    }

    /** Writes an object, and returns its version ID if the bucket is versioned. */
    Optional<String> put(String key, byte[] content) throws IOException {
        return Optional.ofNullable(execute(
                S3Action.WRITE,
                () -> client.putObject(put -> put.bucket(name).key(key), RequestBody.fromBytes(content))
                        .versionId()));
    }

    void delete(String key) throws IOException {
        delete(key, null);
    }

    /**
     * Deletes a version of an object permanently.
     *
     * @param version the version ID, or {@code null} for a plain deletion
     */
    void delete(String key, String version) throws IOException {
        execute(
                S3Action.DELETE,
                () -> client.deleteObject(delete -> delete.bucket(name).key(key).versionId(version)));
    }
}
