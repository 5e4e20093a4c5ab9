package io.raftkv.ctl.feature.kv;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyQuery;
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
 * The records of a source without those whose keys the cluster has. It reads some records ahead and asks for the keys in
 * their place, so the memory that it needs does not grow with the cluster. Input in the order of its keys, as exports and
 * directories are, takes one request for many records.
 *
 * <p>This saves requests but promises nothing: a key may appear a moment later, and keys that are not text are not asked for.
 * So whoever writes the records must still say that only absent keys are to be written.
 */
final class ExistingKeyFilter implements RecordSource {
    private static final int RECORDS_AHEAD_MAX = 1000;
    private static final long BYTES_AHEAD_MAX = 4L << 20;
    /** So few that a page costs little even if only one of its keys was asked for. */
    private static final int KEYS_PER_PAGE = 250;

    private final RecordSource source;
    private final AgentClient client;
    private final Consumer<TransferRecord> onExisting;
    private final Deque<TransferRecord> buffered = new ArrayDeque<>();

    /** @param onExisting is told of each record that is passed over */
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

    /** Lists keys from the first one asked for, and goes on at the next one that lies behind the end of the page. */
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
                // With a percent sign, it may be the name of another key, which is not text.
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
                Optional.empty());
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
