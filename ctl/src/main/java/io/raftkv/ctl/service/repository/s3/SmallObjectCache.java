package io.raftkv.ctl.service.repository.s3;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Reads many small objects: several at a time, and none again that a list shows unchanged. Otherwise a catalogue of some
 * hundred entries would take seconds each time that a command looks into it.
 */
final class SmallObjectCache {
    private static final int AT_ONCE = 16;

    private final Bucket bucket;
    private final Map<String, CachedObject> known = new ConcurrentHashMap<>();

    SmallObjectCache(Bucket bucket) {
        this.bucket = bucket;
    }

    private record CachedObject(String eTag, byte[] content) {}

    /** @param listed just now; those that are gone since are left out */
    Map<String, byte[]> read(List<S3Object> listed, Function<S3Object, String> name) throws IOException {
        List<S3Object> unknown = listed.stream().filter(each -> !isKnown(each)).toList();
        if (!unknown.isEmpty()) {
            fetch(unknown);
        }
        Map<String, byte[]> contents = new TreeMap<>();
        for (S3Object each : listed) {
            if (isKnown(each)) {
                contents.put(name.apply(each), known.get(each.key()).content());
            }
        }
        return contents;
    }

    private boolean isKnown(S3Object object) {
        CachedObject before = known.get(object.key());
        return before != null && before.eTag().equals(object.eTag());
    }

    private void fetch(List<S3Object> objects) throws IOException {
        List<Optional<byte[]>> contents = manyAtOnce(objects, object -> bucket.read(object.key()));
        for (int i = 0; i < objects.size(); i++) {
            S3Object object = objects.get(i);
            contents.get(i)
                    .ifPresentOrElse(
                            content -> known.put(object.key(), new CachedObject(object.eTag(), content)),
                            () -> known.remove(object.key()));
        }
    }

    interface Request<T, R> {
        R send(T about) throws IOException;
    }

    /** @return the answers, in the same order */
    static <T, R> List<R> manyAtOnce(Collection<T> objects, Request<T, R> request) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            List<Future<R>> pending = new ArrayList<>();
            for (T object : objects) {
                pending.add(threads.submit(() -> request.send(object)));
            }
            List<R> answers = new ArrayList<>();
            for (Future<R> each : pending) {
                answers.add(ArchiveTransfer.result(each));
            }
            return answers;
        } finally {
            threads.shutdownNow();
        }
    }
}
