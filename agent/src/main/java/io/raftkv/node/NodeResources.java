package io.raftkv.node;

import io.raftkv.config.AgentConfig;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.IdentityFile;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.raft.Membership;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.wal.RecoveredWal;
import java.util.List;
import java.util.Set;

/**
 * The resources and recovered state that are prepared before a node starts.
 *
 * @param bootstrapIndex the log's last index when this node bootstrapped its epoch, otherwise 0
 * @param initialMembership only this node for a bootstrap node, or empty for a joining node
 * @param fenceEvidence the reports that fenced or suspended this node in an earlier run
 * @param membersOnDisk the base URLs to contact until the state lists members
 * @param throwaway whether this is a test copy, in which keys and sessions never expire
 */
public record NodeResources(
        AgentConfig config,
        NodeIdentity self,
        Disk disk,
        RebuildableKeySpace state,
        SnapshotStore snapshots,
        RecoveredWal wal,
        WalCounters walCounters,
        long bootstrapIndex,
        Membership initialMembership,
        List<FenceEvidence> fenceEvidence,
        IdentityFile identityFile,
        Set<String> membersOnDisk,
        boolean throwaway) {}
