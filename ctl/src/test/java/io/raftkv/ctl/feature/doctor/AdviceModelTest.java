package io.raftkv.ctl.feature.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.remedy.Action;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.feature.doctor.ModelCluster.Work;
import io.raftkv.ctl.feature.doctor.ModelNode.Condition;
import io.raftkv.ctl.feature.doctor.ModelNode.Role;
import io.raftkv.ctl.feature.doctor.ModelObserver.Access;
import io.raftkv.ctl.feature.doctor.ModelObserver.Unknown;
import io.raftkv.ctl.feature.doctor.ModelOperator.WrongAdvice;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Follows the first action of {@code doctor} from every combination of faults on two of three nodes, and from the same
 * fault on all three, until the cluster is healthy. No state may repeat, no action may be refused, no node may begin to
 * serve an empty store, and no data may be given up while a lossless way exists. In each state, {@code status} and
 * {@code health} must give the same first action or point to {@code doctor}, and no agent may advise discarding its own
 * data. The operations campaign checks this model on real hosts.
 */
@Tag("slow")
class AdviceModelTest {
    /** The conditions that can be added to a node whose data a rebuild has set aside. */
    private static final Set<Condition> DURING_REBUILD =
            Set.of(Condition.HEALTHY, Condition.POWERED_OFF, Condition.LOST, Condition.DISK_FULL);

    /** The conditions of the fourth node, unless {@code -Ptorture} selects all. */
    private static final Set<Condition> SPARE_CONDITIONS = EnumSet.of(Condition.HEALTHY, Condition.LOST);

    /** The states from which the advice is known to be right. */
    private final Set<String> proven = new HashSet<>();

    /** One example of each kind of wrong advice. */
    private final Map<String, String> faults = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({
        "SSH,NONE",
        "SSH,RUNNING",
        "SSH,RESTART",
        "SSH,ENDED_RESTART",
        "SSH,REBUILD",
        "LOGIN_DENIED,NONE",
        "CONTAINERS,NONE",
        "CONTAINERS,RUNNING"
    })
    void shouldLeadToAHealthyCluster(Access access, Work work) {
        for (List<Condition> conditions : combinations(work, work == Work.RESTART || work == Work.REBUILD)) {
            follow(new ModelObserver(new ModelCluster(conditions, work), access, Unknown.NOTHING, ""));
        }

        assertProven(access + " " + work);
    }

    @ParameterizedTest
    @EnumSource(names = {"LOG", "HOST_FACTS", "STATS"})
    void shouldLeadToAHealthyClusterIfOneFactIsUnknown(Unknown unknown) {
        // The first node differs from the other two, because it has bootstrapped the cluster and is its usual leader.
        for (String node : List.of("node1", "node3")) {
            for (List<Condition> conditions : combinations(Work.NONE, node.equals("node3"))) {
                ModelCluster cluster = new ModelCluster(conditions, Work.NONE);
                if (hasFact(cluster.node(node), unknown)) {
                    follow(new ModelObserver(cluster, Access.SSH, unknown, node));
                }
            }
        }

        assertProven("unknown " + unknown);
    }

    @ParameterizedTest
    @CsvSource({"SSH,NONE", "SSH,SWAP", "CONTAINERS,SWAP"})
    void shouldLeadToAHealthyClusterWithASpare(Access access, Work work) {
        // During a swap, the first two nodes are the voters.
        for (List<Condition> three : combinations(Work.NONE, false)) {
            for (Condition fourth : Campaign.scaled(0, 1) == 1 ? EnumSet.allOf(Condition.class) : SPARE_CONDITIONS) {
                List<Condition> conditions = work == Work.SWAP
                        ? List.of(three.get(1), three.get(2), three.get(0), fourth)
                        : List.of(three.get(0), three.get(1), three.get(2), fourth);
                follow(new ModelObserver(new ModelCluster(conditions, work), access, Unknown.NOTHING, ""));
            }
        }
        assertProven("a spare, " + access + " " + work);
    }

