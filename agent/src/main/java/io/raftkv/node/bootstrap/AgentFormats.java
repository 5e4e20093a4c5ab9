package io.raftkv.node.bootstrap;

import io.raftkv.api.SupportedFormats;
import io.raftkv.api.access.TokenApi;
import io.raftkv.command.CommandCodec;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.Map;

/** What this program reads of what other members write. */
public final class AgentFormats {
    /** What members say to each other, from hellos to the messages of Raft. */
    private static final int PROTOCOL_VERSION = 1;

    /** {@code command} is an entry of the log; {@code snapshot} is what a member gets that is far behind. */
    public static final SupportedFormats READABLE = new SupportedFormats(
            Map.of(
                    "command",
                    CommandCodec.VERSION,
                    "snapshot",
                    SnapshotManifest.FORMAT_VERSION,
                    "protocol",
                    PROTOCOL_VERSION,
                    TokenApi.FORMAT,
                    TokenApi.FORMAT_VERSION),
            Map.of("command", 1, "snapshot", 1, "protocol", 1));

    /** What a cluster writes from the first key with a time to live, or the first session, on. */
    public static final Map<String, Integer> WITH_TTL =
            Map.of("command", CommandCodec.VERSION, "snapshot", SnapshotManifest.FORMAT_VERSION);

    private AgentFormats() {}
}
