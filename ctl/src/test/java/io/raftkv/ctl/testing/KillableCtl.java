package io.raftkv.ctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Runs the real raftkvctl against a playground, either in-process or as a process that tests can kill after chosen
 * journal records.
 */
public final class KillableCtl {
    public static final Duration STEP_MAX = Duration.ofMinutes(4);
    public static final int KILLED = 128 + 9;

    /** The agent's distribution directory from the build. */
    public static final Path AGENT = Path.of("../agent/target/dist").toAbsolutePath();

    private static final String LAUNCHER =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    private static final String TIMEOUT = "3m";
    private static final int KILL_DELAY_MILLIS = 1_500;

    private final Path home;
    private final Random random;
    private final String agent;
    private int killDelayMillisMax = KILL_DELAY_MILLIS;
    private long doneAtLastKill;

    public KillableCtl(Path home, Random random) {
        this(home, random, AGENT.resolve("bin/raftkv-agent"));
    }

    /**
     * @param agent the agent binary that playgrounds start
     */
    public KillableCtl(Path home, Random random, Path agent) {
        this.home = home;
        this.random = random;
        this.agent = agent.toString();
    }

    /**
     * Kills the process once the operation's journal has {@code count} records. If a step is in progress, the kill may
     * be delayed by a random time.
     *
     * @return false if the process exited before it wrote that many records, or if the operation completed
     */
    public boolean killAfterRecords(Process process, String id, int count) throws Exception {
        if (!awaitRecords(process, id, count)) {
            return false;
        }
        List<String> types = recordTypes(id);
        long done = types.stream().filter("done"::equals).count();
        // Extend the delay while no step completes, so that a repeatedly killed step eventually finishes even on a busy
        // machine.
        killDelayMillisMax = done == doneAtLastKill ? killDelayMillisMax + KILL_DELAY_MILLIS / 5 : KILL_DELAY_MILLIS;
        doneAtLastKill = done;
        if (types.get(types.size() - 1).equals("intended") && random.nextBoolean()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(killDelayMillisMax)));
        }
        process.destroyForcibly().waitFor();
        return !stateOf(id).equals("done");
    }

    public boolean awaitRecords(Process process, String id, int count) throws Exception {
        long[] lastSize = {-1};
        Await.closely(() -> "record " + count + "; " + output(), STEP_MAX, () -> {
            long size = Files.size(journal(id));
            if (size == lastSize[0]) {
                return !process.isAlive();
            }
            lastSize[0] = size;
            return recordsOf(id) >= count;
        });
        return recordsOf(id) >= count;
    }

    /** Waits for an unfinished operation and returns its ID. Fails immediately if the process exits without one. */
    public String awaitOperation(Process process) throws Exception {
        Set<String> ended = new HashSet<>();
        String[] unfinished = {null};
        Await.closely(() -> "an operation starts; " + output(), STEP_MAX, () -> {
            boolean exited = !process.isAlive();
            for (String id : operations()) {
                List<String> types = ended.contains(id) ? List.of() : recordTypes(id);
                if (types.contains("ended")) {
                    ended.add(id);
                } else if (!types.isEmpty()) {
                    unfinished[0] = id;
                }
            }
            return unfinished[0] != null || exited;
        });
        assertThat(unfinished[0])
                .as("an unfinished operation exists; " + output())
                .isNotNull();
        return unfinished[0];
    }

    public List<String> operations() throws IOException {
        Path ops = home.resolve(".local/state/raftkvctl/ops");
        if (!Files.exists(ops)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(ops)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".journal"))
                    .map(name -> name.replace(".journal", ""))
                    .toList();
        }
    }

    public Path journal(String id) {
        return home.resolve(".local/state/raftkvctl/ops/" + id + ".journal");
    }

    public int recordsOf(String id) throws IOException {
        return recordTypes(id).size();
    }

    public List<String> recordTypes(String id) throws IOException {
        List<String> types = new ArrayList<>();
        String content = Files.readString(journal(id));
        for (String line :
                content.substring(0, content.lastIndexOf('\n') + 1).lines().toList()) {
            JsonNode record = Json.mapper().readTree(line.substring(9));
            types.add(record.get("type").asText());
        }
        return types;
    }

    public String stateOf(String id) throws IOException {
        JsonNode shown =
                Json.mapper().readTree(succeed("op", "show", id, "-o", "json").out());
        return shown.get("operation").get("state").asText();
    }

    public Process start(String... arguments) throws IOException {
        return start(Map.of(), arguments);
    }

    /** Starts a command with additional environment variables. */
    public Process start(Map<String, String> environment, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT", LAUNCHER));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(home.resolve("out").toFile()))
                .redirectError(
                        ProcessBuilder.Redirect.appendTo(home.resolve("err").toFile()));
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        builder.environment().put("RAFTKV_AGENT", agent);
        builder.environment().put("RAFTKVCTL_TIMEOUT", TIMEOUT);
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().putAll(environment);
        return builder.start();
    }

    /** Returns the URLs of the playground's agents, keyed by node ID. */
    public Map<String, String> agents() throws IOException {
        Map<String, String> urls = new TreeMap<>();
        CtlRun status = ctl("status", "--context", "playground", "-o", "json"); // exits nonzero if unhealthy
        Json.mapper()
                .readTree(status.out())
                .path("nodes")
                .forEach(node ->
                        urls.put(node.path("id").asText(), node.path("http").asText()));
        return urls;
    }

    /** Kills one of the agents with SIGKILL, with a probability of 50%. */
    public void killAnAgentPerhaps(List<String> ids) {
        if (random.nextBoolean()) {
            ctl("playground", "kill", ids.get(random.nextInt(ids.size()))); // may already be down
        }
    }

    public static void signal(String name, Process process) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
                .start()
                .waitFor();
    }

    /** Returns the standard error output of all processes that were started. */
    public String output() throws IOException {
        return Files.readString(home.resolve("err"), StandardCharsets.UTF_8);
    }

    public CtlRun succeed(String... arguments) {
        CtlRun run = ctl(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    public CtlRun ctl(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", agent)
                .environment("RAFTKVCTL_TIMEOUT", TIMEOUT)
                .run(arguments);
    }
}
