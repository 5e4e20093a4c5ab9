package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import io.raftkv.node.bootstrap.StartDecision.Found;
import io.raftkv.node.bootstrap.StartDecision.Found.InitialState;
import io.raftkv.node.bootstrap.StartDecision.Found.WalAction;
import io.raftkv.node.bootstrap.StartDecision.Join;
import io.raftkv.node.bootstrap.StartDecision.Refound;
import io.raftkv.node.bootstrap.StartDecision.Refuse;
import io.raftkv.node.bootstrap.StartDecision.Resume;
import java.nio.file.Path;

/**
 * Decides how a node starts, based on its files, its configuration and its peers' responses. Has no side effects. See
 * {@code agent/docs/start-rules.md} for the decision table and rationale. Snapshot selection (rule 8) happens earlier,
 * and only the chosen snapshot is considered here.
 */
final class StartRules {
    private final DataDirectoryFindings files;
    private final StartSettings settings;
    private final BootstrapCheckResult peerCheck;
    private final String nodeId;

    private StartRules(
            DataDirectoryFindings files, StartSettings settings, BootstrapCheckResult peerCheck, String nodeId) {
        this.files = files;
        this.settings = settings;
        this.peerCheck = peerCheck;
        this.nodeId = nodeId;
    }

    /** @param nodeId the node ID to use in remedy commands */
    static StartDecision decide(
            DataDirectoryFindings files, StartSettings settings, BootstrapCheckResult peerCheck, String nodeId) {
        return new StartRules(files, settings, peerCheck, nodeId).decision();
    }

    /** Decides how a waiting node bootstraps on an operator's request. The caller checks that no cluster exists. */
    static StartDecision decideInitialization(DataDirectoryFindings files, String nodeId) {
        return new StartRules(files, new StartSettings(true, true, false), BootstrapCheckResult.none(), nodeId)
                .bootstrapDecision();
    }

    private StartDecision decision() {
        if (files.halfMoved()) {
            return interruptedRestore();
        }
        return switch (files.raft()) {
            case DAMAGED -> corruptRaftDir();
            case WHOLE -> hasOnlyInvalidSnapshots() ? unreadableSnapshots() : asMember();
            case ABSENT -> hasOnlyInvalidSnapshots() ? unreadableSnapshots() : asNewNode();
        };
    }

    private boolean hasOnlyInvalidSnapshots() {
        return files.snapshots() == SnapshotDirStatus.INVALID;
    }

    private StartDecision asMember() {
        return switch (files.wal()) {
            case CONTIGUOUS -> asMemberWithLog();
            case ABSENT ->
                refuseMember(
                        "raft/ exists, but this member's log (*.wal) is missing, including entries that"
                                + " the node has acknowledged; " + files.snapshotsText(),
                        "data that is not in the snapshot is lost");
            case FOREIGN, DAMAGED, NOT_CONTIGUOUS ->
                refuseMember(
                        "the log of this member cannot be used: " + files.walText() + "; " + files.snapshotsText(),
                        "entries after the snapshot are lost");
        };
    }

    private StartDecision asMemberWithLog() {
        return switch (files.situation()) {
            case UNCHANGED -> new Resume("rule 1: raft/ is intact, this node is a member; " + files.raftText());
            case CHANGED_ALONE -> asChangedSoleVoter();
            case CHANGED_AMONG_OTHERS ->
                new Refuse(
                        1,
                        StopCause.IDENTITY_CHANGED,
                        files.raftText() + ". The other voters know this node by its old settings",
                        "revert the configuration if this directory is the node's own. If it is a copy of another node's, empty it and join the cluster (raftkvctl runbook show join). To move the node, "
                                + files.owner()
                                        .filter(owner -> !owner.equals(nodeId))
                                        .map(owner ->
                                                "empty it and run raftkvctl replace " + owner + " " + nodeId + " HOST")
                                        .orElse(ReplaceRemedy.of(nodeId)));
        };
    }

    private StartDecision asChangedSoleVoter() {
        return switch (peerCheck.finding()) {
            case MEMBER, ADDRESSED ->
                new Refuse(
                        9,
                        StopCause.FOREIGN_DATA,
                        files.raftText() + ", and " + peerCheck.text(),
                        "if this host is a clone, empty its data directory. Otherwise, put this node's own data directory back, or "
                                + ReplaceRemedy.of(nodeId));
            case NOTHING, NOT_MEMBER, UNSURE ->
                new Refound("rule 9: " + files.raftText() + "; this node is the only voter and starts a new epoch");
        };
    }

