package io.raftkv.api.usage;

import java.util.List;

/**
 * The response to {@code GET /admin/usage}.
 *
 * @param writers the clients that have sent the most bytes in writes to this node, heaviest first
 * @param writersMs the period that {@code writers} covers
 * @param prefixes the largest prefixes, largest first; empty unless they were requested
 */
public record UsageResponse(
        List<ReachedLimit> limits, List<ClientUsage> writers, long writersMs, List<PrefixUsage> prefixes) {
    public UsageResponse {
        limits = List.copyOf(limits);
        writers = List.copyOf(writers);
        prefixes = List.copyOf(prefixes);
    }
}
