package io.raftkv.ctl.review;

import io.raftkv.api.HistoryApi.Event;
import io.raftkv.ctl.past.NodePast;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * An event of a node that matters to a report.
 *
 * @param words begin with the node's id
 */
record Happening(Instant time, String node, Kind kind, String words) {
    enum Kind {
        START,
        UPGRADE,
        LEADER,
        FAULT,
        ROOM,
        SNAPSHOT
    }

    static List<Happening> of(NodePast past) {
        List<Happening> all = new ArrayList<>();
        String version = null;
        for (Event event : past.events()) {
            BiConsumer<Kind, String> add = (kind, words) ->
                    all.add(new Happening(event.time().minus(past.clockAhead()), past.id(), kind, past.id() + words));
            switch (event.code()) {
                case Event.STARTED -> {
                    String before = version;
                    version = event.details().getOrDefault("version", before);
                    if (before == null || before.equals(version)) {
                        add.accept(Kind.START, " started");
                    } else {
                        add.accept(Kind.UPGRADE, " started with version " + version);
                    }
                }
                case Event.LEADER_WON -> add.accept(Kind.LEADER, " became leader");
                case Event.FAILED -> add.accept(Kind.FAULT, " failed");
                case Event.VANISHED -> add.accept(Kind.FAULT, " terminated unexpectedly");
                case Event.NOT_STARTED -> add.accept(Kind.FAULT, " could not start");
                case Event.FILES_GONE -> add.accept(Kind.FAULT, " lost data files while running");
                case Event.DATA_DIFFERS -> add.accept(Kind.FAULT, " detected replica divergence");
                case Event.FENCED -> add.accept(Kind.FAULT, " was fenced");
                case Event.ROOM_LOW -> add.accept(Kind.ROOM, " ran out of disk space");
                case Event.SNAPSHOT_FAILED -> add.accept(Kind.SNAPSHOT, " could not take a snapshot");
                case Event.SNAPSHOT_DAMAGED -> add.accept(Kind.SNAPSHOT, " detected a corrupt snapshot");
                default -> {} // the timeline has them all
            }
        }
        return all;
    }

    boolean isTrouble() {
        return kind == Kind.FAULT || kind == Kind.ROOM || kind == Kind.SNAPSHOT;
    }
}
