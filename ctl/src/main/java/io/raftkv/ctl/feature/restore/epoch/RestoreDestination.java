package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.ctl.base.cluster.RecordCheck;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.datadir.DataLocation;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A node's data directory and previous run state, as recorded for a restore or recovery.
 *
 * @param node the node ID, or {@code null} for a directory restore
 * @param aside the destination for the existing data, or {@code null} if there was none
 * @param ran whether the node was running before the operation
 * @param found the host's state when the operation was planned; {@code null} for a directory restore and before 1.4.0
 */
public record RestoreDestination(String node, String data, String aside, boolean ran, HostState found) {
    public RestoreDestination(String node, String data, String aside, boolean ran) {
        this(node, data, aside, ran, null);
    }

    /** Returns a copy that records the current state of the node's host. */
    public RestoreDestination withHostState(Invocation invocation) {
        return new RestoreDestination(
                node, data, aside, ran, HostState.read(invocation.hosts(), invocation.node(node)));
    }

    /** Checks the destinations in another administrator's record against this user's inventory. */
    public static List<RestoreDestination> adopt(List<RestoreDestination> places, RecordCheck check) {
        for (RestoreDestination place : places) {
            NodeEntry entry = check.entry(place.node());
            check.require(entry.dataDirectory().toString().equals(place.data()), "the directory " + place.data());
            check.setAsidePath(entry, place.aside());
            check.require(place.found() != null, "the state of " + entry.id());
        }
        return places;
    }

    public boolean isInEpoch(long epoch) {
        return found != null && found.epoch() == epoch;
    }

    public DataLocation forOperation(String operation) {
        return new DataLocation(Path.of(data), Optional.ofNullable(aside).map(Path::of), operation);
    }
}
