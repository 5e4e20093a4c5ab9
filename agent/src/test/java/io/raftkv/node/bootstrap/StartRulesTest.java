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
 * Every combination of what can be found, set and answered. The expectation is a list of rules, each of which says for
 * some combinations which decisions it allows; together they must leave exactly one, and that must be the decision.
 */
class StartRulesTest {
    enum Kind {
        RESUME,
        REFOUND,
        JOIN,
        REFUSE,
        FOUND_EMPTY,
        FOUND_FROM_LOG,
        FOUND_FROM_SNAPSHOT,
        FOUND_FROM_SNAPSHOT_AND_LOG,
        FOUND_FROM_SNAPSHOT_LOG_SET_ASIDE
    }

    record Combination(
            RaftDirStatus raft,
            WalFilesStatus wal,
            SnapshotDirStatus snapshots,
            IdentityChangeKind situation,
            boolean enabled,
            boolean bootstrap,
            boolean joinAddr,
            Finding heard,
            boolean movedAway) {
        boolean newcomer() {
            return raft == RaftDirStatus.ABSENT;
        }

        boolean member() {
            return raft == RaftDirStatus.WHOLE;
        }

        boolean wantsToFound() {
            return newcomer() && (bootstrap || !enabled);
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

        boolean takesAnotherMembersPlace() {
            return situation == IdentityChangeKind.CHANGED_ALONE
                    && (heard == Finding.MEMBER || heard == Finding.ADDRESSED);
        }

        boolean aliveElsewhere() {
            return heard == Finding.NOT_MEMBER || heard == Finding.UNSURE;
        }

        boolean nobodyObjects() {
            return heard == Finding.NOTHING || (heard == Finding.NOT_MEMBER && !enabled);
        }
    }

    private record Rule(String text, Predicate<Combination> applies, Set<Kind> allowed) {}

    private static final Set<Kind> FOUNDING = EnumSet.range(FOUND_EMPTY, FOUND_FROM_SNAPSHOT_LOG_SET_ASIDE);

    private static final List<Rule> RULES = List.of(
            new Rule(
                    "1: a whole raft/ is a member, whatever is configured and whoever says what",
                    Combination::member,
                    Set.of(RESUME, REFOUND, REFUSE)),
            new Rule(
                    "1: a member starts with its log, without waiting for anybody",
                    c -> c.member()
                            && c.wal == WalFilesStatus.CONTIGUOUS
                            && c.situation == IdentityChangeKind.UNCHANGED,
                    Set.of(RESUME, REFUSE)),
            new Rule(
                    "1: only damage, loss or a changed identity keeps a member from starting",
                    c -> c.member()
                            && c.wal == WalFilesStatus.CONTIGUOUS
                            && c.snapshots != SnapshotDirStatus.INVALID
                            && c.situation != IdentityChangeKind.CHANGED_AMONG_OTHERS
                            && !c.takesAnotherMembersPlace(),
                    Set.of(RESUME, REFOUND)),
            new Rule(
                    "1: a member whose log is gone or unusable must not vote with what is left",
                    c -> c.member() && c.wal != WalFilesStatus.CONTIGUOUS,
                    Set.of(REFUSE)),
            new Rule(
                    "1: a member that others know by another address is replaced",
                    c -> c.member() && c.situation == IdentityChangeKind.CHANGED_AMONG_OTHERS,
                    Set.of(REFUSE)),
            new Rule("2: who forgot its vote must not vote", c -> c.raft == RaftDirStatus.DAMAGED, Set.of(REFUSE)),
            new Rule(
                    "3: never a second cluster beside one that counts on this node",
                    c -> c.wantsToFound() && (c.heard == Finding.MEMBER || c.heard == Finding.ADDRESSED),
                    Set.of(REFUSE)),
            new Rule(
                    "3: nor beside one that may count on this node, as a cluster of one",
                    c -> c.wantsToFound() && !c.enabled && c.heard == Finding.UNSURE,
                    Set.of(REFUSE)),
            new Rule(
                    "3: a live cluster that does not know this node, or not yet, is joined, not doubled",
                    c -> c.wantsToFound() && c.enabled && c.aliveElsewhere(),
                    Set.of(JOIN, REFUSE)),
            new Rule(
                    "3: and joined it is, if the snapshots can be read",
                    c -> c.wantsToFound()
                            && c.enabled
                            && c.aliveElsewhere()
                            && c.snapshots != SnapshotDirStatus.INVALID,
                    Set.of(JOIN)),
            new Rule(
                    "3: bootstrap, or no raft at all: founding from the snapshot if there is one",
                    c -> c.wantsToFound() && c.nobodyObjects() && c.usableSnapshot(),
                    EnumSet.range(FOUND_FROM_SNAPSHOT, FOUND_FROM_SNAPSHOT_LOG_SET_ASIDE)),
            new Rule(
                    "3: else empty",
                    c -> c.wantsToFound() && c.nobodyObjects() && c.noSnapshots(),
                    Set.of(FOUND_EMPTY, FOUND_FROM_LOG, REFUSE)),
            new Rule(
                    "3: which only a log that cannot be read prevents",
                    c -> c.wantsToFound()
                            && c.nobodyObjects()
                            && c.noSnapshots()
                            && !c.logUnusable()
                            && !c.emptyBesideData(),
                    Set.of(FOUND_EMPTY, FOUND_FROM_LOG)),
            new Rule(
                    "4: join_addr and no bootstrap: joining",
                    c -> c.newcomer() && c.enabled && !c.bootstrap && c.joinAddr,
                    Set.of(JOIN, REFUSE)),
            new Rule(
                    "4: which nothing but unreadable snapshots prevents",
                    c -> c.newcomer()
                            && c.enabled
                            && !c.bootstrap
                            && c.joinAddr
                            && c.snapshots != SnapshotDirStatus.INVALID,
                    Set.of(JOIN)),
            new Rule(
                    "5: a newcomer without bootstrap and join_addr does not know what to do",
                    c -> c.newcomer() && c.enabled && !c.bootstrap && !c.joinAddr,
                    Set.of(REFUSE)),
            new Rule(
                    "6: unreadable snapshots stop every start",
                    c -> c.snapshots == SnapshotDirStatus.INVALID,
                    Set.of(REFUSE)),
            new Rule(
                    "6: an empty cluster is never founded beside a log that cannot be read",
                    c -> c.noSnapshots() && c.logUnusable(),
                    EnumSet.complementOf(EnumSet.copyOf(FOUNDING))),
            new Rule(
                    "6: nor beside data that was moved away",
                    Combination::emptyBesideData,
                    EnumSet.complementOf(EnumSet.copyOf(FOUNDING))),
            new Rule(
                    "7: a log that continues the snapshot is replayed",
                    c -> c.wal == WalFilesStatus.CONTIGUOUS,
                    Set.of(RESUME, REFOUND, JOIN, REFUSE, FOUND_FROM_LOG, FOUND_FROM_SNAPSHOT_AND_LOG)),
            new Rule(
                    "7: a log that does not is set aside",
                    Combination::logUnusable,
                    Set.of(JOIN, REFUSE, FOUND_FROM_SNAPSHOT_LOG_SET_ASIDE)),
            new Rule(
                    "7: what is not there is neither replayed nor set aside",
                    c -> c.wal == WalFilesStatus.ABSENT,
                    Set.of(JOIN, REFUSE, FOUND_EMPTY, FOUND_FROM_SNAPSHOT)),
            new Rule(
                    "9: a lone voter that changes opens a new epoch",
                    c -> c.member()
                            && !c.takesAnotherMembersPlace()
                            && c.situation == IdentityChangeKind.CHANGED_ALONE
                            && c.wal == WalFilesStatus.CONTIGUOUS
                            && c.snapshots != SnapshotDirStatus.INVALID,
                    Set.of(REFOUND)),
            new Rule(
                    "9: a sole voter does not start in place of another cluster's member",
                    c -> c.member() && c.takesAnotherMembersPlace(),
                    Set.of(REFUSE)),
            new Rule(
                    "9: nobody else does",
                    c -> !(c.member() && c.situation == IdentityChangeKind.CHANGED_ALONE),
                    EnumSet.complementOf(EnumSet.of(REFOUND))),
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

    /** Some of the log without its end, or none of raft/: what is whole in itself may still be half. */
    @Test
    void shouldNeverStartOnPartiallyMovedDataDirectory() {
        for (Combination c : combinations()) {
            DataDirectoryFindings files = files(c.raft, c.wal, c.snapshots, c.situation, c.movedAway, true, false);
            StartDecision decision = StartRules.decide(
                    files,
                    new StartSettings(c.enabled, c.bootstrap, c.joinAddr),
                    new BootstrapCheckResult(c.heard, "heard"),
                    "node1");
            assertThat(decision.text()).as("%s", c).contains("set-aside/moving/", "raftkvctl op list --unfinished");
            assertThat(kind(decision)).as("%s", c).isEqualTo(REFUSE);
        }
    }

    /** The cluster that it asked may count on it already. */
    @Test
    void shouldNeverBootstrapAfterRequestingToJoin() {
        for (Combination c : combinations()) {
            if (!c.newcomer()) {
                continue;
            }
            DataDirectoryFindings files = files(c.raft, c.wal, c.snapshots, c.situation, c.movedAway, false, true);
            StartDecision decision = StartRules.decide(
                    files,
                    new StartSettings(c.enabled, c.bootstrap, c.joinAddr),
                    new BootstrapCheckResult(c.heard, "heard"),
                    "node1");
            assertThat(kind(decision)).as("%s", c).isIn(JOIN, REFUSE);
            if (c.wantsToFound() && c.snapshots != SnapshotDirStatus.INVALID) {
                boolean answered = c.heard == Finding.MEMBER || c.aliveElsewhere();
                boolean joins = c.enabled && (answered || c.heard == Finding.ADDRESSED && c.joinAddr);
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
                files(c.raft, c.wal, c.snapshots, c.situation, c.movedAway),
                new StartSettings(c.enabled, c.bootstrap, c.joinAddr),
                new BootstrapCheckResult(c.heard, "heard"),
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
                case NONE_FOUND -> snapshot ? FOUND_FROM_SNAPSHOT : FOUND_EMPTY;
                case REPLAYED -> snapshot ? FOUND_FROM_SNAPSHOT_AND_LOG : FOUND_FROM_LOG;
                case SET_ASIDE -> FOUND_FROM_SNAPSHOT_LOG_SET_ASIDE;
            };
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
