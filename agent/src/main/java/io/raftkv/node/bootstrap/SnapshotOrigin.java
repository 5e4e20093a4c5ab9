package io.raftkv.node.bootstrap;

import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * The manifest fields that do not come from the state's header.
 *
 * @param epoch the epoch of this node's log
 * @param createdBy the node and version, for display
 * @param members reads the members from the checkpoint, so that they match its applied index
 */
public record SnapshotOrigin(
        UUID clusterId, long epoch, String createdBy, Function<KeySpaceReader, List<SnapshotMember>> members) {}
