package io.raftkv.it.proxy;

import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Ordinary HTTP clients use the configurations from {@code load-balancers.md} during a rolling restart. */
@Tag("release-processes")
final class LoadBalancersIT {
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final Duration LENGTH_MIN =
            Duration.ofSeconds(Integer.getInteger("raftkv.proxySeconds", Campaign.scaled(0, 300)));
    private static final String SCRIPTS = "src/test/resources/http-clients/";
    private static final Map<String, List<String>> CLIENTS = Map.of(
            "curl", List.of("sh", SCRIPTS + "curl.sh"),
            "python", List.of("/usr/bin/python3", SCRIPTS + "python.py"),
            "node", List.of("node", "--no-warnings", SCRIPTS + "fetch.mjs"));

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final List<Process> processes = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();
    private final List<Future<Void>> tasks = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicReference<String> lockHolder = new AtomicReference<>();

    @AfterEach
    void stop() {
        workloads.forEach(Workload::stop);
        workloads.forEach(System.out::println);
        threads.shutdownNow();
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void shouldServePutsWatchesAndLocksDuringARollingRestart() throws Exception {
        cluster.voters(3);
        startWorkloads("nginx", startNginx());
        startWorkloads("haproxy", startHaproxy());
        awaitProgress();

        long begun = System.nanoTime();
        do {
            for (TestNode node : cluster.nodes()) {
                node.terminate();
                awaitProgress();
                cluster.awaitReady(node.start());
            }
            awaitProgress();
        } while (System.nanoTime() - begun < LENGTH_MIN.toNanos());
    }

    private void awaitProgress() throws Exception {
        List<Integer> before = workloads.stream().map(Workload::rounds).toList();
        for (Workload workload : workloads) {
            int rounds = before.get(workloads.indexOf(workload));
            Await.that(
                    "another round of " + workload,
                    SOON,
                    () -> workload.rounds() > rounds || tasks.stream().anyMatch(Future::isDone));
        }
        for (Future<Void> task : tasks) {
            if (task.isDone()) {
                task.get(); // A task ends early only by failing.
            }
        }
    }

    private void startWorkloads(String proxy, String address) throws IOException {
        String url = "http://" + address;
        Await.that(
                proxy + " serves",
                SOON,
                () -> Http.send("GET", url + "/ready", null).status() == 200);
        run(new Workload(proxy + "-java", url, new JavaClient(), new JavaClient()));
        for (Map.Entry<String, List<String>> client : CLIENTS.entrySet()) {
            Client requests = new ScriptClient(start(client.getValue()));
            Client watches = new ScriptClient(start(client.getValue()));
            run(new Workload(proxy + "-" + client.getKey(), url, requests, watches));
        }
    }

    private void run(Workload workload) {
        workloads.add(workload);
        tasks.add(threads.submit(workload::watch));
        tasks.add(threads.submit(() -> workload.write(lockHolder)));
    }

    private String startNginx() throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        Path home = cluster.home().toAbsolutePath();
        Path file = Files.writeString(home.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log nginx.log;
                events {}
                http { access_log off; %s }
                """.formatted(documented("nginx", address)));
        start(List.of("/usr/sbin/nginx", "-p", home.toString(), "-c", file.toString()));
        return address;
    }

    private String startHaproxy() throws IOException {
        String address = "127.0.0.1:" + FreePorts.next();
        Path file = Files.writeString(cluster.home().resolve("haproxy.cfg"), documented("haproxy", address));
        start(List.of("/usr/sbin/haproxy", "-q", "-n", "200", "-f", file.toString()));
        return address;
    }

    /** Returns a configuration from the page, with this test's addresses. */
    private String documented(String proxy, String address) throws IOException {
        String text = Files.readString(Path.of("docs/load-balancers.md"))
                .replaceFirst("(?s).*?```" + proxy + "\n(.*?)```.*", "$1")
                .replaceFirst(":?8000", address)
                .replace("parse-resolv-conf", "nameserver unused 127.0.0.1:" + FreePorts.next())
                .replace(".example.com", "");
        for (TestNode node : cluster.nodes()) {
            text = text.replace(node.id() + ":8080", node.url("").replace("http://", ""));
        }
        return text;
    }

    private Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
        builder.environment().put("no_proxy", "127.0.0.1");
        Process process = builder.start();
        processes.add(process);
        return process;
    }
}
