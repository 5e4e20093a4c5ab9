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
 * Repeatedly kills the leader, either as soon as the previous leader is back or some writes later. Other tests keep the
 * CPUs busy meanwhile, which slows elections down. A long (torture) run spreads its kills over three concurrent
 * clusters.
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

    /** A cluster and its write load. */
    private record LoadedCluster(TestCluster cluster, Writer writer) {}

    @Test
    void shouldServeAtEverySurvivorSoonAfterTheLeaderWasKilled() {
        Campaign campaign = Campaign.of("kills of leaders", KILLS, TORTURE_KILLS);
        int kills = Integer.getInteger("raftkv.runs", Campaign.scaled(KILLS, TORTURE_KILLS));
        List<TestCluster> clusters = List.of(first, second, third).subList(0, Campaign.scaled(1, 3));
        ExecutorService threads = Executors.newFixedThreadPool(clusters.size());
        try {
            List<CompletableFuture<LoadedCluster>> latest = new ArrayList<>();
            clusters.forEach(cluster -> latest.add(CompletableFuture.supplyAsync(() -> start(cluster), threads)));
            List<CompletableFuture<LoadedCluster>> killed = new ArrayList<>();
            for (int kill = 1; kill <= kills; kill++) {
                int number = kill;
                long seed = campaign.firstSeed() + kill - 1;
                // Each cluster's kills are chained, so a failure skips that cluster's remaining kills.
                killed.add(latest.get(kill % clusters.size())
                        .thenApplyAsync(loaded -> failOver(loaded, number, seed), threads));
                latest.set(kill % clusters.size(), killed.get(kill - 1));
            }
            campaign.forEachSeed(
                    seed -> killed.get((int) (seed - campaign.firstSeed())).join());
            latest.forEach(loaded -> verify(loaded.join()));
            System.out.println("slowest survivor after a kill: " + slowestMillis + " ms");
        } finally {
            shutDown(threads);
        }
    }

    private static LoadedCluster start(TestCluster cluster) {
        cluster.voters(3);
        return new LoadedCluster(cluster, Writer.start(cluster, WRITERS));
    }

    private LoadedCluster failOver(LoadedCluster loaded, int kill, long seed) {
        Random random = new Random(seed);
        loaded.writer().awaitMore(random.nextBoolean() ? 0 : random.nextInt(WRITES_BETWEEN_MAX));
        TestNode leader = loaded.cluster().awaitLeader();
        long killedNanos = System.nanoTime();
        leader.kill9();
        List<TestNode> survivors = loaded.cluster().alive();
        List<String> notServing = new ArrayList<>();
        for (TestNode survivor : survivors) {
            Duration left = SERVES_WITHIN.minusNanos(System.nanoTime() - killedNanos);
            try {
                awaitService(survivor, left, "kill " + kill);
            } catch (AssertionError unserved) {
                notServing.add(survivor.id() + ": " + unserved.getCause());
            }
        }
        assertThat(notServing)
                .as(
                        "survivors in %s that do not serve %d s after kill %d, of %s, with seed %d",
                        loaded.cluster().home(), SERVES_WITHIN.toSeconds(), kill, leader.id(), seed)
                .isEmpty();
        slowestMillis.accumulateAndGet(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNanos), Math::max);
        leader.start();
        loaded.cluster().awaitReady(leader);
        awaitService(leader, BACK_WITHIN, "return after kill " + kill);
        loaded.cluster().awaitVoters(3);
        return loaded;
    }

    /**
     * Waits until a node serves a write and a linearizable read. While one of three nodes is down, each request needs
     * both survivors.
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

    private static void verify(LoadedCluster loaded) {
        loaded.writer().close();
        try {
            for (TestNode node : loaded.cluster().nodes()) {
                loaded.writer().verify(node);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void shutDown(ExecutorService threads) {
        threads.shutdownNow();
        try {
            assertThat(threads.awaitTermination(INTERRUPTED_WITHIN.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
