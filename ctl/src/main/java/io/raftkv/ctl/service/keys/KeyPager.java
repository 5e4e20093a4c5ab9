package io.raftkv.ctl.service.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Iterates over a key range one page at a time. The next page is prefetched while the current page is consumed, so at
 * most two pages are in memory. Not thread-safe.
 */
public final class KeyPager {
    static final int KEYS_PER_PAGE = 1000;
    private static final int FIRST_PAGE_WITH_VALUES = 50;
    /** The target size of a page with values, regardless of the size of each value. */
    private static final long TARGET_PAGE_BYTES = 4L * 1024 * 1024;

    private final Function<KeyQuery, KeysResponse> source;
    private final long limit;
    private final Deque<JsonNode> page = new ArrayDeque<>();
    private KeyQuery query;
    private FutureTask<KeysResponse> prefetch;
    private boolean lastPage;
    private long returned;

    /** The name of a key that is not UTF-8, in an encoding. */
    public static final class EncodedName extends TextNode {
        private static final long serialVersionUID = 1L;

        public EncodedName(String text) {
            super(text);
        }
    }

    /** @param limit the maximum number of keys, or 0 for no limit */
    public KeyPager(Function<KeyQuery, KeysResponse> source, KeyQuery query, long limit) {
        this.source = source;
        this.limit = limit;
        this.query = query;
    }

    public static int firstPageSize(boolean values) {
        return values ? FIRST_PAGE_WITH_VALUES : KEYS_PER_PAGE;
    }

    /** Returns the next key in the format of {@code GET /keys}, or empty at the end. */
    public Optional<JsonNode> next() {
        if (limit > 0 && returned == limit) {
            return Optional.empty();
        }
        while (page.isEmpty() && !lastPage) {
            load();
        }
        returned++;
        return Optional.ofNullable(page.poll());
    }

    /** Returns the remaining keys. Pages are fetched as the stream is consumed. */
    public Stream<JsonNode> stream() {
        return Stream.generate(this::next).takeWhile(Optional::isPresent).map(Optional::get);
    }

    private void load() {
        KeysResponse response = prefetch == null ? source.apply(query) : await(prefetch);
        prefetch = null;
        List<JsonNode> keys = new ArrayList<>(response.keys());
        if (response.percentEncoded() != null) {
            response.percentEncoded()
                    .forEach(index ->
                            keys.set(index, new EncodedName(keys.get(index).textValue())));
        }
        page.addAll(keys);
        lastPage = !response.hasMore() || response.nextCursor() == null;
        if (!lastPage) {
            query = query.after(response.nextCursor(), nextPageSize(response));
            if (limit == 0 || returned + page.size() < limit) {
                prefetch = fetch(query);
            }
        }
    }

    private FutureTask<KeysResponse> fetch(KeyQuery next) {
        FutureTask<KeysResponse> task = new FutureTask<>(() -> source.apply(next));
        DaemonThreads.start("next-page", task);
        return task;
    }

    private static KeysResponse await(FutureTask<KeysResponse> task) {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted while waiting for a page of keys", null, e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException("a page of keys could not be fetched", e.getCause());
        }
    }

    private int nextPageSize(KeysResponse response) {
        if (!query.values() || response.keys().isEmpty()) {
            return query.limit();
        }
        long bytes = response.keys().stream()
                .mapToLong(node -> node.path("value").asText("").length() + 64L)
                .sum();
        long perKey = Math.max(1, bytes / response.keys().size());
        return (int) Math.max(1, Math.min(KEYS_PER_PAGE, TARGET_PAGE_BYTES / perKey));
    }
}
