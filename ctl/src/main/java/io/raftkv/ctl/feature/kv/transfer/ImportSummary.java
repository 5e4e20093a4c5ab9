package io.raftkv.ctl.feature.kv.transfer;

import java.util.List;

/**
 * The result of an import.
 *
 * @param written the number of keys that the cluster acknowledged
 * @param existing the number of keys skipped because they already existed
 * @param failed the keys that were rejected or whose outcome is unknown, with reasons
 * @param skipped the inputs that are not records
 */
record ImportSummary(
        long written,
        long existing,
        List<ImportSummary.Failed> failed,
        List<String> skipped,
        long bytes,
        long durationMs) {
    public ImportSummary {
        failed = List.copyOf(failed);
        skipped = List.copyOf(skipped);
    }

    public record Failed(String key, String origin, String reason) {}
}
