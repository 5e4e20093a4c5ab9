package io.raftkv.api.node;

import java.util.Map;
import java.util.TreeMap;

/**
 * {@code GET /version}.
 *
 * @param formats the version that it writes of each format: {@code wal}, {@code snapshot}, {@code command} and
 *     {@code backup} on disk, {@code protocol} between members
 * @param oldest the lowest version of each that it still reads; {@code null} from version 1.0.0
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
        Map<String, Integer> oldest) {
    /** The same, of a node that writes these versions too, or instead. */
    public VersionResponse withFormats(Map<String, Integer> overrides) {
        Map<String, Integer> merged = new TreeMap<>(formats);
        merged.putAll(overrides);
        return new VersionResponse(version, revision, engine, java, nodeId, clusterId, epoch, merged, oldest);
    }
}
