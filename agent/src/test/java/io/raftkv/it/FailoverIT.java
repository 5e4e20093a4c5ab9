package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.it.cluster.Writer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Leaders are killed again and again, each as soon as the one before is back or some writes later. Other tests keep the
 * CPUs busy meanwhile, which slows elections down. Under torture, three clusters also share the kills at the same time.
 */
@Tag("seeded")
@Tag("release-processes")
final class FailoverIT {
    private static final int KILLS = 3;
    private static final int TORTURE_KILLS = 200;
    private static final int WRITERS = 2;
    private static final int WRITES_BETWEEN_MAX = 300;
    private static final Duration SERVES_WITHIN = Duration.ofSeconds(15);
    private static final Duration BACK_WITHIN = Duration.ofSeconds(90);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final Duration INTERRUPTED_WITHIN = Duration.ofSeconds(60);

    @RegisterExtension
    final TestCluster first = new TestCluster();

    @RegisterExtension
    final TestCluster second = new TestCluster();

    @RegisterExtension
    final TestCluster third = new TestCluster();

    private final AtomicLong slowestMillis = new AtomicLong();

    /** A cluster and those who write to it. */
    private record Served(TestCluster cluster, Writer writer) {}

    @Test
    void shouldServeAtEverySurvivorSoonAfterTheLeaderWasKilled() {
        Campaign campaign = Campaign.of("kills of leaders", KILLS, TORTURE_KILLS);
        int kills = Integer.getInteger("raftkv.runs", Campaign.scaled(KILLS, TORTURE_KILLS));
        List<TestCluster> clusters = List.of(first, second, third).subList(0, Campaign.scaled(1, 3));
        ExecutorService threads = Executors.newFixedThreadPool(clusters.size());
        try {
            List<CompletableFuture<Served>> latest = new ArrayList<>();
            clusters.forEach(cluster -> latest.add(CompletableFuture.supplyAsync(() -> start(cluster), threads)));
            List<CompletableFuture<Served>> killed = new ArrayList<>();
            for (int kill = 1; kill <= kills; kill++) {
                int number = kill;
                long seed = campaign.firstSeed() + kill - 1;
                // Nothing is done to a cluster any more in which a kill has failed.
                killed.add(latest.get(kill % clusters.size())
                        .thenApplyAsync(served -> failOver(served, number, seed), threads));
                latest.set(kill % clusters.size(), killed.get(kill - 1));
            }
            campaign.forEachSeed(
                    seed -> killed.get((int) (seed - campaign.firstSeed())).join());
            latest.forEach(served -> verify(served.join()));
            System.out.println("slowest survivor after a kill: " + slowestMillis + " ms");
        } finally {
            end(threads);
        }
    }

    private static Served start(TestCluster cluster) {
        cluster.voters(3);
        return new Served(cluster, Writer.start(cluster, WRITERS));
    }

    private Served failOver(Served served, int kill, long seed) {
        Random random = new Random(seed);
        served.writer().awaitMore(random.nextBoolean() ? 0 : random.nextInt(WRITES_BETWEEN_MAX));
        TestNode leader = served.cluster().awaitLeader();
        long killedNanos = System.nanoTime();
        leader.kill9();
        List<TestNode> survivors = served.cluster().alive();
        List<String> silent = new ArrayList<>();
        for (TestNode survivor : survivors) {
            Duration left = SERVES_WITHIN.minusNanos(System.nanoTime() - killedNanos);
            try {
                awaitService(survivor, left, "kill " + kill);
            } catch (AssertionError unserved) {
                silent.add(survivor.id() + ": " + unserved.getCause());
            }
        }
        assertThat(silent)
                .as(
                        "survivors in %s that do not serve %d s after kill %d, of %s, with seed %d",
                        served.cluster().home(), SERVES_WITHIN.toSeconds(), kill, leader.id(), seed)
                .isEmpty();
        slowestMillis.accumulateAndGet(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNanos), Math::max);
        leader.start();
        served.cluster().awaitReady(leader);
        awaitService(leader, BACK_WITHIN, "return after kill " + kill);
        served.cluster().awaitVoters(3);
        return served;
    }

    /**
     * Waits until a node answers a write and a linearizable read of it. While one of three is down, each of these needs
     * both others.
     */
    private static void awaitService(TestNode node, Duration limit, String value) {
        String url = node.url("/keys/served-by-" + node.id());
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        Await.that(node.id() + " serves, see " + node.log(), limit, () -> {
            TestResponse written = Http.send(TIMEOUT, "PUT", url, bytes);
            TestResponse read = Http.send(TIMEOUT, "GET", url, null);
            if (written.status() != 201 || read.status() != 200) {
                throw new IOException("PUT: " + written + ", GET: " + read);
            }
            return read.text().equals(value);
        });
    }

    private static void verify(Served served) {
        served.writer().close();
        try {
            for (TestNode node : served.cluster().nodes()) {
                served.writer().verify(node);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void end(ExecutorService threads) {
        threads.shutdownNow();
        try {
            assertThat(threads.awaitTermination(INTERRUPTED_WITHIN.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
