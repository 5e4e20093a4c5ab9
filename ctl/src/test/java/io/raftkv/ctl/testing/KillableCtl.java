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

/** The real raftkvctl as a process that is killed at chosen records of its journal, and the playground it works on. */
public final class KillableCtl {
    public static final Duration STEP_MAX = Duration.ofMinutes(4);
    public static final int KILLED = 128 + 9;

    /** A distribution directory, as the build leaves it. */
    public static final Path AGENT = Path.of("../agent/target/dist").toAbsolutePath();

    private static final String PROGRAM =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    private static final String TIMEOUT = "3m";
    private static final int INSIDE_MILLIS = 1_500;

    private final Path home;
    private final Random random;
    private final String agent;
    private int insideMillisMax = INSIDE_MILLIS;
    private long doneAtLastKill;

    public KillableCtl(Path home, Random random) {
        this(home, random, AGENT.resolve("bin/raftkv-agent"));
    }

    /** @param agent what a playground starts */
    public KillableCtl(Path home, Random random, Path agent) {
        this.home = home;
        this.random = random;
        this.agent = agent.toString();
    }

    /** @return false when the process came to its end before there were that many */
    public boolean killAfterRecords(Process process, String id, int count) throws Exception {
        if (!awaitRecords(process, id, count)) {
            return false;
        }
        List<String> types = recordTypes(id);
        long done = types.stream().filter("done"::equals).count();
        // A step that is killed again and again must get its time at last, also on a busy machine.
        insideMillisMax = done == doneAtLastKill ? insideMillisMax + INSIDE_MILLIS / 5 : INSIDE_MILLIS;
        doneAtLastKill = done;
        if (types.get(types.size() - 1).equals("intended") && random.nextBoolean()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(insideMillisMax)));
        }
        process.destroyForcibly().waitFor();
        return !stateOf(id).equals("done");
    }

    public boolean awaitRecords(Process process, String id, int count) throws Exception {
        long[] looked = {-1};
        Await.closely(() -> "record " + count + "; " + output(), STEP_MAX, () -> {
            long size = Files.size(journal(id));
            if (size == looked[0]) {
                return !process.isAlive();
            }
            looked[0] = size;
            return recordsOf(id) >= count;
        });
        return recordsOf(id) >= count;
    }

    /** The id of an operation that has begun and not ended; fails at once when the process ended without one. */
    public String awaitOperation(Process process) throws Exception {
        Set<String> ended = new HashSet<>();
        String[] begun = {null};
        Await.closely(() -> "an operation begins; " + output(), STEP_MAX, () -> {
            boolean over = !process.isAlive();
            for (String id : operations()) {
                List<String> types = ended.contains(id) ? List.of() : recordTypes(id);
                if (types.contains("ended")) {
                    ended.add(id);
                } else if (!types.isEmpty()) {
                    begun[0] = id;
                }
            }
            return begun[0] != null || over;
        });
        assertThat(begun[0]).as("an operation; " + output()).isNotNull();
        return begun[0];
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
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT", PROGRAM));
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

    /** Ids of the playground's agents with their addresses. */
    public Map<String, String> agents() throws IOException {
        Map<String, String> urls = new TreeMap<>();
        CtlRun status =
                ctl("status", "--context", "playground", "-o", "json"); // fails where the cluster is not healthy
        Json.mapper()
                .readTree(status.out())
                .path("nodes")
                .forEach(node ->
                        urls.put(node.path("id").asText(), node.path("http").asText()));
        return urls;
    }

    /** Ends one of these agents or none with -9, as a machine would that loses its power. */
    public void killAnAgentPerhaps(List<String> ids) {
        if (random.nextBoolean()) {
            ctl("playground", "kill", ids.get(random.nextInt(ids.size()))); // it may be down already
        }
    }

    public static void signal(String name, Process process) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid())
                .start()
                .waitFor();
    }

    /** What all processes wrote to stderr. */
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
