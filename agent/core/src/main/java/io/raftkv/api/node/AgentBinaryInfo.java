package io.raftkv.api.node;

import java.util.Map;

/**
 * The output of {@code raftkv-agent --formats}, which describes a binary without starting a node.
 *
 * @param formats the versions that the binary writes, as in {@link VersionResponse}
 * @param oldest the oldest readable version of each format
 * @param onRequest newer versions that the binary reads, but writes only after a client uses a feature that requires
 *     them
 */
public record AgentBinaryInfo(
        String version,
        String revision,
        Map<String, Integer> formats,
        Map<String, Integer> oldest,
        Map<String, Integer> onRequest) {
    public AgentBinaryInfo {
        onRequest = Map.copyOf(onRequest);
    }

    public boolean canRead(String format, int written) {
        Integer newest = onRequest.getOrDefault(format, formats.get(format));
        return newest != null && written <= newest && written >= oldest.getOrDefault(format, Integer.MAX_VALUE);
    }
}
