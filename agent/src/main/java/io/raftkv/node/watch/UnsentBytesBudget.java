package io.raftkv.node.watch;

import io.raftkv.api.usage.LimitKind;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the memory of responses that clients have not read yet. If one client has filled the limit, the other clients
 * share a reserve of half its size. Confined to the {@link WatchHub} thread.
 */
final class UnsentBytesBudget {
    private final long limitBytes;
    private final Map<Client, Long> byClient = new HashMap<>();
    private long totalBytes;
    /** The client that holds the most memory. To avoid a search, it changes only when another client acquires more. */
    private Client heaviest;

    UnsentBytesBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns whether the client may be sent another response, of any size. */
    boolean admits(Client client) {
        return totalBytes < limitBytes || !(client.equals(heaviest) || isExhausted());
    }

    /** Returns whether no client is admitted. */
    boolean isExhausted() {
        return totalBytes >= limitBytes && totalBytes - bytesOf(heaviest) >= limitBytes / 2;
    }

    boolean isHalfFull() {
        return totalBytes >= limitBytes / 2;
    }

    void acquire(Client client, long bytes) {
        totalBytes += bytes;
        if (bytes > 0 && byClient.merge(client, bytes, Long::sum) > bytesOf(heaviest)) {
            heaviest = client;
        }
    }

    void release(Client client, long bytes) {
        totalBytes -= bytes;
        byClient.computeIfPresent(client, (same, held) -> held == bytes ? null : held - bytes);
    }

    /** Records that a watch was ended because of this limit, if the limit has been reached. */
    void recordRejectionIfFull(LimitLog log) {
        if (totalBytes >= limitBytes) {
            log.recordRejection(LimitKind.WATCH_MEMORY, limitBytes, () -> Client.heaviest(byClient));
        }
    }

    private long bytesOf(Client client) {
        return byClient.getOrDefault(client, 0L);
    }
}
