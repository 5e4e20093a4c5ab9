package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.api.cluster.BackupPositionsResponse;
import java.util.UUID;

/** Reads and writes {@link BackupPosition}s. Calls throw the same exceptions as {@link AgentClient}. */
public record BackupPositionClient(AgentClient client) {
    private static final String PATH = "/admin/backup/position";

    public BackupPositionsResponse read() {
        return client.get(PATH, BackupPositionsResponse.class);
    }

    /** Returns the positions and the lag of a backup that ends at the index. */
    public BackupPositionsResponse read(long afterIndex) {
        return client.get(PATH + "?after_index=" + afterIndex, BackupPositionsResponse.class);
    }

    public void put(BackupPosition position) {
        client.change("PUT", PATH, Json.bytes(position));
    }

    /** Deletes a repository's position, which releases the WAL that was retained for it. */
    public void delete(UUID repository) {
        client.change("DELETE", PATH + "?repository=" + repository, new byte[0]);
    }
}