    private StartDecision asNewNode() {
        if (settings.bootstrap() || !settings.raftEnabled()) {
            return asBootstrapNode();
        }
        if (settings.joinAddrSet()) {
            return new Join("rule 4: no raft/, and join_addr or initial_members is set: this node joins as a new member"
                    + setAsideText());
        }
        return new Refuse(
                5,
                StopCause.CANNOT_BOOTSTRAP,
                "raft is enabled, but this node is not a member yet (no raft/), and its configuration"
                        + " does not say whether to bootstrap a cluster or join one",
                "to bootstrap a cluster, set raft.bootstrap: true on exactly one node. To join one, set"
                        + " raft.join_addr. To run this node standalone, set raft.enabled: false");
    }

    private StartDecision asBootstrapNode() {
        if (files.halfJoined()) {
            return interruptedJoin();
        }
        return switch (peerCheck.finding()) {
            case MEMBER, ADDRESSED ->
                new Refuse(
                        3,
                        settings.raftEnabled() ? StopCause.NOT_JOINED : StopCause.NOT_CONFIGURED,
                        peerCheck.text() + ", so bootstrapping here would create a second cluster",
                        ReplaceRemedy.of(nodeId) + ". To restore a backup alongside that cluster: raftkvctl restore run"
                                + " --new-cluster-id. To replace that cluster, use raftkvctl restore run, which"
                                + " stops its nodes"
                                + (settings.raftEnabled()
                                        ? ""
                                        : ". To run a standalone node here anyway, set raft.raft_addr to another port"));
            case NOT_MEMBER ->
                settings.raftEnabled()
                        ? new Join("rule 3: " + peerCheck.text() + ": this node joins instead of bootstrapping"
                                + setAsideText())
                        : bootstrapDecision();
            case UNSURE ->
                settings.raftEnabled()
                        ? new Join("rule 3: " + peerCheck.text()
                                + ": this node sends a join request to that cluster's leader instead of"
                                + " bootstrapping (to restore a backup here, stop every node of that cluster and"
                                + " delete the file \"joining\")"
                                + setAsideText())
                        : new Refuse(
                                3,
                                StopCause.CANNOT_BOOTSTRAP,
                                peerCheck.text() + ", and this node may be one of them",
                                "wait until that member is ready (raftkvctl status), then start this node again");
            case NOTHING -> bootstrapDecision();
        };
    }

    /**
     * Handles an interrupted join without bootstrapping. The cluster may already count this node, and the local data
     * may be a prefix of the cluster's data. An epoch bootstrapped from it would fence the cluster.
     */
    private StartDecision interruptedJoin() {
        boolean hasJoinTarget = switch (peerCheck.finding()) {
            case MEMBER, NOT_MEMBER, UNSURE -> true;
            case ADDRESSED -> settings.joinAddrSet();
            case NOTHING -> false;
        };
        if (settings.raftEnabled() && hasJoinTarget) {
            return new Join("rule 4: this node resumes an interrupted join; " + peerCheck.text() + setAsideText());
        }
        return new Refuse(
                4,
                StopCause.CANNOT_BOOTSTRAP,
                "this node has asked to join a cluster (the file \"joining\" in the data directory says"
                        + " so) and may already be a member, so it does not bootstrap a second cluster",
                "start it again when a member named in raft.join_addr can be reached. If that cluster is"
                        + " permanently lost, or never accepted this node, delete the file \"joining\" first");
    }

    private StartDecision bootstrapDecision() {
        if (files.snapshots() != SnapshotDirStatus.ABSENT) {
            return new Found(
                    InitialState.SNAPSHOT,
                    walAction(),
                    "rule 3: this node bootstraps a new epoch from a snapshot; " + files.snapshotsText() + "; "
                            + logText());
        }
        if (files.wal() == WalFilesStatus.ABSENT && settings.joinAddrSet() && !settings.bootstrap()) {
            return new Refuse(
                    5,
                    StopCause.CANNOT_BOOTSTRAP,
                    "raft.join_addr is set, but raft.enabled is false, so this node would serve an empty store of its own",
                    "to join the cluster, set raft.enabled: true. To run this node standalone, remove raft.join_addr");
        }
        return switch (files.wal()) {
            case ABSENT ->
                files.movedAway()
                        .map(StartRules::emptyRestore)
                        .orElseGet(() -> new Found(
                                InitialState.EMPTY,
                                WalAction.NONE_FOUND,
                                "rule 3: this node bootstraps an empty cluster"));
            case CONTIGUOUS ->
                new Found(
                        InitialState.EMPTY,
                        WalAction.REPLAYED,
                        "rule 7: this node bootstraps a new epoch from its log; " + logText());
            case FOREIGN, DAMAGED, NOT_CONTIGUOUS ->
                new Refuse(
                        6,
                        StopCause.DATA_UNUSABLE,
                        "there is no snapshot, and the log cannot be used without one: " + files.walText()
                                + ". A node never bootstraps an empty cluster next to data that it cannot read",
                        "put a snapshot back into snapshots/, or restore a backup. To start empty anyway, move *.wal"
                                + " away");
        };
    }