    @Test
    void shouldLeadToThreeVotersIfTwoAreLostAndTwoSparesSurvive() {
        for (Condition first : Condition.values()) {
            List<Condition> conditions =
                    List.of(first, Condition.LOST, Condition.LOST, Condition.HEALTHY, Condition.HEALTHY);
            follow(new ModelObserver(new ModelCluster(conditions, Work.NONE), Access.SSH, Unknown.NOTHING, ""));
        }

        assertProven("two spares");
    }

    @ParameterizedTest
    @CsvSource({"SSH,LOST", "SSH,POWERED_OFF", "SSH,STOPPED", "CONTAINERS,LOST"})
    void shouldGiveOneRemedyForADeadVoterBeforeAndAfterItsSwap(Access access, Condition condition) {
        ModelCluster cluster = new ModelCluster(
                List.of(Condition.HEALTHY, Condition.HEALTHY, condition, Condition.HEALTHY), Work.NONE);
        ModelObserver observer = new ModelObserver(cluster, access, Unknown.NOTHING, "");
        List<ClusterFinding> findings = new ArrayList<>();
        for (int swaps = 0; swaps < 2; swaps++) {
            findings.addAll(observer.diagnose(observer.status()));
            findings.addAll(observer.diagnoseWithoutHosts(observer.status()));
            cluster.swap();
        }

        assertThat(findings).extracting(ClusterFinding::code).contains("SWAP_WAITING", "VOTER_SWAPPED");
        assertThat(findings.stream()
                        .map(ClusterFinding::advice)
                        .filter(remedy -> remedy != null && !remedy.equals(Remedy.DOCTOR))
                        .map(Remedy::text)
                        .distinct())
                .singleElement()
                .asString()
                .doesNotContain("promote");
    }

    @Test
    void shouldPromoteTheSpareInTheZoneThatHasNoVoter() {
        ModelCluster cluster = new ModelCluster(
                List.of(Condition.HEALTHY, Condition.HEALTHY, Condition.LOST, Condition.HEALTHY, Condition.HEALTHY),
                Work.NONE);
        cluster.node("node3").member = false;
        ModelObserver observer = new ModelObserver(cluster, Access.SSH, Unknown.NOTHING, "");

        assertThat(observer.diagnose(observer.status()).get(0).advice().first().command())
                .isEqualTo("raftkvctl promote node5");
    }

    @Test
    void shouldSuspectThisMachinesNetworkIfOnlyTheMembersReachANodeAndItsHost() {
        ModelCluster cluster =
                new ModelCluster(List.of(Condition.HEALTHY, Condition.HEALTHY, Condition.HTTP_HUNG), Work.NONE);
        ModelObserver observer = new ModelObserver(cluster, Access.SSH, Unknown.HOST, "node3");

        assertThat(observer.diagnose(observer.status()).get(0).advice().first().kind())
                .isEqualTo(ActionKind.CHECK_NETWORK);
    }

    @Test
    void shouldStartASingleNodeOnlyWithItsData() {
        for (Condition condition : List.of(
                Condition.STOPPED,
                Condition.FROZEN,
                Condition.DISK_FULL,
                Condition.SMALL_HEAP,
                Condition.BAD_CONFIG,
                Condition.UNKNOWN_EXIT,
                Condition.UNMOUNTED,
                Condition.ERASED,
                Condition.CORRUPT,
                Condition.REINSTALLED,
                Condition.POWERED_OFF,
                Condition.LOST)) {
            follow(new ModelObserver(new ModelCluster(List.of(condition), Work.NONE), Access.SSH, Unknown.NOTHING, ""));
        }

        assertProven("one node");
    }

    private static boolean hasFact(ModelNode node, Unknown fact) {
        return node.power == ModelNode.Power.ON
                && (fact == Unknown.STATS ? node.responds() : !(node.responds() && node.votes()));
    }

    /** @param ordered whether the last two nodes differ in their role. Otherwise, only {@code -Ptorture} swaps them. */
    private List<List<Condition>> combinations(Work work, boolean ordered) {
        boolean swaps = ordered || Campaign.scaled(0, 1) == 1;
        List<List<Condition>> all = new ArrayList<>();
        for (Condition first : Condition.values()) {
            for (Condition second : Condition.values()) {
                for (Condition third : Condition.values()) {
                    if ((swaps || second.compareTo(third) <= 0)
                            && (work != Work.REBUILD || DURING_REBUILD.contains(third))
                            && startsFrom(List.of(first, second, third))) {
                        all.add(List.of(first, second, third));
                    }
                }
            }
        }
        return all;
    }

