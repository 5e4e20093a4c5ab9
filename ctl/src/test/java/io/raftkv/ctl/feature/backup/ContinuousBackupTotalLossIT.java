package io.raftkv.ctl.feature.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.host.SshServer;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.S3Server;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a cluster and its continuous backups under load, and restores from each kind of repository. Only the torture
 * profile checks the write rate and the limit of two intervals, because both depend on the machine's speed.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("seeded")
@Tag("release-processes")
final class ContinuousBackupTotalLossIT {
    private static final int FULL_RATE = 1000;
    private static final int WRITES_PER_SECOND = Campaign.scaled(20, FULL_RATE);
    private static final int CLIENTS = Campaign.scaled(2, 32);
    private static final Duration INTERVAL = Duration.ofSeconds(Campaign.scaled(1, 10));

    @TempDir
    private Path home;

    private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong nextKey = new AtomicLong();

    private record Write(String key, long revision, Instant acknowledgedAt) {}

    @Test
    void shouldRestoreEveryStoredWriteAfterAllNodesAndTheBackupAreKilled() {
        Campaign.of("total losses with continuous backup", 1, 3).forEachSeed(seed -> {
            Path directory = Files.createDirectory(home.resolve("seed" + seed));
            acknowledged.clear();
            try (SshServer ssh = SshServer.start(
                            Files.createDirectory(directory.resolve("sshd")), List.of("Subsystem sftp internal-sftp"));
                    FollowedPlayground cluster = new FollowedPlayground(directory)) {
                List<FollowProcess> followers = startFollowers(cluster, ssh, directory);
                loseAndRestore(cluster, followers, new Random(seed));
            }
        });
    }

    private static List<FollowProcess> startFollowers(FollowedPlayground cluster, SshServer ssh, Path directory)
            throws Exception {
        String sftp = "sftp://node1" + directory + "/remote?ssh_config="
                + ssh.clientConfiguration("user", ssh.writeKnownHosts("host"), ssh.port());
        String s3 = S3Server.shared().address(S3Server.shared().newBucket(), directory);
        cluster.run("repo", "init", directory + "/local", "--name", "local");
        cluster.run("repo", "init", sftp, "--name", "sftp");
        cluster.run("repo", "init", s3, "--name", "s3", "--encrypt", "--key-file", directory + "/key");
        List<FollowProcess> followers = List.of(
                cluster.follow("local", INTERVAL), cluster.follow("sftp", INTERVAL), cluster.follow("s3", INTERVAL));
        for (FollowProcess follower : followers) {
            follower.awaitStored(1);
        }
        return followers;
    }

    private void loseAndRestore(FollowedPlayground cluster, List<FollowProcess> followers, Random random)
            throws Exception {
        int writesPerInterval = WRITES_PER_SECOND * (int) INTERVAL.toSeconds();
        ScheduledExecutorService clients = Executors.newScheduledThreadPool(CLIENTS);
        List<Write> stored;
        Instant killed;
        try (AgentClient client = cluster.connect()) {
            long periodMicros = 1_000_000L * CLIENTS / WRITES_PER_SECOND;
            for (int number = 0; number < CLIENTS; number++) {
                clients.scheduleAtFixedRate(
                        () -> write(client), random.nextLong(periodMicros), periodMicros, TimeUnit.MICROSECONDS);
            }
            awaitWrites(writesPerInterval);
            stored = List.copyOf(acknowledged);
            long index = cluster.committedIndex();
            for (FollowProcess follower : followers) {
                follower.awaitStored(index);
            }
            awaitWrites(2 * writesPerInterval + random.nextInt(writesPerInterval));
            killed = cluster.destroy();
        } finally {
            clients.shutdownNow();
        }
        assertThat(clients.awaitTermination(2, TimeUnit.MINUTES)).isTrue();

        for (FollowProcess follower : followers) {
            RestoredState restored = cluster.restore(follower.repository(), "--latest");
            Predicate<Write> isRestored =
                    write -> valueOf(write.key()).equals(restored.contents().get(write.key()));
            List<Write> lost = acknowledged.stream().filter(isRestored.negate()).toList();

            assertThat(restored.index()).as(follower.repository()).isGreaterThanOrEqualTo(follower.storedIndex());
            assertThat(stored).as(follower.repository()).allMatch(isRestored);
            long newest = acknowledged.stream()
                    .filter(isRestored)
                    .mapToLong(Write::revision)
                    .max()
                    .orElseThrow();
            assertThat(lost)
                    .as("only the last writes are missing from " + follower.repository())
                    .allMatch(write -> write.revision() > newest);
            if (WRITES_PER_SECOND == FULL_RATE) {
                assertLossWithinTwoIntervals(follower.repository(), lost, killed);
            }
        }
    }

    private void assertLossWithinTwoIntervals(String repository, List<Write> lost, Instant killed) {
        Duration limit = INTERVAL.multipliedBy(2);
        long rate = acknowledged.stream()
                        .filter(write -> write.acknowledgedAt().isAfter(killed.minus(limit)))
                        .count()
                / limit.toSeconds();
        Duration loss = Duration.between(
                lost.stream()
                        .map(Write::acknowledgedAt)
                        .min(Comparator.naturalOrder())
                        .orElse(killed),
                killed);
        System.out.println(repository + ": lost the last " + loss.toMillis() + " ms at " + rate + " writes per second");

        assertThat(rate).as("writes per second").isGreaterThanOrEqualTo(FULL_RATE * 95 / 100);
        assertThat(loss).as(repository).isLessThanOrEqualTo(limit);
    }

    private void awaitWrites(int more) throws InterruptedException {
        int wanted = acknowledged.size() + more;
        Await.that(wanted + " writes", KillableCtl.STEP_MAX, () -> acknowledged.size() >= wanted);
    }

    private void write(AgentClient client) {
        String key = "key" + nextKey.incrementAndGet();
        try {
            long revision = client.put(key.getBytes(UTF_8), valueOf(key).getBytes(UTF_8), WriteCondition.ALWAYS);
            acknowledged.add(new Write(key, revision, Instant.now()));
        } catch (CtlException unacknowledged) {
            // The restore may or may not contain this write.
        }
    }

    private static String valueOf(String key) {
        return key.repeat(32);
    }
}
