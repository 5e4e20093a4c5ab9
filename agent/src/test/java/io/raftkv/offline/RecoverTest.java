package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.AgentExitCode;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.ForcedRecovery;
import io.raftkv.node.bootstrap.IdentityFile;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.node.bootstrap.PreparedNode;
import io.raftkv.node.bootstrap.StoredIdentity;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code raftkv-agent offline recover}, which makes a stopped member the only voter of a new epoch after quorum
 * is lost, like etcd's {@code --force-new-cluster}. The member is node1 of three voters.
 */
class RecoverTest {
    private static final Disk DISK = new LocalDisk();

    @TempDir
    static Path home;

    private static StoppedNodeFixture node;

    @TempDir
    Path temporary;

    private Path data;
    private StoredIdentity before;

    @BeforeAll
    static void createStoppedNode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
    }

    @BeforeEach
    void copy() throws Exception {
        data = node.copyTo(temporary.resolve("data"));
        before = identity(data);
    }

    @Test
    void shouldRecoverAsSingleVoterWithAllDataInHigherEpoch() throws Exception {
        CommandOutput result = run("recover", "--accept-data-loss=" + before.clusterId(), data);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("node2:7000", "node3:7000", "index " + node.lastIndex);
        StoredIdentity after = identity(data);
        assertThat(after.clusterId()).isEqualTo(before.clusterId());
        assertThat(after.instanceId()).isEqualTo(before.instanceId());
        assertThat(after.epoch()).isGreaterThan(before.epoch());
        assertThat(after.bootstrapIndex()).isEqualTo(node.lastIndex);
        try (PreparedNode prepared = StoppedNodeFixture.node(data).start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, StoppedNodeFixture.TERM + 2)) {
            assertThat(prepared.initialMembership().voters()).hasToString("[node1:7000]");
            assertThat(nodeIncarnation.stateHash()).isEqualTo(node.stateHash);
            nodeIncarnation.write("after", 2);
        }
        assertThat(run("check", data).exitCode()).isZero();
    }

    @Test
    void shouldSetAsideReplacedFiles() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);

        try (var kept = Files.walk(data.resolve("set-aside"))) {
            Path old = kept.filter(path -> path.endsWith("raft")).findFirst().orElseThrow();
            assertThat(identityIn(old)).isEqualTo(before);
            assertThat(old.resolve("term-and-vote")).exists();
        }
    }

    @Test
    void shouldRequireClusterIdAsConfirmation() throws IOException {
        Map<String, String> untouched = StoppedNodeFixture.fileDigests(data);

        CommandOutput unconfirmed = run("recover", data);
        CommandOutput wrongId = run("recover", "--accept-data-loss=7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11", data);

        assertThat(unconfirmed.exitCode()).isEqualTo(AgentExitCode.CONFIRMATION_NEEDED.value());
        assertThat(unconfirmed.err()).contains("--accept-data-loss=" + before.clusterId(), "node2:7000");
        assertThat(wrongId.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(wrongId.err()).contains("--accept-data-loss=" + before.clusterId());
        assertThat(StoppedNodeFixture.fileDigests(data)).isEqualTo(untouched);
    }

    @Test
    void shouldBeIdempotent() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);
        StoredIdentity once = identity(data);

        CommandOutput again = run("recover", data);

        assertThat(again.exitCode()).isZero();
        assertThat(again.out()).contains("nothing to do");
        assertThat(identity(data)).isEqualTo(once);
    }

    @Test
    void shouldCompleteOnRetryAfterFailureAtAnyStep() throws Exception {
        int step = 1;
        for (boolean completed = false; !completed; step++) {
            Path copy = node.copyTo(temporary.resolve("step" + step));
            FailingDisk failing = new FailingDisk(DISK, step);
            try {
                ForcedRecovery.of(failing.disk(), copy, 0, Instant.now()).execute();
                completed = true;
            } catch (IOException expected) {
                assertThat(expected).hasMessage(FailingDisk.MESSAGE);
            }
            assertOldOrRecoveredMember(copy, step);

            CommandOutput again = run("recover", "--accept-data-loss=" + before.clusterId(), copy);

            assertThat(again.exitCode()).as("step %s: %s", step, again.err()).isZero();
            DataDirectoryReport result = DataDirectoryReport.of(DISK, copy);
            assertThat(result.refusal()).isEmpty();
            assertThat(result.isLoneVoter()).isTrue();
            assertThat(result.identity().orElseThrow().epoch()).isGreaterThan(before.epoch());
        }
        assertThat(step).as("points of failure").isGreaterThan(10);
    }

    /** An interrupted recovery must leave a node that can start, as the old member or as the new epoch's sole voter. */
    private void assertOldOrRecoveredMember(Path copy, int step) throws IOException {
        DataDirectoryReport report = DataDirectoryReport.of(DISK, copy);
        assertThat(report.refusal()).as("step %s", step).isEmpty();
        boolean old = report.identity().orElseThrow().epoch() == before.epoch();
        assertThat(report.isLoneVoter()).isEqualTo(!old);
        long term = report.termAndVote().orElseThrow().term();
        assertThat(term).isIn(termBefore(), StoppedNodeFixture.TERM + 1);
    }

    private long termBefore() throws IOException {
        return DataDirectoryReport.of(DISK, node.data)
                .termAndVote()
                .orElseThrow()
                .term();
    }

    private void storeFenceEvidence(FenceEvidence... evidence) throws IOException {
        new IdentityFile(DISK, data.resolve("raft")).saveEvidence(List.of(evidence));
    }

    private static FenceEvidence evidence(FenceReason reason, long epoch) {
        return new FenceEvidence(reason, "node2", "http://node2", epoch, 0, true);
    }

    /** A member is superseded if a peer has reported that the cluster continued without it in a later epoch. */
    @Test
    void shouldRecoverASupersededMemberOnlyOnRequestAndAboveTheAbandonedEpoch() throws Exception {
        long laterEpoch = Instant.now().getEpochSecond() + 1_000_000;
        storeFenceEvidence(evidence(FenceReason.SUPERSEDED, laterEpoch));
        String accept = "--accept-data-loss=" + before.clusterId();

        CommandOutput refused = run("recover", accept, data);
        assertThat(refused.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(refused.err())
                .contains("continued without node1 in epoch " + laterEpoch, "--abandon-epoch " + laterEpoch);
        assertThat(run("recover", accept, "--abandon-epoch=" + (laterEpoch - 1), data)
                        .exitCode())
                .isEqualTo(AgentExitCode.REFUSED.value());

        assertThat(run("recover", accept, "--abandon-epoch=" + (laterEpoch + 5), data)
                        .exitCode())
                .isZero();
        StoredIdentity recovered = DataDirectoryReport.of(DISK, data).identity().orElseThrow();
        assertThat(recovered.epoch()).isEqualTo(laterEpoch + 6);
        assertThat(recovered.allEvidence()).isEmpty();

        assertThat(run("recover", "--take-back", data).exitCode()).isZero();
        assertThat(DataDirectoryReport.of(DISK, data).identity().orElseThrow().allEvidence())
                .containsExactly(evidence(FenceReason.SUPERSEDED, laterEpoch));
    }

    @Test
    void shouldNeverRecoverAStaleOrRemovedMemberEvenIfItIsAlsoSuperseded() throws Exception {
        for (FenceReason reason : List.of(FenceReason.OLD_COPY, FenceReason.OTHER_INSTANCE, FenceReason.REMOVED)) {
            storeFenceEvidence(evidence(reason, 1), evidence(FenceReason.SUPERSEDED, 99));

            CommandOutput result =
                    run("recover", "--accept-data-loss=" + before.clusterId(), "--abandon-epoch=99", data);

            assertThat(result.exitCode()).as("%s", reason).isEqualTo(AgentExitCode.REFUSED.value());
        }
    }

    @Test
    void shouldRefuseAMemberThatWouldNotStart() throws Exception {
        StoppedNodeFixture.flipBit(StoppedNodeFixture.segments(data).get(0), 200);

        CommandOutput result = run("recover", "--accept-data-loss=" + before.clusterId(), data);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(result.err()).contains("would not start", "at byte");
        assertThatThrownBy(() -> ForcedRecovery.of(DISK, data, 0, Instant.now()))
                .hasMessageContaining("recover another");
    }

    @Test
    void shouldAllowRollbackUntilMemberIsStarted() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);
        long raisedTerm =
                DataDirectoryReport.of(DISK, data).termAndVote().orElseThrow().term();

        assertThat(run("recover", "--take-back", "--dry-run", data).out()).contains("planned");
        assertThat(identity(data)).isNotEqualTo(before);
        CommandOutput result = run("recover", "--take-back", data);
        CommandOutput again = run("recover", "--take-back", data);

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(again.out()).contains("nothing to do");
        DataDirectoryReport report = DataDirectoryReport.of(DISK, data);
        assertThat(report.identity()).contains(before);
        assertThat(report.isLoneVoter()).isFalse();
        assertThat(report.termAndVote().orElseThrow().term())
                .as("the term stays raised, so that the node cannot vote twice in one term")
                .isEqualTo(raisedTerm);
        assertThat(run("recover", "--accept-data-loss=" + before.clusterId(), data)
                        .exitCode())
                .isZero();
    }

    @Test
    void shouldRefuseRollbackAfterAgentHasStarted() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);
        StoppedNodeFixture.node(data).start().close();
        StoredIdentity started = identity(data);

        CommandOutput result = run("recover", "--take-back", data);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
        assertThat(result.err()).contains("has been started since");
        assertThat(identity(data)).isEqualTo(started);
    }

    private static StoredIdentity identity(Path directory) throws Exception {
        return identityIn(directory.resolve("raft"));
    }

    private static StoredIdentity identityIn(Path raft) throws Exception {
        return new IdentityFile(DISK, raft).read().orElseThrow();
    }
}
