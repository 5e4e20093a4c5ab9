package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A node event that is relevant to a maintenance report.
 *
 * @param words the description
 */
record ReportEvent(Instant time, String node, ReportEventKind kind, String words) {

    static List<ReportEvent> of(NodeHistory nodeHistory) {
        List<ReportEvent> all = new ArrayList<>();
        String version = null;
        for (HistoryEvent event : nodeHistory.events()) {
            BiConsumer<ReportEventKind, String> add = (kind, words) -> all.add(new ReportEvent(
                    event.time().minus(nodeHistory.clockAhead()), nodeHistory.id(), kind, nodeHistory.id() + words));
            switch (event.code()) {
                case HistoryEvent.STARTED -> {
                    String before = version;
                    version = event.details().getOrDefault("version", before);
                    if (before == null || before.equals(version)) {
                        add.accept(ReportEventKind.START, " started");
                    } else {
                        add.accept(ReportEventKind.UPGRADE, " started with version " + version);
                    }
                }
                case HistoryEvent.LEADER_WON -> add.accept(ReportEventKind.LEADER, " became leader");
                case HistoryEvent.FAILED -> add.accept(ReportEventKind.FAULT, " failed");
                case HistoryEvent.VANISHED -> add.accept(ReportEventKind.FAULT, " terminated unexpectedly");
                case HistoryEvent.NOT_STARTED -> add.accept(ReportEventKind.FAULT, " could not start");
                case HistoryEvent.FILES_GONE -> add.accept(ReportEventKind.FAULT, " lost data files while running");
                case HistoryEvent.DATA_DIFFERS -> add.accept(ReportEventKind.FAULT, " detected replica divergence");
                case HistoryEvent.FENCED -> add.accept(ReportEventKind.FAULT, " was fenced");
                case HistoryEvent.DISK_SPACE_LOW -> add.accept(ReportEventKind.ROOM, " ran out of disk space");
                case HistoryEvent.FSYNC_SLOW -> add.accept(ReportEventKind.SLOW_DISK, " had a slow disk");
                case HistoryEvent.SNAPSHOT_FAILED -> add.accept(ReportEventKind.SNAPSHOT, " could not take a snapshot");
                case HistoryEvent.SNAPSHOT_DAMAGED ->
                    add.accept(ReportEventKind.SNAPSHOT, " detected a corrupt snapshot");
                default -> {} // other events appear only in the timeline
            }
        }
        return all;
    }

    boolean isTrouble() {
        return kind == ReportEventKind.FAULT
                || kind == ReportEventKind.ROOM
                || kind == ReportEventKind.SLOW_DISK
                || kind == ReportEventKind.SNAPSHOT;
    }
}
