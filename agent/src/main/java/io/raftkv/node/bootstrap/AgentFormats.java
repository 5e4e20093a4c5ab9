package io.raftkv.node.bootstrap;

import io.raftkv.api.SupportedFormats;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.FormatVersions;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.Map;

/** Declares the format versions that this agent can read from other members. */
public final class AgentFormats {
    /** The version of the peer protocol, including hellos and Raft messages. */
    private static final int PROTOCOL_VERSION = 1;

    /**
     * The readable versions. {@code command} is the log entry format, and {@code snapshot} is the format sent to a
     * member that is far behind.
     */
    public static final SupportedFormats READABLE = new SupportedFormats(
            Map.of(
                    "command",
                    CommandCodec.VERSION,
                    "snapshot",
                    SnapshotManifest.FORMAT_VERSION,
                    "protocol",
                    PROTOCOL_VERSION,
                    TokenApi.FORMAT,
                    TokenApi.FORMAT_VERSION,
                    PlacementRecords.FORMAT,
                    PlacementRecords.FORMAT_VERSION),
            Map.of("command", 1, "snapshot", 1, "protocol", 1));

    private AgentFormats() {}

    /** Returns the formats that a feature raises, at one of the {@link FormatVersions}. */
    public static Map<String, Integer> atVersion(int version) {
        return Map.of("command", version, "snapshot", version);
    }
}
