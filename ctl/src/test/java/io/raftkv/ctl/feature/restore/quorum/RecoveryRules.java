package io.raftkv.ctl.feature.restore.quorum;

import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorHealth;
import io.raftkv.ctl.feature.restore.epoch.SurvivorLogExtent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The checks of {@code recover quorum}, for tests outside this package. */
public final class RecoveryRules {
    private final List<KnownMember> members;
    private final List<Survivor> probed = new ArrayList<>();

    public RecoveryRules(List<String> memberIds, Predicate<String> isVoter) {
        this.members = memberIds.stream()
                .map(id -> new KnownMember(id, isVoter.test(id)))
                .toList();
    }

    public void addMemberData(String node, boolean usable) {
        add(node, "cluster", usable, members);
    }

    public void addStandaloneData(String node) {
        add(node, "standalone " + node, true, List.of(new KnownMember(node, true)));
    }

    private void add(String node, String cluster, boolean usable, List<KnownMember> known) {
        probed.add(new Survivor(
                node,
                cluster,
                1,
                SurvivorLogExtent.reported(9, 9),
                usable ? SurvivorHealth.WHOLE : SurvivorHealth.UNUSABLE,
                0,
                usable ? null : "unusable",
                known));
    }

    /** Returns the node that the cluster would be recovered from, or throws the command's refusal. */
    public String selectSurvivor() {
        List<Survivor> survivors = probed.stream()
                .filter(each -> !SurvivorProbe.isImpostor(each, probed))
                .toList();
        new QuorumLossCheck(survivors, Set.of(), members, false).require("");
        return SurvivorSelection.select(survivors, Optional.empty(), "")
                .chosen()
                .node();
    }
}
