package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.LogPosition;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SetAsideLogsTest {
    private static Survivor member(String node, long epoch, long term, long index) {
        List<KnownMember> members = Stream.of("node1", "node2", "node3", "learner")
                .map(name -> new KnownMember(name, !name.equals("learner")))
                .toList();
        return new Survivor(
                node,
                "cluster",
                epoch,
                new SurvivorLogExtent(term, index, null, 0, null),
                SurvivorHealth.WHOLE,
                0,
                null,
                members);
    }

    @Test
    void shouldPreferTheLaterTermToTheLongerLog() {
        SetAsideLogs logs = SetAsideLogs.of(
                List.of(member("node1", 1, 4, 900), member("node2", 1, 5, 800), member("node3", 1, 5, 799)));

        assertThat(logs.members()).extracting(Survivor::node).containsExactly("node2", "node3", "node1");
        assertThat(logs.reachesEveryAcknowledgedWrite(new LogPosition(5, 799))).isTrue();
        assertThat(logs.reachesEveryAcknowledgedWrite(new LogPosition(4, 900))).isFalse();
    }

    @Test
    void shouldNotClaimEveryWriteIfTheUnreadVotersFormAMajority() {
        SetAsideLogs logs = SetAsideLogs.of(
                List.of(member("node1", 2, 5, 800), member("learner", 2, 5, 800), member("node2", 1, 3, 10)));

        assertThat(logs.reachesEveryAcknowledgedWrite(new LogPosition(5, 800))).isFalse();
    }
}
