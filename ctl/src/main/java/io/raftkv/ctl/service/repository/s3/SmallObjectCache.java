package io.raftkv.ctl.service.repository.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Reads small objects in parallel and caches them by ETag. Without the cache, every read of a catalog with a few
 * hundred entries would take seconds.
 */
final class SmallObjectCache {
    private static final int PARALLELISM = 16;

    private final S3BucketClient bucket;
    private final Map<String, CachedObject> cache = new ConcurrentHashMap<>();

    SmallObjectCache(S3BucketClient bucket) {
        this.bucket = bucket;
    }

    private record CachedObject(String eTag, byte[] content) {}

    /**
     * Returns the objects' contents by name, and evicts all other objects.
     *
     * @param listed the objects from a fresh listing; those deleted since then are omitted
     */
    synchronized Map<String, byte[]> read(List<S3Object> listed, Function<S3Object, String> name) throws IOException {
        cache.keySet().retainAll(listed.stream().map(S3Object::key).collect(Collectors.toSet()));
        List<S3Object> uncached = listed.stream()
                .filter(each -> each.eTag() == null || !isCached(each))
                .toList();
        if (!uncached.isEmpty()) {
            fetch(uncached);
        }
        Map<String, byte[]> contents = new TreeMap<>();
        for (S3Object each : listed) {
            if (isCached(each)) {
                contents.put(name.apply(each), cache.get(each.key()).content());
            }
        }
        return contents;
    }

    private boolean isCached(S3Object object) {
        CachedObject cached = cache.get(object.key());
        return cached != null && Objects.equals(cached.eTag(), object.eTag());
    }

    private void fetch(List<S3Object> objects) throws IOException {
        List<Optional<byte[]>> contents = mapInParallel(objects, object -> bucket.read(object.key()));
        for (int i = 0; i < objects.size(); i++) {
            S3Object object = objects.get(i);
            contents.get(i)
                    .ifPresentOrElse(
                            content -> cache.put(object.key(), new CachedObject(object.eTag(), content)),
                            () -> cache.remove(object.key()));
        }
    }

    interface Request<T, R> {
        R send(T object) throws IOException;
    }

    /** Sends one request per object in parallel and returns the results in the same order. */
    static <T, R> List<R> mapInParallel(Collection<T> objects, Request<T, R> request) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(PARALLELISM);
        try {
            List<Future<R>> pending = new ArrayList<>();
            for (T object : objects) {
                pending.add(threads.submit(() -> request.send(object)));
            }
            List<R> results = new ArrayList<>();
            for (Future<R> each : pending) {
                results.add(S3ArchiveClient.await(each));
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }
}
