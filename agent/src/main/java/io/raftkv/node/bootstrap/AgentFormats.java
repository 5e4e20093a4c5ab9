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

    /** The versions that a cluster writes after its first TTL key or session. */
    public static final Map<String, Integer> WITH_TTL =
            Map.of("command", FormatVersions.TTL, "snapshot", FormatVersions.TTL);

    /** The versions that a cluster writes once the Consul API is enabled. */
    public static final Map<String, Integer> WITH_CONSUL =
            Map.of("command", FormatVersions.CONSUL, "snapshot", FormatVersions.CONSUL);

    /** The versions that a cluster writes once the revision history is enabled. */
    public static final Map<String, Integer> WITH_HISTORY =
            Map.of("command", FormatVersions.HISTORY, "snapshot", FormatVersions.HISTORY);

    /** The versions that a cluster writes after its first nested transaction. */
    public static final Map<String, Integer> WITH_NESTING =
            Map.of("command", FormatVersions.NESTING, "snapshot", FormatVersions.NESTING);

    private AgentFormats() {}
}
