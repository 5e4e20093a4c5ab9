package io.raftkv.api.node;

import java.util.Map;

/**
 * {@code raftkv-agent --formats}: what a program says of itself before it runs.
 *
 * @param formats as in {@link VersionResponse}: what it writes
 * @param oldest the lowest version of each that it still reads
 * @param onRequest later versions that it reads, and writes only once a client has used what needs them
 */
public record BinaryFormats(
        String version,
        String revision,
        Map<String, Integer> formats,
        Map<String, Integer> oldest,
        Map<String, Integer> onRequest) {
    /** Version 1.1 has nothing on request. */
    public BinaryFormats {
        onRequest = onRequest == null ? Map.of() : onRequest;
    }

    public boolean canRead(String format, int written) {
        Integer newest = onRequest.getOrDefault(format, formats.get(format));
        return newest != null && written <= newest && written >= oldest.getOrDefault(format, Integer.MAX_VALUE);
    }
}
