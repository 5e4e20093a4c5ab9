package io.raftkv.ctl.base.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The content of a data directory's {@code raft/identity}, which can be read whether or not an agent is running or installed.
 *
 * @param fields a missing node if the file is absent or corrupt, because such data must remain restorable
 */
public record DataIdentity(JsonNode fields) {
    public static DataIdentity read(Host host, Path dataDirectory) {
        Optional<byte[]> file =
                new RemoteFile(host, dataDirectory.resolve("raft/identity").toString()).bytesIfExists();
        try {
            return new DataIdentity(
                    Json.mapper().readTree(file.orElse(new byte[0])).path("identity"));
        } catch (IOException corrupt) {
            return new DataIdentity(Json.mapper().missingNode());
        }
    }

    public boolean belongsTo(String clusterId, String node) {
        return fields.path("cluster_id").asText().equals(clusterId)
                && fields.path("node_id").asText().equals(node);
    }

    /** Returns whether the data is another standalone store, such as the one that a reinstalled host creates when it boots. */
    public boolean isOtherStandaloneStore(String clusterId) {
        return !fields.path("raft_enabled").asBoolean(true)
                && !fields.path("cluster_id").asText().equals(clusterId);
    }
}
