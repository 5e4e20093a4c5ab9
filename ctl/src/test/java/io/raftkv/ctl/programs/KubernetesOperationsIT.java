package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A real Kubernetes control plane runs through RaftKV's failures, maintenance and recovery procedures. */
@Tag("weekly-programs")
final class KubernetesOperationsIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster(List.of("--etcd"));

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final KubernetesGuide guide = new KubernetesGuide(CLUSTER, host);

    /** The tests' C1 compiler makes TLS so slow that a 1 MiB value can delay heartbeats on a busy machine. */
    @BeforeAll
    static void raiseElectionTimeout() {
        CLUSTER.ctl("config", "apply", "--set", "raft.election_timeout=3s", "--yes");
    }

    @BeforeEach
    void setUpEmptyStore() throws Exception {
        guide.setUp();
        Await.that(
                "the new client CA is active",
                Duration.ofSeconds(30),
                () -> guide.etcdctl("del --prefix /registry/").awaitExit() == 0);
    }

    @Test
    void shouldKeepInformersCurrentThroughLeaderKillsRestartsAndAnUpgrade() throws Exception {
        KubeApiServer cached = new KubeApiServer(host, guide.flags());
        KubeApiServer uncached = new KubeApiServer(host, guide.flags(), "--watch-cache=false");
        List<RunningProgram> controllers = List.of(cached.startControllerManager(), uncached.startScheduler());
        cached.call(
                "POST",
                "/api/v1/nodes",
                "{\"metadata\":{\"name\":\"worker\"},\"status\":{\"capacity\":{\"pods\":\"10\"}}}");
        cached.kubectl("taint node worker node.kubernetes.io/not-ready-");
        deploy(cached, "before");
        Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
        Random random = new Random(1);
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        try (KubeInformer first = new KubeInformer(cached, CONFIG_MAPS);
                KubeInformer second = new KubeInformer(uncached, CONFIG_MAPS)) {
            Future<?> writing = writer.scheduleWithFixedDelay(
                    () -> changeConfigMap(random.nextBoolean() ? cached : uncached, random)
                            .ifPresent(acknowledged::add),
                    0,
                    100,
                    TimeUnit.MILLISECONDS);
            for (int kill = 0; kill < 2; kill++) {
                String leader = CLUSTER.leader();
                CLUSTER.ctl("playground", "kill", leader);
                awaitWrites(acknowledged);
                CLUSTER.ctl("playground", "start", leader);
                CLUSTER.ctl("wait", "--for=caught-up");
            }
            CLUSTER.ctl("node", "restart", "--all", "--yes");
            CLUSTER.upgrade();
            awaitWrites(acknowledged);
            writing.cancel(false);
            // The executor has one thread, so this empty task waits for the last write to finish.
            writer.submit(() -> {}).get();

            for (KubeInformer informer : List.of(first, second)) {
                informer.awaitEqualToStore(CLUSTER, "/registry/configmaps/default/");
                assertThat(informer.eventVersions()).containsAll(acknowledged);
            }
        } finally {
            writer.shutdownNow();
        }
        deploy(uncached, "after");
        cached.kubectl("wait -n after pods --all --for=condition=PodScheduled");
        for (RunningProgram controller : controllers) {
            controller.assertRunning();
        }
    }

    @Test
    void shouldUndeleteANamespaceAndKeepOtherNamespacesChanges() throws Exception {
        KubeApiServer server = new KubeApiServer(host, guide.flags());
        RunningProgram controllers = server.startControllerManager();
        deploy(server, "shop");
        server.kubectl("expose -n shop deployment web --port 80");
        server.call(
                "POST", "/api/v1/namespaces/shop/configmaps", KubeApiServer.configMap("large", "x".repeat(1 << 20)));
        server.call("POST", CONFIG_MAPS, KubeApiServer.configMap("shop", "earlier"));
        List<String> before = uids(server, "shop");

        // Without the revision history, the undo reads the WALs.
        for (boolean compacted : List.of(false, true)) {
            Instant since = Instant.now();
            server.kubectl("delete namespace shop");
            JsonNode later = server.call("PUT", CONFIG_MAPS + "/shop", KubeApiServer.configMap("shop", "at " + since));
            controllers.kill();
            if (compacted) {
                guide.etcdctl("compact " + KubeInformer.version(later)).succeed();
                assertThat(CLUSTER.attempt("kv", "history", "/registry/namespaces/shop")
                                .err())
                        .contains("Undelete a namespace")
                        .doesNotContain("kv undo");
            }

            host.shell(KubernetesGuide.script("Undelete a namespace").replaceFirst("since=.*", "since=" + since))
                    .succeed();

            controllers = restartControllerManager(server);
            awaitGarbageCollection(server, "probe-" + compacted);
            assertThat(uids(server, "shop")).isEqualTo(before);
            assertThat(server.get("/api/v1/namespaces/shop").at("/status/phase").asText())
                    .isEqualTo("Active");
            assertThat(server.get(CONFIG_MAPS + "/shop")).isEqualTo(later);
        }
    }

    @Test
    void shouldRestoreTheControlPlaneAfterLosingAllData() throws Exception {
        KubeApiServer server = new KubeApiServer(host, guide.flags());
        RunningProgram controllers = server.startControllerManager();
        deploy(server, "shop");
        List<String> before = uids(server, "shop");
        String repository = "export RAFTKVCTL_REPO=$PWD/repo\n";
        host.shell(repository + "raftkvctl repo init $RAFTKVCTL_REPO; raftkvctl backup create")
                .succeed();
        JsonNode lost = server.call("POST", CONFIG_MAPS, KubeApiServer.configMap("lost", "1"));
        CLUSTER.loseAllNodes();
        controllers.kill();
        server.process().kill();

        host.shell(repository + KubernetesGuide.script("Restore the cluster")).succeed();

        KubeApiServer restored = new KubeApiServer(host, guide.flags());
        restartControllerManager(restored);
        deploy(restored, "after");
        assertThat(uids(restored, "shop")).isEqualTo(before);
        assertThat(KubeInformer.version(restored.call("POST", CONFIG_MAPS, KubeApiServer.configMap("lost", "2"))))
                .isGreaterThan(KubeInformer.version(lost));
    }

    /** Deletes the previous process's leader lease, which saves waiting for its expiry. */
    private static RunningProgram restartControllerManager(KubeApiServer server) throws Exception {
        server.kubectl("delete -n kube-system lease kube-controller-manager");
        return server.startControllerManager();
    }

    /** Creates a namespace with a deployment, and waits for its pods. No kubelet runs them. */
    private static void deploy(KubeApiServer server, String namespace) throws Exception {
        server.kubectl("create namespace " + namespace);
        server.kubectl("create -n " + namespace + " deployment web --image=web --replicas=2");
        awaitPods(server, namespace, 2);
    }

    /**
     * Proves that the garbage collector is running, by deleting a new deployment and waiting until its pods are gone.
     */
    private static void awaitGarbageCollection(KubeApiServer server, String namespace) throws Exception {
        deploy(server, namespace);
        server.kubectl("delete -n " + namespace + " deployment web");
        awaitPods(server, namespace, 0);
    }

    private static void awaitPods(KubeApiServer server, String namespace, int count) throws Exception {
        server.process()
                .await(
                        namespace + " has " + count + " pods",
                        () -> server.get("/api/v1/namespaces/" + namespace + "/pods")
                                        .path("items")
                                        .size()
                                == count);
    }

    private static List<String> uids(KubeApiServer server, String namespace) throws Exception {
        String objects = server.kubectl("get -n " + namespace + " all,configmaps,serviceaccounts -o json");
        List<String> uids = new ArrayList<>(Json.mapper().readTree(objects).findValuesAsText("uid"));
        assertThat(uids).isNotEmpty();
        uids.add(server.get("/api/v1/namespaces/" + namespace)
                .at("/metadata/uid")
                .asText());
        return uids;
    }

    /** Attempts a random change, and returns the resource version of an acknowledged create or update. */
    private static OptionalLong changeConfigMap(KubeApiServer server, Random random) {
        String name = "map-" + random.nextInt(20);
        String json = KubeApiServer.configMap(name, Long.toString(random.nextLong()));
        try {
            if (random.nextInt(5) == 0) {
                server.call("DELETE", CONFIG_MAPS + "/" + name, "");
                return OptionalLong.empty();
            }
            return OptionalLong.of(KubeInformer.version(
                    random.nextBoolean()
                            ? server.call("POST", CONFIG_MAPS, json)
                            : server.call("PUT", CONFIG_MAPS + "/" + name, json)));
        } catch (IOException rejected) {
            return OptionalLong.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return OptionalLong.empty();
        }
    }

    private static void awaitWrites(Set<Long> acknowledged) throws InterruptedException {
        int target = acknowledged.size() + 10;
        Await.that("writes succeed", Duration.ofSeconds(60), () -> acknowledged.size() >= target);
    }
}
