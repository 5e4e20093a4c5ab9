package io.raftkv.api.node;

import java.util.Map;
import java.util.TreeMap;

/**
 * The response to {@code GET /version}.
 *
 * @param formats the version of each format that the node writes: {@code wal}, {@code snapshot}, {@code command} and
 *     {@code backup} on disk, and {@code protocol} between members
 * @param oldest the oldest readable version of each format
 * @param limits {@code null} before version 2.0.0
 */
public record VersionResponse(
        String version,
        String revision,
        String engine,
        String java,
        String nodeId,
        String clusterId,
        long epoch,
        Map<String, Integer> formats,
        Map<String, Integer> oldest,
        RequestLimits limits) {
    /** Returns a copy in which the given format versions are added or replaced. */
    public VersionResponse withFormats(Map<String, Integer> overrides) {
        Map<String, Integer> merged = new TreeMap<>(formats);
        merged.putAll(overrides);
        return new VersionResponse(version, revision, engine, java, nodeId, clusterId, epoch, merged, oldest, limits);
    }
}
