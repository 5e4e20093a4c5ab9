package io.raftkv.ctl.feature.backup.create;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.command.TermStart;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * A log entry of a simulated cluster. Each entry has its own state, so two entries are equal only if they are the same
 * object.
 */
final class ModelEntry {
    static final String CLUSTER = "7f3a0000-0000-4000-8000-000000000001";
    static final ModelEntry ORIGIN = new ModelEntry(null, 0, 0, HistoryPoint.startOfEpoch(CLUSTER, 0));

    final ModelEntry previous;
    final long trueMillis;
    final long stampMillis;
    final HistoryPoint point;

    private ModelEntry(ModelEntry previous, long trueMillis, long stampMillis, HistoryPoint point) {
        this.previous = previous;
        this.trueMillis = trueMillis;
        this.stampMillis = stampMillis;
        this.point = point;
    }

    /** Returns the next entry with commands. An election's empty entry only leaves a hole in the indexes. */
    ModelEntry next(long epoch, int elections, long nowMillis, long clockMillis) {
        LogPosition position = new LogPosition(point.position().term() + elections, index() + (elections > 0 ? 2 : 1));
        String hash = Long.toHexString(nowMillis);
        Lineage lineage = elections == 0
                ? point.lineage()
                : point.lineage().plus(TermStart.of(point.position(), position, clockMillis, hash));
        return new ModelEntry(
                this,
                nowMillis,
                clockMillis,
                new HistoryPoint(
                        CLUSTER,
                        epoch,
                        position,
                        Math.max(point.stampMillis(), clockMillis),
                        hash,
                        epoch == point.epoch() ? lineage : lineage.forNewEpoch()));
    }

    long index() {
        return point.position().index();
    }

    /** Returns the entries of this epoch up to this entry, newest first. */
    Stream<ModelEntry> log() {
        return Stream.iterate(this, entry -> entry.point.epoch() == point.epoch(), entry -> entry.previous);
    }

    @Override
    public String toString() {
        return "epoch " + point.epoch() + " index " + index() + " written " + Instant.ofEpochMilli(trueMillis);
    }
}
