package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NotServingReason;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every API's stale reads pass the serving gate, so a new member's gate must stay closed until its state is complete. */
final class StartupGateTest {
    private static final Mutation OWN_JOIN = HelloFixture.member("node1", "http://node1:8080", MemberIntent.VOTER);

    private final HelloFixture node = new HelloFixture();
    private long stateEpoch;

    @BeforeEach
    void startWithoutOwnRecord() {
        node.apply(MemberRecordCache.delete("node1"));
        node.gate.close(NotServingReason.STARTING, new HealthProblem(HealthProblem.STARTING, "this node is starting"));
    }

    @Test
    void shouldRejectClientsUntilANewMemberHasAppliedItsJoin() throws IOException {
        StartupGate startup = start();
        stateEpoch = 1;
        node.log(OWN_JOIN);
        assertNotReady(startup);

        node.apply(OWN_JOIN);

        assertServes(startup);
    }

    @Test
    void shouldNotMistakeTheJoinOfAReplacedDataDirectoryForItsOwn() {
        StartupGate startup = start();
        stateEpoch = 1;

        node.apply(MemberRecordCache.put(new MemberRecord(
                new NodeDescription("node1", "node1:7000", null, "replaced", 1, "test", null), MemberIntent.VOTER)));

        assertNotReady(startup);
    }

    @Test
    void shouldServeAtOnceAfterARestartEvenIfTheSnapshotPredatesTheJoin() throws IOException {
        stateEpoch = 1;
        node.log(OWN_JOIN);

        assertServes(start());
    }

    @Test
    void shouldRejectClientsAfterARestartIfTheJoinHasNotArrived() {
        stateEpoch = 1;

        assertNotReady(start());
    }

    @Test
    void shouldNotServeTheStateOfAnEarlierEpoch() {
        node.apply(OWN_JOIN);
        StartupGate startup = start();
        assertNotReady(startup);

        stateEpoch = 1;

        assertServes(startup);
    }

    private StartupGate start() {
        return new StartupGate(HelloFixture.SELF, node.gate, () -> stateEpoch, node.membership);
    }

    private void assertNotReady(StartupGate startup) {
        assertThat(startup.openIfReady()).isFalse();
        assertThat(node.gate.rejection().map(ApiException::code)).contains(ErrorCode.NOT_READY);
        assertThat(node.gate.rejectionIgnoringDrain().map(ApiException::code))
                .as("the Consul and etcd APIs")
                .contains(ErrorCode.NOT_READY);
    }

    private void assertServes(StartupGate startup) {
        assertThat(startup.openIfReady()).isTrue();
        assertThat(node.gate.rejection()).isEmpty();
    }
}
