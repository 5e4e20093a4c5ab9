package io.raftkv.ctl.feature.kv;

import io.raftkv.api.ExitCode;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.service.keys.BatchDeleter;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Counts and deletes the keys with a prefix, one page at a time. It sends only listings and batches of deletes, which
 * agents accept even when their disks are full.
 */
final class PrefixDeleter {
    /** Small enough that a batch of large values does not delay other clients' writes for long. */
    private static final int KEYS_PER_PAGE = 200;

    private final AgentClient client;
    private final Output output;
    private final String prefix;
    private final AtomicLong deleted = new AtomicLong();
    private long count;
    private Bytes first;
    private Bytes last;

    PrefixDeleter(AgentClient client, Output output, String prefix) {
        this.client = client;
        this.output = output;
        this.prefix = prefix;
    }

    /** Counts the keys. Call this once, and the other methods only if it found a key. */
    long count() {
        try (ProgressBar progress = output.waiting("count")) {
            scan(keys -> {
                first = count == 0 ? keys.get(0) : first;
                last = keys.get(keys.size() - 1);
                count += keys.size();
                progress.note(count + " keys");
                return true;
            });
        }
        return count;
    }

    /** Names the first and the last key that were counted. */
    String range() {
        return "from " + KeyRecord.displayName(first.unsafeArray()) + " to "
                + KeyRecord.displayName(last.unsafeArray());
    }

    /**
     * Deletes up to the last counted key, so that a client that keeps appending keys cannot prolong the deletion.
     *
     * @return the number of deleted keys
     */
    long run() {
        String remedy = "repeat the command to delete the rest";
        try (ProgressBar progress = output.waiting("delete");
                InterruptHook ignored = InterruptHook.withMessage(
                        output, () -> "interrupted after " + progressText() + "; " + remedy)) {
            scan(keys -> {
                List<Bytes> counted =
                        keys.stream().filter(key -> key.compareTo(last) <= 0).toList();
                if (!counted.isEmpty()) {
                    new BatchDeleter(client, deleted::addAndGet).delete(counted);
                }
                progress.note(progressText());
                return counted.size() == keys.size();
            });
            return deleted.get();
        } catch (CtlException e) {
            if (deleted.get() == 0) {
                throw e;
            }
            throw new CtlException(
                    ExitCode.PARTIAL,
                    "the deletion stopped after " + progressText() + ": " + e.getMessage(),
                    remedy,
                    e);
        }
    }

    private String progressText() {
        return deleted.get() + " of " + count + " keys";
    }

    /** Passes each page to the visitor until it returns false. */
    private void scan(Predicate<List<Bytes>> visitor) {
        KeyQuery query = KeyQuery.ofPrefix(Optional.of(prefix), false, KEYS_PER_PAGE);
        KeysResponse page = client.keys(query);
        while (!page.keys().isEmpty() && visitor.test(keys(page)) && page.hasMore()) {
            page = client.keys(query.after(page.nextCursor(), KEYS_PER_PAGE));
        }
    }

    private static List<Bytes> keys(KeysResponse page) {
        List<Bytes> keys = new ArrayList<>();
        page.keys().forEach(name -> keys.add(Bytes.utf8(name.asText())));
        if (page.percentEncoded() != null) {
            for (int index : page.percentEncoded()) {
                String raw = URLDecoder.decode(page.keys().get(index).asText(), StandardCharsets.ISO_8859_1);
                keys.set(index, Bytes.wrap(raw.getBytes(StandardCharsets.ISO_8859_1)));
            }
        }
        return keys;
    }
}
