package io.raftkv.ctl.feature.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code join}, {@code promote} and {@code leader transfer} commands. */
final class JoinCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private String endpoints;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        endpoints = cluster.endpoints();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun.Setup setup() {
        return CtlRun.with(home).endpoints(endpoints);
    }

    private long requests(String request) {
        return java.util.stream.IntStream.rangeClosed(1, 3)
                .mapToLong(number -> cluster.node(number).requests().stream()
                        .filter(request::equals)
                        .count())
                .sum();
    }

    @Test
    void shouldWaitUntilNewNodeHasCaughtUpAndIsVoter() {
        CtlRun run = setup().run("join", "node4", "node4.example", "--yes");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node4 joined, Voter\n");
        assertThat(run.err()).containsPattern("load balancer .*: add node4\n");
        assertThat(setup().run("cluster", "nodes", "-o", "name").outLines()).contains("node4");
    }

    /** Containers that start together join by themselves while the operator runs one command for each. */
    @Test
    void shouldJoinAlthoughTheMembersHaveChangedSinceThePlan() {
        cluster.lease().beforeGrant(() -> cluster.node(3).nonvoter());

        CtlRun run = setup().run("join", "node4", "node4.example", "--yes");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node4 joined, Voter\n");
    }

    @Test
    void shouldNotWaitForPromotionOfNonvoter() {
        CtlRun run = setup().run("join", "node4", "node4.example", "--nonvoter", "--yes");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node4 joined, Nonvoter\n");
    }

    @Test
    void shouldReturnImmediatelyWithNoWait() {
        assertThat(setup().run("join", "node4", "node4.example", "--no-wait", "--yes")
                        .out())
                .isEqualTo("node4 joined, Nonvoter\n");
    }

    /** An operator who re-adds a removed node still has to start it, possibly in the next line of a script. */
    @Test
    void shouldTimeOutWhenNewNodeIsNotRunning() {
        cluster.node(3).stop();

        CtlRun run = setup().run("join", "node3", "node3", "--yes", "--timeout", "1s");

        assertThat(run.code()).isEqualTo(ExitCode.TIMEOUT);
        assertThat(run.err())
                .contains("start it now so that it can join")
                .contains("node3 was added but did not respond within 1.0s", "--no-wait");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRefuseRemovedNodeThatStillHasItsData(boolean hasDetectedRemoval) {
        removeNode3();
        if (hasDetectedRemoval) {
            cluster.node(3).stopReplicating(HealthProblem.REMOVED);
        }
        endpoints = cluster.node(1).url();

        for (String mode : List.of("--yes", "--dry-run")) {
            CtlRun run = setup().run("join", "node3", "127.0.0.1", mode);

            assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.REFUSED);
            assertThat(run.err())
                    .contains("nothing was changed", "move its data directory aside")
                    .containsOnlyOnce("runbook show containers");
        }
        assertThat(requests("POST /cluster/join")).isZero();
    }

    @Test
    void shouldAddRemovedNodeThatIsStopped() {
        removeNode3();
        cluster.node(3).stop();

        assertThat(setup().run("join", "node3", "127.0.0.1", "--no-wait", "--yes")
                        .out())
                .isEqualTo("node3 joined, Nonvoter\n");
    }

    @Test
    void shouldReuseIdOnAnotherHostWhileRemovedAgentRuns() {
        removeNode3();
        cluster.node(3).stopReplicating(HealthProblem.REMOVED);

        assertThat(setup().run("join", "node3", "other.example", "--no-wait", "--yes")
                        .out())
                .isEqualTo("node3 joined, Nonvoter\n");
    }

    @Test
    void shouldAdviseRemovalOfFencedMember() {
        cluster.node(3).stopReplicating(HealthProblem.REMOVED);

        CtlRun run = setup().run("join", "node3", "node3", "--yes");

        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("try: raftkvctl remove node3; then stop node3");
        assertThat(requests("POST /cluster/join")).isZero();
    }

    private void removeNode3() {
        assertThat(setup().run("remove", "node3", "--yes").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldBeIdempotent() {
        assertThat(setup().run("join", "node3", "node3", "--yes").out())
                .isEqualTo("node3 was already a member, Voter\n");
    }

    @Test
    void shouldShowAddressStepsAndQuorumChangeInDryRun() {
        CtlRun run = setup().run("join", "node4", "node4.example", "--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .contains("add node4 (node4.example:7000) as a nonvoter")
                .contains("promote it to voter")
                .contains("voters 3 → 4, quorum 2 → 3");
        assertThat(requests("POST /cluster/join")).isZero();
    }

    @Test
    void shouldRejectInvalidAddressWithoutSendingRequest() {
        for (String invalidAddress : new String[] {"node4:port", "node4:", " "}) {
            CtlRun run = setup().run("join", "node4", invalidAddress, "--yes");

            assertThat(run.code()).as(invalidAddress).isEqualTo(ExitCode.USAGE);
            assertThat(run.err())
                    .contains("'" + invalidAddress + "' is not a Raft address")
                    .contains("HOST:PORT");
        }
        assertThat(requests("POST /cluster/join")).isZero();
    }

    @Test
    void shouldRelayLeaderErrorWhenJoinIsRejected() {
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).failNext(ErrorCode.CONFLICT);
        }

        CtlRun run = setup().run("join", "node4", "node4.example", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("made to fail with CONFLICT");
    }

    @Test
    void shouldPromoteWhenConfirmed() {
        cluster.node(3).nonvoter();

        CtlRun unconfirmed = setup().run("promote", "node3");
        assertThat(unconfirmed.code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(setup().run("promote", "node3", "--dry-run").out()).contains("voters 2 → 3, quorum 2 → 2");
        assertThat(requests("POST /cluster/promote")).isZero();

        CtlRun run = setup().run("promote", "node3", "--yes");
        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("node3  Voter  up\n");
    }

    @Test
    void shouldNotPromoteUnknownNode() {
        CtlRun run = setup().run("promote", "node9", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.err()).contains("node9");
    }

    @Test
    void shouldNotTransferLeadershipToNonvoterOrDownNode() {
        cluster.node(2).nonvoter();
        cluster.node(3).stop();

        CtlRun learner = setup().run("leader", "transfer", "--to", "node2");
        CtlRun dead = setup().run("leader", "transfer", "--to", "node3");

        assertThat(learner.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(learner.err()).contains("node2 is not a voter").contains("raftkvctl promote node2");
        assertThat(dead.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(dead.err()).contains("node3 is down");
        assertThat(requests("POST /cluster/transfer")).isZero();
    }

    @Test
    void shouldSkipTransferWhenTargetIsAlreadyLeader() {
        CtlRun run = setup().run("leader", "transfer", "--to", "node1");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.err()).contains("node1 is already the leader");
        assertThat(requests("POST /cluster/transfer")).isZero();
    }
}
