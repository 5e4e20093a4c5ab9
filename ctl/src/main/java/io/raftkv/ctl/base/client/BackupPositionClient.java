package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import java.util.Optional;
import java.util.UUID;

/** Reads and writes {@link BackupPosition}s. Calls throw the same exceptions as {@link AgentClient}. */
public record BackupPositionClient(AgentClient client) {
    private static final String PATH = "/admin/backup/position";

    /** Returns the positions, or empty if the agent is too old. */
    public Optional<BackupPositionsResponse> read() {
        return RecordClient.ifSupported(() -> client.get(PATH, BackupPositionsResponse.class));
    }

    /** Returns the positions and the lag of a backup that ends at the index, or empty if the agent is too old. */
    public Optional<BackupPositionsResponse> read(long afterIndex) {
        return RecordClient.ifSupported(
                () -> client.get(PATH + "?after_index=" + afterIndex, BackupPositionsResponse.class));
    }

    /** Records a position. Does nothing if the agent or the leader is too old. */
    public void put(BackupPosition position) {
        RecordClient.ifSupported(() -> client.change("PUT", PATH, Json.bytes(position)));
    }

    /** Deletes a repository's position, which releases the WAL that was retained for it. */
    public void delete(UUID repository) {
        client.change("DELETE", PATH + "?repository=" + repository, new byte[0]);
    }
}
