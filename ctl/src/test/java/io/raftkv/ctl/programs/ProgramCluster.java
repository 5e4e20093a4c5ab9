package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.RelabeledAgent;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A three-node playground, shared by the tests of one class. It is secured unless the options say otherwise. */
final class ProgramCluster implements BeforeAllCallback, AfterAllCallback {
    private final Map<Guide, String> tokens = new HashMap<>();
    private final List<String> options;
    private final Supplier<Path> agent;
    private Path home;
    private KillableCtl ctl;
    private Map<String, String> urls;
    private String startOutput;

    /** Creates a cluster with the Consul API enabled. */
    ProgramCluster() {
        this(List.of("--consul"));
    }

    /** @param options additional options for {@code playground start} */
    ProgramCluster(List<String> options) {
        this(options, () -> KillableCtl.AGENT.resolve("bin/raftkv-agent"));
    }

    /** @param agent provides the launcher of the agent that the nodes start with */
    ProgramCluster(List<String> options, Supplier<Path> agent) {
        this.options = options;
        this.agent = agent;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        home = Files.createTempDirectory("raftkv-cluster");
        ctl = new KillableCtl(home, new Random(0), agent.get());
        List<String> start = new ArrayList<>(
                List.of("playground", "start", "--dir", home.resolve("nodes").toString()));
        start.addAll(options.contains("--access") ? List.of() : List.of("--access", "secured"));
        start.addAll(options);
        startOutput = ctl(start.toArray(String[]::new));
        ctl("context", "use", "playground");
        urls = ctl.agents();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        tokens.clear(); // A retry reuses this object for a new cluster.
        ctl.ctl("playground", "stop");
        new LocalDisk().deleteTree(home);
    }

    /** Runs {@code raftkvctl} as an administrator, requires success, and returns the output. */
    synchronized String ctl(String... arguments) {
        return ctl.succeed(arguments).out().strip();
    }

    /** Like {@link #ctl}, but with JSON output. */
    JsonNode json(String... arguments) throws IOException {
        return Json.mapper()
                .readTree(ctl(Stream.concat(Stream.of(arguments), Stream.of("-o", "json"))
                        .toArray(String[]::new)));
    }

    /** Returns an administrator's client, which the caller must close. */
    AgentClient connect() {
        Context context =
                ContextStore.open(Optional.empty(), shellEnvironment()).require("playground");
        return AgentClient.of(context, context.tokenFile().map(GlobalOptions::readToken), Duration.ofMinutes(1));
    }

    /** Runs a guide's examples of a subcommand, replacing some arguments. */
    void follow(Guide guide, String subcommand, Map<String, String> replacements) throws IOException {
        List<List<String>> commands = guide.commands(subcommand);
        assertThat(commands.stream().flatMap(List::stream).toList()).containsAll(replacements.keySet());
        for (List<String> command : commands) {
            ctl(command.stream()
                    .map(word -> replacements.getOrDefault(word, word))
                    .toArray(String[]::new));
        }
    }

    /** Returns the secret of the token that a guide creates. */
    synchronized String token(Guide guide) throws IOException {
        if (!tokens.containsKey(guide)) {
            List<String> command = guide.commands("token create").get(0);
            String file = command.get(command.indexOf("--out") + 1);
            follow(guide, "token create", Map.of(file, home.resolve(file).toString()));
            tokens.put(guide, Files.readString(home.resolve(file)).strip());
        }
        return tokens.get(guide);
    }

    /** Runs {@code raftkvctl} as an administrator, and accepts any exit code. */
    synchronized CtlRun attempt(String... arguments) {
        return ctl.ctl(arguments);
    }

    /** Returns the environment in which a shell script's {@code raftkvctl} uses this cluster. */
    Map<String, String> shellEnvironment() {
        return Map.of(
                "HOME",
                home.toString(),
                "XDG_CONFIG_HOME",
                home.resolve("config").toString(),
                "RAFTKV_AGENT",
                KillableCtl.AGENT.resolve("bin/raftkv-agent").toString(),
                "PATH",
                Path.of("target/dist/bin").toAbsolutePath() + ":" + InstalledPrograms.KUBERNETES + ":"
                        + System.getenv("PATH"));
    }

    /** Returns the shell commands with which {@code playground start} configures a client. */
    String clientExports() {
        return startOutput.lines().filter(line -> line.contains("export ")).collect(Collectors.joining("\n", "", "\n"));
    }

    /** Returns one of the variables that {@link #clientExports} sets. */
    String clientSetting(String variable) {
        Matcher value = Pattern.compile(variable + "='?([^'\\s]+)").matcher(startOutput);
        assertThat(value.find()).as("%s in %s", variable, startOutput).isTrue();
        return value.group(1);
    }

    boolean servesConsul() {
        return options.contains("--consul");
    }

    Set<String> nodes() {
        return urls.keySet();
    }

    URI url(String node) {
        return URI.create(urls.get(node));
    }

    Path directory(String node) {
        return home.resolve("nodes").resolve(node);
    }

    String caFile() {
        return home.resolve("config/raftkvctl/ca/playground/ca.pem").toString();
    }

    String leader() {
        return ctl("leader", "show", "-o", "name");
    }

    /** Overrides the tests' defaults, which are the C1 compiler and the serial collector. */
    void useProductionJvmOptionsAfterRestart() throws IOException {
        for (String node : nodes()) {
            Files.writeString(
                    directory(node).resolve("raftkv.env"),
                    "\nJAVA_OPTS=\"-XX:TieredStopAtLevel=4 -XX:+UseG1GC\"\n",
                    StandardOpenOption.APPEND);
        }
    }

    /** Upgrades every node to a second build of the current agent. */
    void upgrade() throws IOException {
        Path next = RelabeledAgent.create(home.resolve("next"), "99.0.0");
        ctl("upgrade", "run", "--package", next.toString(), "--no-backup", "--yes");
    }

    /** Kills every node and deletes its data. */
    void loseAllNodes() throws IOException {
        for (String node : nodes()) {
            ctl("playground", "kill", node);
            new LocalDisk().deleteTree(directory(node).resolve("data"));
        }
    }
}
