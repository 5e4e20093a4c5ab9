package io.raftkv.node.bootstrap;

import static io.raftkv.node.bootstrap.StartRulesTest.Kind.*;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.bootstrap.BootstrapCheckResult.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Checks the startup decision for every combination of files, settings and peer responses. Each rule allows some
 * decisions for the combinations that it applies to. Together, the rules must leave exactly the decision that the node
 * makes. The rules' numbers refer to {@code docs/start-rules.md}.
 */
class StartRulesTest {
    enum Kind {
        RESUME,
        NEW_EPOCH,
        JOIN,
        REFUSE,
        BOOTSTRAP_EMPTY,
        BOOTSTRAP_FROM_LOG,
        BOOTSTRAP_FROM_SNAPSHOT,
        BOOTSTRAP_FROM_SNAPSHOT_AND_LOG,
        BOOTSTRAP_FROM_SNAPSHOT_LOG_SET_ASIDE
    }

    /**
     * The inputs of one startup.
     *
     * @param peerFinding the result of the check for an existing cluster; {@code ADDRESSED} means that a Raft request
     *     arrived
     * @param movedAway whether a {@code <data_dir>.backup.<time>} directory contains data
     */
    record Combination(
            RaftDirStatus raft,
            WalFilesStatus wal,
            SnapshotDirStatus snapshots,
            IdentityChangeKind identityChange,
            boolean raftEnabled,
            boolean bootstrap,
            boolean joinAddr,
            Finding peerFinding,
            boolean movedAway) {
        boolean newcomer() {
            return raft == RaftDirStatus.ABSENT;
        }

        boolean member() {
            return raft == RaftDirStatus.WHOLE;
        }

        boolean wantsToBootstrap() {
            return newcomer() && (bootstrap || !raftEnabled);
        }

        boolean logUnusable() {
            return wal != WalFilesStatus.ABSENT && wal != WalFilesStatus.CONTIGUOUS;
        }

        boolean noSnapshots() {
            return snapshots == SnapshotDirStatus.ABSENT;
        }

        boolean usableSnapshot() {
            return snapshots == SnapshotDirStatus.VALID || snapshots == SnapshotDirStatus.BROUGHT_IN;
        }

        boolean emptyBesideData() {
            return movedAway && noSnapshots() && wal == WalFilesStatus.ABSENT;
        }

        boolean emptyAndMeantToJoin() {
            return newcomer() && joinAddr && !bootstrap && noSnapshots() && wal == WalFilesStatus.ABSENT;
        }

        boolean isExpectedByAnotherCluster() {
            return identityChange == IdentityChangeKind.CHANGED_ALONE
                    && (peerFinding == Finding.MEMBER || peerFinding == Finding.ADDRESSED);
        }

        boolean clusterExists() {
            return peerFinding == Finding.NOT_MEMBER || peerFinding == Finding.UNSURE;
        }

        boolean mayBootstrap() {
            return peerFinding == Finding.NOTHING || (peerFinding == Finding.NOT_MEMBER && !raftEnabled);
        }
    }

    private record Rule(String text, Predicate<Combination> applies, Set<Kind> allowed) {}

    private static final Set<Kind> BOOTSTRAPS = EnumSet.range(BOOTSTRAP_EMPTY, BOOTSTRAP_FROM_SNAPSHOT_LOG_SET_ASIDE);