    boolean startsFrom(List<Condition> conditions) {
        return conditions.contains(Condition.HEALTHY) || Set.copyOf(conditions).size() == 1;
    }

    private void follow(ModelObserver observer) {
        ModelCluster cluster = observer.cluster();
        Set<String> path = new LinkedHashSet<>();
        String advice = "";
        String example = "";
        List<ClusterFinding> printed = List.of();
        try {
            for (String state = observer.unknownAt() + cluster;
                    !proven.contains(state);
                    state = observer.unknownAt() + cluster) {
                if (!path.add(state)) {
                    throw new WrongAdvice("the state repeats");
                }
                ClusterStatus status = observer.status();
                List<ClusterFinding> findings = observer.diagnose(status);
                example = state;
                printed = findings;
                if (findings.isEmpty()) {
                    advice = "nothing";
                    requireHealthy(cluster);
                    break;
                }
                ModelOperator operator = new ModelOperator(cluster, status);
                advice = findings.get(0).code();
                Action action = operator.choose(findings.get(0));
                advice += " " + action.kind();
                requireSameAdviceFromStatus(observer.diagnoseWithoutHosts(status), findings.get(0));
                requireSafeAdviceFromAgents(cluster);
                if (!operator.apply(action, findings.get(0).node())) {
                    break;
                }
            }
            proven.addAll(path);
        } catch (RuntimeException wrong) {
            String reason = wrong instanceof WrongAdvice
                    ? wrong.getMessage()
                    : wrong + " " + List.of(wrong.getStackTrace()).subList(0, 3);
            faults.putIfAbsent(
                    advice + ": " + reason.replaceAll("node\\d", "N"),
                    example + "\n    "
                            + printed.stream()
                                    .map(each -> each.code() + " " + each.node() + ": " + each.remedy())
                                    .toList());
        }
    }

    private static void requireSameAdviceFromStatus(List<ClusterFinding> statusFindings, ClusterFinding doctorFinding) {
        Remedy remedy = statusFindings.isEmpty() ? null : statusFindings.get(0).advice();
        Action expected = doctorFinding.advice().first();
        if (remedy != null
                && !remedy.equals(Remedy.DOCTOR)
                && !(remedy.first().kind() == expected.kind()
                        && Objects.equals(remedy.first().target(), expected.target()))) {
            throw new WrongAdvice("status advises " + statusFindings.get(0).code() + " "
                    + remedy.first().kind());
        }
    }

    /** An agent cannot know whether a rebuild is possible, so a refusal is acceptable if its message also names {@code doctor}. */
    private static void requireSafeAdviceFromAgents(ModelCluster cluster) {
        for (ModelNode node : cluster.members()) {
            String remedy = node.start(cluster.receivesRaftRequests(node)).remedy();
            if (remedy.matches("(in a cluster, )?run raftkvctl replace .*")
                    && (node.data == ModelNode.Data.INTACT || !remedy.contains("raftkvctl doctor"))) {
                throw new WrongAdvice("an agent advises: " + remedy);
            }
        }
    }

    private static void requireHealthy(ModelCluster cluster) {
        boolean idle = cluster.work == Work.NONE || cluster.work == Work.RUNNING;
        if (!idle || !cluster.members().stream().allMatch(node -> node.replicates() && node.responds())) {
            throw new WrongAdvice("a fault is not reported");
        }
        if (cluster.members(Role.VOTER).size() == 1
                && !cluster.members(Role.SPARE).isEmpty()) {
            throw new WrongAdvice("spares remain beside a single voter");
        }
    }

    private void assertProven(String scope) {
        System.out.println(scope + ": the advice is right in " + proven.size() + " states");
        assertThat(faults.entrySet().stream().map(fault -> "\n" + fault.getKey() + "\n    " + fault.getValue()))
                .isEmpty();
    }
}
