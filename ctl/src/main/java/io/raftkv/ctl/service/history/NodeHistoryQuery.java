package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryResolution;
import java.time.Duration;
import java.time.Instant;

/**
 * Its times are by this machine's clock. Each node is asked for the same stretch by its own.
 *
 * @param until exclusive
 */
public record NodeHistoryQuery(HistoryResolution step, Instant since, Instant until) {
    NodeHistoryQuery shiftedBy(Duration ahead) {
        return new NodeHistoryQuery(step, since.plus(ahead), until.plus(ahead));
    }
}
