package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** A three-node playground with {@code backup follow} processes, whose backups can be restored and read. */
final class FollowedPlayground implements AutoCloseable {
    private static final int PAGE_KEYS = 1000;

    private final Path home;
    private final KillableCtl ctl;
    private final Map<String, String> urls;
    private final List<FollowProcess> followers = new ArrayList<>();

    /** @param settings environment variables for the agents, as {@code NAME=VALUE} */
    FollowedPlayground(Path home, String... settings) throws IOException {
        this.home = home;
        Path agent = Files.writeString(
                home.resolve("raftkv-agent"),
                "#!/bin/sh\nexec env " + String.join(" ", settings) + " '" + KillableCtl.AGENT
                        + "/bin/raftkv-agent' \"$@\"\n");
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwx------"));
        ctl = new KillableCtl(home, new Random(1), agent);
        ctl.succeed("playground", "start");
        ctl.succeed("context", "use", "playground");
        urls = ctl.agents();
    }

    CtlRun run(String... arguments) {
        return ctl.succeed(arguments);
    }

    JsonNode json(String... arguments) throws IOException {
        String[] all =
                Stream.concat(Stream.of(arguments), Stream.of("-o", "json")).toArray(String[]::new);
        return Json.mapper().readTree(run(all).out());
    }

    /** Returns the nodes' URLs by node ID. */
    Map<String, String> urls() {
        return urls;
    }

    /** Returns a new client, which the caller must close. */
    AgentClient connect() {
        return connect(List.copyOf(urls.values()));
    }

    private static AgentClient connect(List<String> endpoints) {
        return AgentClient.of(Context.of("test", endpoints), Optional.empty(), Duration.ofMinutes(1));
    }

    FollowProcess follow(String repository, Duration interval) throws IOException {
        FollowProcess follower = new FollowProcess(home, repository, interval);
        followers.add(follower);
        return follower;
    }

    String leader() throws InterruptedException {
        AtomicReference<String> leader = new AtomicReference<>();
        Await.that("the cluster is healthy", KillableCtl.STEP_MAX, () -> {
            CtlRun status = ctl.ctl("status", "-o", "json");
            leader.set(Json.mapper().readTree(status.out()).path("leader").asText());
            return status.code() == ExitCode.OK;
        });
        return leader.get();
    }

    /** Returns a log index that covers every acknowledged write. */
    long committedIndex() throws InterruptedException {
        AtomicLong index = new AtomicLong();
        try (AgentClient client = connect()) {
            Await.that("the cluster has a leader", KillableCtl.STEP_MAX, () -> {
                index.set(new BackupPositionClient(client).read().appliedIndex());
                return true;
            });
        }
        return index.get();
    }

    /** Kills all processes at once, deletes the data directories, and returns the time of the kill. */
    Instant destroy() throws Exception {
        JsonNode nodes = json("playground", "list");
        List<ProcessHandle> processes = new ArrayList<>();
        followers.forEach(follower -> processes.add(follower.handle()));
        for (JsonNode pid : nodes.findValues("pid")) {
            processes.add(ProcessHandle.of(pid.asLong()).orElseThrow());
        }
        assertThat(processes).hasSize(followers.size() + urls.size()).allMatch(ProcessHandle::isAlive);
        processes.forEach(ProcessHandle::destroyForcibly);
        Instant killed = Instant.now();
        for (String node : urls.keySet()) {
            ctl.ctl("playground", "kill", node); // waits for the process to exit
            Path data = home.resolve(".local/state/raftkvctl/playgrounds/playground/" + node + "/data");
            assertThat(data).isNotEmptyDirectory();
            new LocalDisk().deleteTree(data);
        }
        return killed;
    }

    /** Restores into a new data directory, and reads all keys from an agent that serves it. */
    RestoredState restore(String repository, String targetOption) throws Exception {
        Path directory = Files.createTempDirectory(home, "restored");
        String data = directory.resolve("data").toString();
        JsonNode result = json(
                "restore", "run", targetOption, "--repo", repository, "--new-cluster-id", "--data-dir", data, "--yes");
        String address = "127.0.0.1:" + FreePortFinder.choose(1).get(0);
        Process agent = new ProcessBuilder(
                        KillableCtl.AGENT + "/bin/raftkv-agent",
                        "--set=storage.data_dir=" + data,
                        "--set=storage.reserve=0",
                        "--set=raft.enabled=false",
                        "--set=server.http_addr=" + address)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("agent.log").toFile())
                .start();
        try (AgentClient client = connect(List.of("http://" + address))) {
            Await.that("the restored node is ready", KillableCtl.STEP_MAX, () -> !agent.isAlive() || client.isReady());
            assertThat(agent.isAlive())
                    .as(Files.readString(directory.resolve("agent.log")))
                    .isTrue();
            return new RestoredState(result.required("index").asLong(), contents(client));
        } finally {
            agent.destroyForcibly().waitFor();
        }
    }

    private static Map<String, String> contents(AgentClient client) {
        Map<String, String> contents = new TreeMap<>();
        KeyQuery query = KeyQuery.ofPrefix(Optional.empty(), true, PAGE_KEYS);
        while (true) {
            KeysResponse page = client.keys(query);
            page.keys()
                    .forEach(entry -> contents.put(
                            entry.required("key").asText(),
                            entry.required("value").asText()));
            if (!page.hasMore()) {
                return contents;
            }
            query = query.after(page.nextCursor(), PAGE_KEYS);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try {
            for (FollowProcess follower : followers) {
                follower.kill();
                follower.output()
                        .lines()
                        .filter(line -> !line.contains(" incremental, "))
                        .forEach(line -> System.out.println(follower.repository() + ": " + line));
            }
        } finally {
            ctl.ctl("playground", "stop");
        }
    }
}