    private static final List<Rule> RULES = List.of(
            new Rule(
                    "1: a node with an intact raft/ is a member, regardless of settings and peers",
                    Combination::member,
                    Set.of(RESUME, NEW_EPOCH, REFUSE)),
            new Rule(
                    "1: an unchanged member with an intact log stays in its epoch",
                    c -> c.member()
                            && c.wal == WalFilesStatus.CONTIGUOUS
                            && c.identityChange == IdentityChangeKind.UNCHANGED,
                    Set.of(RESUME, REFUSE)),
            new Rule(
                    "1: only damage, loss or a changed identity keeps a member from starting",
                    c -> c.member()
                            && c.wal == WalFilesStatus.CONTIGUOUS
                            && c.snapshots != SnapshotDirStatus.INVALID
                            && c.identityChange != IdentityChangeKind.CHANGED_AMONG_OTHERS
                            && !c.isExpectedByAnotherCluster(),
                    Set.of(RESUME, NEW_EPOCH)),
            new Rule(
                    "1: a member whose log is missing or unusable must not vote",
                    c -> c.member() && c.wal != WalFilesStatus.CONTIGUOUS,
                    Set.of(REFUSE)),
            new Rule(
                    "1: a member that others know by another address must be replaced",
                    c -> c.member() && c.identityChange == IdentityChangeKind.CHANGED_AMONG_OTHERS,
                    Set.of(REFUSE)),
            new Rule(
                    "2: a node that has lost its term or vote must not vote",
                    c -> c.raft == RaftDirStatus.DAMAGED,
                    Set.of(REFUSE)),
            new Rule(
                    "3: a node does not bootstrap if a cluster still has it as a member",
                    c -> c.wantsToBootstrap()
                            && (c.peerFinding == Finding.MEMBER || c.peerFinding == Finding.ADDRESSED),
                    Set.of(REFUSE)),
            new Rule(
                    "3: a standalone node does not start if a cluster may have it as a member",
                    c -> c.wantsToBootstrap() && !c.raftEnabled && c.peerFinding == Finding.UNSURE,
                    Set.of(REFUSE)),
            new Rule(
                    "3: a node does not bootstrap next to a running cluster",
                    c -> c.wantsToBootstrap() && c.raftEnabled && c.clusterExists(),
                    Set.of(JOIN, REFUSE)),
            new Rule(
                    "3: a node joins a running cluster unless its snapshots are unreadable",
                    c -> c.wantsToBootstrap()
                            && c.raftEnabled
                            && c.clusterExists()
                            && c.snapshots != SnapshotDirStatus.INVALID,
                    Set.of(JOIN)),
            new Rule(
                    "3: a bootstrap starts from the snapshot if there is one",
                    c -> c.wantsToBootstrap() && c.mayBootstrap() && c.usableSnapshot(),
                    EnumSet.range(BOOTSTRAP_FROM_SNAPSHOT, BOOTSTRAP_FROM_SNAPSHOT_LOG_SET_ASIDE)),
            new Rule(
                    "3: without a snapshot, a bootstrap starts empty or from the log",
                    c -> c.wantsToBootstrap() && c.mayBootstrap() && c.noSnapshots(),
                    Set.of(BOOTSTRAP_EMPTY, BOOTSTRAP_FROM_LOG, REFUSE)),
            new Rule(
                    "3: only an unusable log, data that was moved away or join_addr prevents that bootstrap",
                    c -> c.wantsToBootstrap()
                            && c.mayBootstrap()
                            && c.noSnapshots()
                            && !c.logUnusable()
                            && !c.emptyBesideData()
                            && !c.emptyAndMeantToJoin(),
                    Set.of(BOOTSTRAP_EMPTY, BOOTSTRAP_FROM_LOG)),
            new Rule(
                    "4: a new node with join_addr and without bootstrap never bootstraps",
                    c -> c.newcomer() && c.raftEnabled && !c.bootstrap && c.joinAddr,
                    Set.of(JOIN, REFUSE)),
            new Rule(
                    "4: only unreadable snapshots keep that node from joining",
                    c -> c.newcomer()
                            && c.raftEnabled
                            && !c.bootstrap
                            && c.joinAddr
                            && c.snapshots != SnapshotDirStatus.INVALID,
                    Set.of(JOIN)),
            new Rule(
                    "5: a new node needs bootstrap or join_addr",
                    c -> c.newcomer() && c.raftEnabled && !c.bootstrap && !c.joinAddr,
                    Set.of(REFUSE)),
            new Rule(
                    "5: an empty node with join_addr never serves a store of its own",
                    c -> c.emptyAndMeantToJoin() && !c.raftEnabled,
                    Set.of(REFUSE)),
            new Rule(
                    "6: unreadable snapshots stop every start",
                    c -> c.snapshots == SnapshotDirStatus.INVALID,
                    Set.of(REFUSE)),
            new Rule(
                    "6: an empty cluster is never bootstrapped next to an unusable log",
                    c -> c.noSnapshots() && c.logUnusable(),
                    EnumSet.complementOf(EnumSet.copyOf(BOOTSTRAPS))),
            new Rule(
                    "6: an empty cluster is never bootstrapped next to data that was moved away",
                    Combination::emptyBesideData,
                    EnumSet.complementOf(EnumSet.copyOf(BOOTSTRAPS))),
            new Rule(
                    "7: a log that continues the snapshot is replayed",
                    c -> c.wal == WalFilesStatus.CONTIGUOUS,
                    Set.of(RESUME, NEW_EPOCH, JOIN, REFUSE, BOOTSTRAP_FROM_LOG, BOOTSTRAP_FROM_SNAPSHOT_AND_LOG)),
            new Rule(
                    "7: an unusable log is set aside",
                    Combination::logUnusable,
                    Set.of(JOIN, REFUSE, BOOTSTRAP_FROM_SNAPSHOT_LOG_SET_ASIDE)),
            new Rule(
                    "7: an absent log is neither replayed nor set aside",
                    c -> c.wal == WalFilesStatus.ABSENT,
                    Set.of(JOIN, REFUSE, BOOTSTRAP_EMPTY, BOOTSTRAP_FROM_SNAPSHOT)),
            new Rule(
                    "9: a sole voter with a changed identity starts a new epoch",
                    c -> c.member()
                            && !c.isExpectedByAnotherCluster()
                            && c.identityChange == IdentityChangeKind.CHANGED_ALONE
                            && c.wal == WalFilesStatus.CONTIGUOUS
                            && c.snapshots != SnapshotDirStatus.INVALID,
                    Set.of(NEW_EPOCH)),
            new Rule(
                    "9: a sole voter does not start in place of another cluster's member",
                    c -> c.member() && c.isExpectedByAnotherCluster(),
                    Set.of(REFUSE)),
            new Rule(
                    "9: only a sole voter with a changed identity starts a new epoch",
                    c -> !(c.member() && c.identityChange == IdentityChangeKind.CHANGED_ALONE),
                    EnumSet.complementOf(EnumSet.of(NEW_EPOCH))),
            new Rule("only a member resumes", c -> !c.member(), EnumSet.complementOf(EnumSet.of(RESUME))));

