package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.BackupPosition;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.BackupPositionService;
import io.raftkv.node.cluster.RecordService;
import java.util.Set;

/** Serves {@code /admin/backup/position}, through which backup jobs record how far their repositories have come. */
public final class BackupPositionEndpoints {
    /** Keeps the backup role from using up the records that administrators need. */
    private static final int POSITIONS_MAX = 32;

    private final BackupPositionService positions;
    private final RecordService records;

    public BackupPositionEndpoints(BackupPositionService positions, RecordService records) {
        this.positions = positions;
        this.records = records;
    }

    void list(Exchange exchange) {
        exchange.respondJson(200, positions.current(exchange.parameters().nonNegativeLong("after_index")));
    }

    void put(Exchange exchange) {
        BackupPosition position = exchange.json(BackupPosition.class);
        String name = BackupPosition.RECORD_PREFIX + position.repository();
        Set<String> names = records.list(BackupPosition.RECORD_PREFIX).keySet();
        if (names.size() >= POSITIONS_MAX && !names.contains(name)) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "the cluster already has the positions of " + POSITIONS_MAX
                            + " repositories. Remedy: raftkvctl backup release");
        }
        RecordEndpoints.change(
                exchange,
                () -> records.put(
                        name,
                        Json.mapper().valueToTree(position),
                        exchange.caller().name()));
    }

    void delete(Exchange exchange) {
        String repository = exchange.parameters()
                .text("repository")
                .filter(id -> id.matches("[0-9a-f-]{36}"))
                .orElseThrow(() -> QueryParameters.badRequest("query parameter 'repository' must be a repository ID"));
        RecordEndpoints.change(exchange, () -> records.delete(BackupPosition.RECORD_PREFIX + repository));
    }
}
