package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.raftkv.campaign.Campaign;
import io.raftkv.disk.SimulatedDisk;
import io.raftkv.disk.SimulatedDisk.Survival;
import io.raftkv.raft.TermAndVoteFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Votes across many restarts that follow a power cut or a kill. A node must never return to a term below one that it
 * has reported, and must never vote twice in one term.
 */
@Tag("seeded")
class TermAndVotePowerCutTest {
    private static final int RUNS = 200;
    private static final int TORTURE_RUNS = 2_000;
    private static final int RESTARTS = 12;
    private static final Path RAFT = Path.of("/data/raft");

    @Test
    void shouldNeverForgetAVote() {
        Campaign.of("power cuts of term and vote", RUNS, TORTURE_RUNS)
                .forEachSeed(seed -> new Trial(new Random(seed)).run());
    }

    /** Represents the process exit that the storage triggers when a write fails. */
    private static final class ProcessExited extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ProcessExited(Throwable cause) {
            super(cause);
        }
    }

    private static final class Trial {
        private final Random random;
        private final SimulatedDisk disk;
        private final Map<Long, PeerId> votes = new HashMap<>();
        private long reportedTerm;

        Trial(Random random) {
            this.random = random;
            this.disk = new SimulatedDisk(random.nextLong());
        }

        void run() throws IOException {
            disk.createDirectories(RAFT);
            for (int restart = 0; restart < RESTARTS; restart++) {
                disk.cutPowerAt(disk.operations() + 1 + random.nextInt(40));
                try {
                    voteUntilPowerCut();
                } catch (SimulatedDisk.PowerCut duringLoad) {
                    // Loading the term also performs an fsync, so the power cut can interrupt it.
                } catch (ProcessExited e) {
                    assertThat(e).hasRootCauseInstanceOf(SimulatedDisk.PowerCut.class);
                }
                if (random.nextInt(3) == 0) {
                    disk.kill();
                } else {
                    disk.crash(Survival.values()[random.nextInt(3)]);
                }
            }
        }

        private void voteUntilPowerCut() throws IOException {
            JraftTermStorage storage = new JraftTermStorage(
                    new TermAndVoteFile(disk, RAFT), new DiskOperationTracker(Duration.ZERO), cause -> {
                        throw new ProcessExited(cause);
                    });
            storage.load();
            requirePersisted(storage);
            while (true) {
                PeerId candidate = new PeerId("node" + (1 + random.nextInt(3)), 7000);
                if (storage.getVotedFor().isEmpty() && random.nextBoolean()) {
                    storage.setVotedFor(candidate);
                } else if (random.nextBoolean()) {
                    storage.setTermAndVotedFor(storage.getTerm() + 1, candidate);
                } else {
                    storage.setTermAndVotedFor(storage.getTerm() + 1 + random.nextInt(3), PeerId.emptyPeer());
                }
                recordResponse(storage);
            }
        }

        /** Records the term and vote that the engine would send to a candidate once the storage call has returned. */
        private void recordResponse(JraftTermStorage storage) {
            reportedTerm = storage.getTerm();
            if (!storage.getVotedFor().isEmpty()) {
                PeerId before = votes.put(reportedTerm, storage.getVotedFor());
                assertThat(before == null || before.equals(storage.getVotedFor()))
                        .as("second vote in term %s", reportedTerm)
                        .isTrue();
            }
        }

        private void requirePersisted(JraftTermStorage storage) {
            assertThat(storage.getTerm()).isGreaterThanOrEqualTo(reportedTerm);
            if (votes.containsKey(storage.getTerm())) {
                assertThat(storage.getVotedFor()).isEqualTo(votes.get(storage.getTerm()));
            }
            // A vote that was stored but never sent counts as well, because the restarted node would send it.
            recordResponse(storage);
        }
    }
}