    @Test
    void shouldMatchRulesForEveryCombination() {
        List<Combination> combinations = combinations();
        assertThat(combinations).hasSize(3 * 5 * 4 * 3 * 2 * 2 * 2 * 5 * 2);
        for (Combination combination : combinations) {
            Set<Kind> left = EnumSet.allOf(Kind.class);
            RULES.stream().filter(rule -> rule.applies.test(combination)).forEach(rule -> left.retainAll(rule.allowed));
            assertThat(left)
                    .as("the rules leave one decision for %s", combination)
                    .hasSize(1);
            assertThat(kind(decide(combination)))
                    .as("%s", combination)
                    .isEqualTo(left.iterator().next());
        }
    }

    @Test
    void shouldGiveOneLineReasonAndRemedyForEveryRefusal() {
        for (Combination combination : combinations()) {
            StartDecision decision = decide(combination);
            assertThat(decision.text()).isNotBlank().doesNotContain("\n");
            if (decision instanceof StartDecision.Refuse refuse) {
                assertThat(refuse.remedy()).as("%s", combination).isNotBlank();
                assertThat(refuse.rule()).isBetween(1, 9);
            }
        }
    }

    /** An interrupted restore may have moved only some files away, and the remaining files can look intact. */
    @Test
    void shouldNeverStartOnPartiallyMovedDataDirectory() {
        for (Combination c : combinations()) {
            DataDirectoryFindings files = files(
                    c.raft,
                    c.wal,
                    c.snapshots,
                    c.identityChange,
                    c.movedAway,
                    /* halfMoved= */ true,
                    /* halfJoined= */ false);
            StartDecision decision = StartRules.decide(
                    files,
                    new StartSettings(c.raftEnabled, c.bootstrap, c.joinAddr),
                    new BootstrapCheckResult(c.peerFinding, "heard"),
                    "node1");
            assertThat(decision.text()).as("%s", c).contains("set-aside/moving/", "raftkvctl op list --unfinished");
            assertThat(kind(decision)).as("%s", c).isEqualTo(REFUSE);
        }
    }

    /** The cluster may already have added the node as a member. */
    @Test
    void shouldNeverBootstrapAfterRequestingToJoin() {
        for (Combination c : combinations()) {
            if (!c.newcomer()) {
                continue;
            }
            DataDirectoryFindings files = files(
                    c.raft,
                    c.wal,
                    c.snapshots,
                    c.identityChange,
                    c.movedAway,
                    /* halfMoved= */ false,
                    /* halfJoined= */ true);
            StartDecision decision = StartRules.decide(
                    files,
                    new StartSettings(c.raftEnabled, c.bootstrap, c.joinAddr),
                    new BootstrapCheckResult(c.peerFinding, "heard"),
                    "node1");
            assertThat(kind(decision)).as("%s", c).isIn(JOIN, REFUSE);
            if (c.wantsToBootstrap() && c.snapshots != SnapshotDirStatus.INVALID) {
                boolean answered = c.peerFinding == Finding.MEMBER || c.clusterExists();
                boolean joins = c.raftEnabled && (answered || c.peerFinding == Finding.ADDRESSED && c.joinAddr);
                assertThat(kind(decision)).as("%s", c).isEqualTo(joins ? JOIN : REFUSE);
                assertThat(decision.text())
                        .as("%s", c)
                        .contains(joins ? "resumes an interrupted join" : "the file \"joining\"");
            }
        }
    }

