package io.raftkv.ctl.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Runs the recommended setup for an hour, with a constant amount of data and without reusing key names. */
@Tag("weekly-soak")
final class SoakIT {
    private static final int MINUTES = 60;
    private static final Duration CHURN_PERIOD = Duration.ofMillis(50);
    private static final int LIVE_KEYS_PER_NODE = 3000;
    private static final int LIVE_SECRETS = 100;
    private static final int VALUE_BYTES = 1024;

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(6);
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @Test
    @Timeout(value = MINUTES + 15, unit = TimeUnit.MINUTES)
    void shouldNotLeakMemoryThreadsDescriptorsOrDiskSpace() throws Exception {
        CLUSTER.useProductionJvmOptionsAfterRestart();
        CLUSTER.ctl("config", "apply", "--set", "limits.memory=1GiB", "--yes");
        ContinuousBackup backup = new ContinuousBackup(host, CLUSTER, ContinuousBackup.CURRENT_CTL);
        List<ResourceRecorder> recorders = createRecorders(backup);
        try (Patroni primary = new Patroni(host, "primary");
                Patroni replica = new Patroni(host, "replica");
                AgentClient client = CLUSTER.connect()) {
            Patroni.startPair(primary, replica, host.endpoint(Patroni.GUIDE));
            Vault active = Vault.initialize(host, host.endpoint(Vault.GUIDE));
            Vault standby = active.startAnother(host.endpoint(Vault.GUIDE));

            runLoad(client, active, recorders);

            assertThat(primary.process().output()).doesNotContainIgnoringCase("demot");
            primary.sql("insert into orders values (1)");
            assertThat(standby.process().output()).doesNotContain("acquired lock");
        }
        backup.awaitCaughtUp();
        backup.assertNoGap();
        System.out.println(CLUSTER.ctl("backup", "status"));
        System.out.println(CLUSTER.ctl("backup", "drill", "--repo", "main", "--random-time"));
        assertThat(failures).isEmpty();
        assertSoftly(softly -> recorders.forEach(recorder -> recorder.assertLeveledOff(softly)));
    }

    private static List<ResourceRecorder> createRecorders(ContinuousBackup backup) throws IOException {
        List<ResourceRecorder> recorders = new ArrayList<>();
        for (JsonNode node : CLUSTER.json("playground", "list").findParents("pid")) {
            String id = node.required("id").asText();
            recorders.add(new ResourceRecorder(
                    id, node.required("pid").asLong(), CLUSTER.directory(id).resolve("data")));
        }
        assertThat(recorders).hasSameSizeAs(CLUSTER.nodes());
        recorders.add(new ResourceRecorder("follow", backup.process().process().pid(), backup.temporaryDirectory()));
        return recorders;
    }

    private void runLoad(AgentClient client, Vault vault, List<ResourceRecorder> recorders) throws Exception {
        try {
            List<AtomicLong> churnRounds = new ArrayList<>();
            for (String node : CLUSTER.nodes()) {
                AgentClient onNode = client.at(CLUSTER.url(node).toString());
                churnRounds.add(repeat(CHURN_PERIOD, round -> churnKeys(onNode, node, round)));
                repeat(Duration.ofSeconds(15), round -> onNode.metrics());
            }
            repeat(Duration.ofMillis(200), round -> churnSecrets(vault, round));
            // Each run opens new TLS connections, and creates and destroys a session.
            repeat(
                    Duration.ofSeconds(5),
                    round -> host.shell("raftkvctl lock job" + round + " -- true")
                            .succeed());
            for (int minute = 1; minute <= MINUTES; minute++) {
                long due = Duration.ofMinutes(minute).dividedBy(CHURN_PERIOD);
                Await.that(
                        "the writes of minute " + minute,
                        Duration.ofMinutes(3),
                        () -> churnRounds.stream().allMatch(done -> done.get() >= due));
                for (ResourceRecorder recorder : recorders) {
                    recorder.sample(minute);
                }
            }
        } finally {
            clients.shutdown();
            assertThat(clients.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    /** Runs a task at a fixed rate, collects its failures, and returns the counter of its rounds. */
    private AtomicLong repeat(Duration period, ThrowingConsumer<Long> task) {
        AtomicLong rounds = new AtomicLong();
        clients.scheduleAtFixedRate(
                () -> {
                    try {
                        task.accept(rounds.getAndIncrement());
                    } catch (Throwable failure) {
                        System.out.println("a client failed: " + failure);
                        failures.add(failure);
                    }
                },
                0,
                period.toMillis(),
                TimeUnit.MILLISECONDS);
        return rounds;
    }

    private static void churnKeys(AgentClient client, String node, long round) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(round).nextBytes(value);
        client.put(key("kept", node, round), value, WriteCondition.ALWAYS);
        client.put(key("expiring", node, round), value, WriteCondition.ALWAYS, Optional.of(Duration.ofSeconds(30)));
        assertThat(client.read(key("kept", node, round), false).value()).isEqualTo(value);
        if (round >= LIVE_KEYS_PER_NODE) {
            client.delete(key("kept", node, round - LIVE_KEYS_PER_NODE), WriteCondition.ALWAYS);
        }
    }

    private static byte[] key(String kind, String node, long round) {
        return (kind + "/" + node + "/" + round).getBytes(UTF_8);
    }

    private static void churnSecrets(Vault vault, long round) throws IOException {
        vault.write("secret" + round, "value");
        vault.delete("secret" + (round - LIVE_SECRETS));
        assertThat(vault.list()).contains("secret" + round);
    }
}