    /**
     * Rejects the empty directory that the original runbook's script leaves if its archive has an unexpected layout.
     */
    private static StartDecision emptyRestore(Path movedAway) {
        return new Refuse(
                6,
                StopCause.CANNOT_BOOTSTRAP,
                "there is neither a snapshot nor a log here, but " + movedAway
                        + " holds data of this node. This can happen when a restore had no files to copy. A node"
                        + " never bootstraps an empty cluster next to data that was moved away",
                "restore the backup with raftkvctl restore run, or copy its snapshots/ here. To go back to the old data, move"
                        + " the content of " + movedAway.getFileName()
                        + " back here. To start empty anyway, rename that directory"
                        + " so that its name has no .backup. in it");
    }

    private static StartDecision interruptedRestore() {
        return new Refuse(
                10,
                StopCause.RESTORE_INTERRUPTED,
                "a restore was interrupted while it moved files of this directory: some are still here, the others are in"
                        + " set-aside/moving/",
                "on the machine where the restore was started, run raftkvctl op list --unfinished, then"
                        + " op resume or op abort. To undo it manually: move everything in set-aside/moving/ back"
                        + " into the data directory, then remove set-aside/moving/");
    }

    private WalAction walAction() {
        return switch (files.wal()) {
            case ABSENT -> WalAction.NONE_FOUND;
            case CONTIGUOUS -> WalAction.REPLAYED;
            case FOREIGN, DAMAGED, NOT_CONTIGUOUS -> WalAction.SET_ASIDE;
        };
    }

    private String logText() {
        return switch (files.wal()) {
            case ABSENT -> "no log found";
            case CONTIGUOUS -> "rule 7: the log continues it and is replayed, " + files.walText();
            case FOREIGN, DAMAGED, NOT_CONTIGUOUS ->
                "rule 7: the log does not continue it and is set aside: " + files.walText();
        };
    }

    private String setAsideText() {
        boolean snapshots = files.snapshots() != SnapshotDirStatus.ABSENT;
        boolean walAction = files.wal() != WalFilesStatus.ABSENT;
        if (!snapshots && !walAction) {
            return "";
        }
        return "; set aside, because the cluster has its own data: "
                + (snapshots ? "snapshots/" : "")
                + (snapshots && walAction ? " and " : "")
                + (walAction ? "*.wal" : "");
    }

    private StartDecision corruptRaftDir() {
        return new Refuse(
                2,
                StopCause.DATA_UNUSABLE,
                "raft/ is corrupt: " + files.raftText() + ". A node that has lost its vote must not vote again",
                "in a cluster, " + ReplaceRemedy.of(nodeId)
                        + ". To bootstrap a new epoch from snapshots/ instead (raft.bootstrap: true or"
                        + " raft.enabled: false), move raft/ away; see start-rules.md");
    }

    private StartDecision unreadableSnapshots() {
        return new Refuse(
                6,
                StopCause.DATA_UNUSABLE,
                "snapshots/ is not empty, but nothing in it can be used: " + files.snapshotsText(),
                "restore a backup over it. In a cluster, " + ReplaceRemedy.of(nodeId)
                        + ". If you need nothing from snapshots/, move it away");
    }

    private StartDecision refuseMember(String reason, String consequence) {
        return new Refuse(
                1,
                StopCause.DATA_UNUSABLE,
                reason,
                "in a cluster, " + ReplaceRemedy.of(nodeId)
                        + ". If the node runs standalone, move raft/ away too and start it: it bootstraps a new"
                        + " epoch from snapshots/ (" + consequence + ")");
    }
}