    @Test
    void shouldSuggestReplaceCommandForWipedBootstrapNode() {
        StartDecision decision = StartRules.decide(
                files(
                        RaftDirStatus.ABSENT,
                        WalFilesStatus.ABSENT,
                        SnapshotDirStatus.ABSENT,
                        IdentityChangeKind.UNCHANGED,
                        false),
                new StartSettings(true, true, true),
                new BootstrapCheckResult(Finding.MEMBER, "node2 still counts this node as a member of 7f3a"),
                "node1");
        assertThat(decision.text())
                .contains("node2 still counts this node as a member of 7f3a")
                .contains("raftkvctl replace node1")
                .contains("--new-cluster-id");
    }

    /** The data directory belongs to node2, but the node is configured as node3. */
    @Test
    void shouldNameTheDataOwnerInTheAdviceForAMove() {
        StartDecision decision = StartRules.decide(
                files(
                        RaftDirStatus.WHOLE,
                        WalFilesStatus.CONTIGUOUS,
                        SnapshotDirStatus.VALID,
                        IdentityChangeKind.CHANGED_AMONG_OTHERS,
                        false),
                new StartSettings(true, false, true),
                BootstrapCheckResult.none(),
                "node3");

        assertThat(decision.text())
                .contains("raftkvctl replace node2 node3 HOST")
                .doesNotContain("replace node3");
    }

    private static StartDecision decide(Combination c) {
        return StartRules.decide(
                files(c.raft, c.wal, c.snapshots, c.identityChange, c.movedAway),
                new StartSettings(c.raftEnabled, c.bootstrap, c.joinAddr),
                new BootstrapCheckResult(c.peerFinding, "heard"),
                "node1");
    }

    private static DataDirectoryFindings files(
            RaftDirStatus raft,
            WalFilesStatus wal,
            SnapshotDirStatus snapshots,
            IdentityChangeKind identityChange,
            boolean movedAway) {
        return files(raft, wal, snapshots, identityChange, movedAway, false, false);
    }

    private static DataDirectoryFindings files(
            RaftDirStatus raft,
            WalFilesStatus wal,
            SnapshotDirStatus snapshots,
            IdentityChangeKind identityChange,
            boolean movedAway,
            boolean halfMoved,
            boolean halfJoined) {
        return new DataDirectoryFindings(
                raft,
                "raft text",
                Optional.of("node2"),
                wal,
                "wal text",
                snapshots,
                "snapshots text",
                identityChange,
                movedAway ? Optional.of(Path.of("/var/lib/raftkv.backup.20250109-120000")) : Optional.empty(),
                halfMoved,
                halfJoined);
    }

    private static Kind kind(StartDecision decision) {
        if (decision instanceof StartDecision.Found found) {
            boolean snapshot = found.basis() == StartDecision.Found.InitialState.SNAPSHOT;
            return switch (found.log()) {
                case NONE_FOUND -> snapshot ? BOOTSTRAP_FROM_SNAPSHOT : BOOTSTRAP_EMPTY;
                case REPLAYED -> snapshot ? BOOTSTRAP_FROM_SNAPSHOT_AND_LOG : BOOTSTRAP_FROM_LOG;
                case SET_ASIDE -> BOOTSTRAP_FROM_SNAPSHOT_LOG_SET_ASIDE;
            };
        }
        if (decision instanceof StartDecision.Refound) {
            return NEW_EPOCH;
        }
        return Kind.valueOf(decision.getClass().getSimpleName().toUpperCase(Locale.ROOT));
    }

    private static List<Combination> combinations() {
        List<Combination> all = new ArrayList<>();
        for (RaftDirStatus raft : RaftDirStatus.values()) {
            for (WalFilesStatus wal : WalFilesStatus.values()) {
                for (SnapshotDirStatus snapshots : SnapshotDirStatus.values()) {
                    for (IdentityChangeKind identityChange : IdentityChangeKind.values()) {
                        for (Finding received : Finding.values()) {
                            for (int bits = 0; bits < 16; bits++) {
                                all.add(new Combination(
                                        raft,
                                        wal,
                                        snapshots,
                                        identityChange,
                                        (bits & 1) > 0,
                                        (bits & 2) > 0,
                                        (bits & 4) > 0,
                                        received,
                                        (bits & 8) > 0));
                            }
                        }
                    }
                }
            }
        }
        return all;
    }
}
