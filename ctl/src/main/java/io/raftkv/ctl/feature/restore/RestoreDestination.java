package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.datadir.DataLocation;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A node's data directory and previous run state, as recorded for a restore or recovery.
 *
 * @param node the node ID, or {@code null} for a directory restore
 * @param aside the destination for the existing data, or {@code null} if there was none
 * @param ran whether the node was running before the operation
 * @param found the host's state when the operation was planned; {@code null} for a directory restore and before 1.4.0
 */
record RestoreDestination(String node, String data, String aside, boolean ran, HostState found) {
    RestoreDestination(String node, String data, String aside, boolean ran) {
        this(node, data, aside, ran, null);
    }

    /** Returns a copy that records the current state of the node's host. */
    RestoreDestination withHostState(Invocation invocation) {
        return new RestoreDestination(
                node,
                data,
                aside,
                ran,
                HostState.read(invocation.hosts(), NodeArgument.entry(invocation.context(), node)));
    }

    public DataLocation forOperation(String operation) {
        return new DataLocation(Path.of(data), Optional.ofNullable(aside).map(Path::of), operation);
    }
}
