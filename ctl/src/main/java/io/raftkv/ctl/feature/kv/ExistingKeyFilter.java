package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.client.ReadRevision;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Filters out records whose keys already exist in the cluster. Reads a bounded number of records ahead and lists the
 * matching key ranges, so memory use does not grow with the cluster. Sorted input, such as an export or a directory,
 * needs only one request for many records.
 *
 * <p>This is only an optimization: a key may be created a moment later, and non-text keys are not checked. The writer
 * must still make each write conditional on the key's absence.
 */
final class ExistingKeyFilter implements RecordSource {
    private static final int RECORDS_AHEAD_MAX = 1000;
    private static final long BYTES_AHEAD_MAX = 4L << 20;
    /** Small enough that a page is cheap even if only one of its keys is relevant. */
    private static final int KEYS_PER_PAGE = 250;

    private final RecordSource source;
    private final AgentClient client;
    private final Consumer<TransferRecord> onExisting;
    private final Deque<TransferRecord> buffered = new ArrayDeque<>();

    /** @param onExisting receives each skipped record */
    ExistingKeyFilter(RecordSource source, AgentClient client, Consumer<TransferRecord> onExisting) {
        this.source = source;
        this.client = client;
        this.onExisting = onExisting;
    }

    @Override
    public TransferRecord next() throws IOException {
        while (buffered.isEmpty()) {
            List<TransferRecord> read = read();
            if (read.isEmpty()) {
                return null;
            }
            Set<Bytes> existingKeys = existingKeys(read);
            for (TransferRecord each : read) {
                if (existingKeys.contains(Bytes.wrap(each.key()))) {
                    onExisting.accept(each);
                } else {
                    buffered.add(each);
                }
            }
        }
        return buffered.poll();
    }

    private List<TransferRecord> read() throws IOException {
        Deque<TransferRecord> read = new ArrayDeque<>();
        long bytes = 0;
        while (read.size() < RECORDS_AHEAD_MAX && bytes < BYTES_AHEAD_MAX) {
            TransferRecord next = source.next();
            if (next == null) {
                break;
            }
            read.add(next);
            bytes += next.value().length;
        }
        return List.copyOf(read);
    }

    /**
     * Returns the keys that exist. Lists from the first candidate key, and continues at the next candidate beyond each
     * page.
     */
    private Set<Bytes> existingKeys(List<TransferRecord> records) {
        NavigableSet<Bytes> candidates = new TreeSet<>();
        records.stream()
                .map(TransferRecord::key)
                .filter(key -> LosslessUtf8.decode(key).isPresent())
                .forEach(key -> candidates.add(Bytes.wrap(key)));
        Set<Bytes> existingKeys = new HashSet<>();
        Bytes from = candidates.isEmpty() ? null : candidates.first();
        while (from != null) {
            KeysResponse page = client.keys(startingAt(from));
            Bytes last = from;
            for (JsonNode name : page.keys()) {
                Bytes key = Bytes.utf8(name.asText());
                // A name with a percent sign may be the escaped form of a different, non-text key.
                if (candidates.contains(key) && name.asText().indexOf('%') < 0) {
                    existingKeys.add(key);
                }
                last = key.compareTo(last) > 0 ? key : last;
            }
            from = page.hasMore() ? candidates.higher(last) : null;
        }
        return existingKeys;
    }

    private static KeyQuery startingAt(Bytes key) {
        return new KeyQuery(
                Optional.empty(),
                LosslessUtf8.decode(key.unsafeArray()),
                Optional.empty(),
                false,
                false,
                false,
                KEYS_PER_PAGE,
                Optional.empty(),
                ReadRevision.LATEST);
    }

    @Override
    public long totalBytes() {
        return source.totalBytes();
    }

    @Override
    public List<String> skipped() {
        return source.skipped();
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
