package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.raftkv.offline.StoppedNodeFixture.Ended;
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

/** {@code recover} gives the cluster to one member, only when asked by the right name, and whatever interrupts it. */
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
    static void stopANode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
    }

    @BeforeEach
    void copy() throws Exception {
        data = node.copyTo(temporary.resolve("data"));
        before = identity(data);
    }

    @Test
    void shouldRecoverAsSingleVoterWithAllDataInHigherEpoch() throws Exception {
        Ended ended = run("recover", "--accept-data-loss=" + before.clusterId(), data);

        assertThat(ended.exitCode()).as(ended.err()).isZero();
        assertThat(ended.out()).contains("node2:7000", "node3:7000", "index " + node.lastIndex);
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
        Map<String, String> untouched = StoppedNodeFixture.everyByte(data);

        Ended silent = run("recover", data);
        Ended mistaken = run("recover", "--accept-data-loss=7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11", data);

        assertThat(silent.exitCode()).isEqualTo(13);
        assertThat(silent.err()).contains("--accept-data-loss=" + before.clusterId(), "node2:7000");
        assertThat(mistaken.exitCode()).isEqualTo(6);
        assertThat(mistaken.err()).contains("--accept-data-loss=" + before.clusterId());
        assertThat(StoppedNodeFixture.everyByte(data)).isEqualTo(untouched);
    }

    @Test
    void shouldBeIdempotent() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);
        StoredIdentity once = identity(data);

        Ended again = run("recover", data);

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
            requireWholeMember(copy, step);

            Ended again = run("recover", "--accept-data-loss=" + before.clusterId(), copy);

            assertThat(again.exitCode()).as("step %s: %s", step, again.err()).isZero();
            DataDirectoryReport ended = DataDirectoryReport.of(DISK, copy);
            assertThat(ended.refusal()).isEmpty();
            assertThat(ended.isLoneVoter()).isTrue();
            assertThat(ended.identity().orElseThrow().epoch()).isGreaterThan(before.epoch());
        }
        assertThat(step).as("points of failure").isGreaterThan(10);
    }

    /** Either the member of before, which must not vote again in a term that it voted in, or the founder. */
    private void requireWholeMember(Path copy, int step) throws IOException {
        DataDirectoryReport reading = DataDirectoryReport.of(DISK, copy);
        assertThat(reading.refusal()).as("step %s", step).isEmpty();
        boolean old = reading.identity().orElseThrow().epoch() == before.epoch();
        assertThat(reading.isLoneVoter()).isEqualTo(!old);
        long term = reading.termAndVote().orElseThrow().term();
        assertThat(term).isIn(termBefore(), StoppedNodeFixture.TERM + 1);
    }

    private long termBefore() throws IOException {
        return DataDirectoryReport.of(DISK, node.data)
                .termAndVote()
                .orElseThrow()
                .term();
    }

    private void fence(FenceEvidence... evidence) throws IOException {
        new IdentityFile(DISK, data.resolve("raft")).saveEvidence(List.of(evidence));
    }

    private static FenceEvidence evidence(FenceReason reason, long epoch) {
        return new FenceEvidence(reason, "node2", "http://node2", epoch, 0, true);
    }

    @Test
    void shouldRecoverASupersededMemberOnlyOnRequestAndAboveTheAbandonedEpoch() throws Exception {
        long future = Instant.now().getEpochSecond() + 1_000_000;
        fence(evidence(FenceReason.SUPERSEDED, future));
        String accept = "--accept-data-loss=" + before.clusterId();

        Ended refused = run("recover", accept, data);
        assertThat(refused.exitCode()).isEqualTo(6);
        assertThat(refused.err()).contains("continued without node1 in epoch " + future, "--abandon-epoch " + future);
        assertThat(run("recover", accept, "--abandon-epoch=" + (future - 1), data)
                        .exitCode())
                .isEqualTo(6);

        assertThat(run("recover", accept, "--abandon-epoch=" + (future + 5), data)
                        .exitCode())
                .isZero();
        StoredIdentity recovered = DataDirectoryReport.of(DISK, data).identity().orElseThrow();
        assertThat(recovered.epoch()).isEqualTo(future + 6);
        assertThat(recovered.allEvidence()).isEmpty();

        assertThat(run("recover", "--take-back", data).exitCode()).isZero();
        assertThat(DataDirectoryReport.of(DISK, data).identity().orElseThrow().allEvidence())
                .containsExactly(evidence(FenceReason.SUPERSEDED, future));
    }

    @Test
    void shouldNeverRecoverAStaleOrRemovedMemberEvenIfItIsAlsoSuperseded() throws Exception {
        for (FenceReason reason : List.of(FenceReason.OLD_COPY, FenceReason.OTHER_INSTANCE, FenceReason.REMOVED)) {
            fence(evidence(reason, 1), evidence(FenceReason.SUPERSEDED, 99));

            Ended ended = run("recover", "--accept-data-loss=" + before.clusterId(), "--abandon-epoch=99", data);

            assertThat(ended.exitCode()).as("%s", reason).isEqualTo(6);
        }
    }

    @Test
    void shouldRefuseAMemberThatWouldNotStart() throws Exception {
        StoppedNodeFixture.flip(StoppedNodeFixture.segments(data).get(0), 200);

        Ended ended = run("recover", "--accept-data-loss=" + before.clusterId(), data);

        assertThat(ended.exitCode()).isEqualTo(6);
        assertThat(ended.err()).contains("would not start", "at byte");
        assertThatThrownBy(() -> ForcedRecovery.of(DISK, data, 0, Instant.now()))
                .hasMessageContaining("recover another");
    }

    @Test
    void shouldAllowRollbackUntilMemberIsStarted() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);
        long raised =
                DataDirectoryReport.of(DISK, data).termAndVote().orElseThrow().term();

        assertThat(run("recover", "--take-back", "--dry-run", data).out()).contains("planned");
        assertThat(identity(data)).isNotEqualTo(before);
        Ended ended = run("recover", "--take-back", data);
        Ended again = run("recover", "--take-back", data);

        assertThat(ended.exitCode()).as(ended.err()).isZero();
        assertThat(again.out()).contains("nothing to do");
        DataDirectoryReport reading = DataDirectoryReport.of(DISK, data);
        assertThat(reading.identity()).contains(before);
        assertThat(reading.isLoneVoter()).isFalse();
        assertThat(reading.termAndVote().orElseThrow().term())
                .as("a term that it voted in must not come again")
                .isEqualTo(raised);
        assertThat(run("recover", "--accept-data-loss=" + before.clusterId(), data)
                        .exitCode())
                .isZero();
    }

    @Test
    void shouldRefuseRollbackAfterAgentHasStarted() throws Exception {
        run("recover", "--accept-data-loss=" + before.clusterId(), data);
        StoppedNodeFixture.node(data).start().close();
        StoredIdentity started = identity(data);

        Ended ended = run("recover", "--take-back", data);

        assertThat(ended.exitCode()).isEqualTo(6);
        assertThat(ended.err()).contains("has been started since");
        assertThat(identity(data)).isEqualTo(started);
    }

    private static StoredIdentity identity(Path directory) throws Exception {
        return identityIn(directory.resolve("raft"));
    }

    private static StoredIdentity identityIn(Path raft) throws Exception {
        return new IdentityFile(DISK, raft).read().orElseThrow();
    }
}
