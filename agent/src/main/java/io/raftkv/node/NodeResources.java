package io.raftkv.node;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.FenceRecord;
import io.raftkv.node.bootstrap.HigherEpochMember;
import io.raftkv.node.bootstrap.IdentityFile;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.Membership;
import io.raftkv.rocks.DisposableState;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.RecoveredWal;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that was prepared for a node before it starts.
 *
 * @param foundingIndex last index of the log when this node founded its epoch, 0 otherwise
 * @param initialMembership this node alone for a founder, empty for a joiner
 * @param fence why this node must stay silent, if members said so in an earlier life
 * @param membersOnDisk base URLs to ask before the state names anybody
 * @param ahead members that an earlier life saw in a higher epoch which nobody led
 * @param throwaway whether this is a copy that shows a state as it was: no key and no session of it expires
 */
public record NodeResources(
        AgentConfig config,
        NodeIdentity self,
        Disk disk,
        DisposableState state,
        SnapshotStore snapshots,
        RecoveredWal wal,
        WalCounters walFigures,
        long foundingIndex,
        Membership initialMembership,
        Optional<FenceRecord> fence,
        List<HigherEpochMember> ahead,
        IdentityFile identityFile,
        Set<String> membersOnDisk,
        boolean throwaway) {}
