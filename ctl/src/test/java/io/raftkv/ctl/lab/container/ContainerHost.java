package io.raftkv.ctl.lab.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.lab.Lab;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs shell commands in private network, mount and PID namespaces, in a copy of one example's directory. All processes end when the host is closed or the test's JVM exits.
 */
final class ContainerHost implements AutoCloseable {
    static final Path SCRIPTS = Lab.PROJECT.resolve("ctl/src/test/resources/container");
    static final Path KUBERNETES_PROGRAMS = Path.of(System.getProperty("user.home"), ".cache/raftkv/kubernetes/bin");
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```bash\n(.*?)```");
    private static final String INIT = """
    ip link set lo up; mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /dev/shm
    cp -r "$PROJECT/packaging/container/$0" ~/example; rm -f ~/example/.env
    echo started; cat; exit
    """;

    private final Path home;
    private final Map<String, String> environment = new HashMap<>();
    private final Process namespaces;

    /** Starts the namespaces. The directory {@code programs} provides {@code kubectl} or {@code docker-compose}. */
    ContainerHost(Path home, String example, Path programs) throws IOException {
        this.home = home;
        environment.put("HOME", home.toString());
        environment.put("PROJECT", Lab.PROJECT.toString());
        environment.put(
                "PATH",
                String.join(
                        ":",
                        programs.toString(),
                        SCRIPTS.toString(),
                        Lab.PROJECT + "/ctl/target/dist/bin",
                        System.getenv("PATH"),
                        "/usr/sbin:/sbin"));
        environment.put("CONTAINERS_CONF", home + "/containers.conf");
        environment.put("CONTAINERS_STORAGE_CONF", home + "/storage.conf");
        environment.put("DOCKER_HOST", "unix:///run/podman.sock");
        environment.put("POD_STATE", home + "/pods");
        environment.put("POD_SEED", System.getProperty("raftkv.seed", "1"));
        namespaces = command("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "bash", "-ec", INIT, example)
                .start();
        assertThat(namespaces.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("started");
    }

    void buildImage() throws Exception {
        require("prepare-host " + Lab.rootFileSystem());
    }

    /** Builds {@code raftkv:next}, which has the same programs. */
    void buildNextImage() throws Exception {
        require(
                "printf 'FROM raftkv:local\\nENV RELEASE=next\\n' | podman build --pull-never --format docker --tag raftkv:next -");
    }

    /** Returns the commands in a section of the runbook. */
    static String runbook(String heading) throws IOException {
        String page = Files.readString(Lab.PROJECT.resolve("runbooks/containers.md"));
        String section = page.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        return CODE_BLOCK
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.joining());
    }

    /** Runs a script that must succeed, and returns its output. */
    String require(String script) throws Exception {
        Lab.Ended ended = run(script);
        assertThat(ended.status()).as("%s%n%s", script, ended.output()).isZero();
        return ended.output().strip();
    }

    void await(String script) throws InterruptedException {
        Await.that(script, TIMEOUT.dividedBy(2), () -> run(script).status() == 0);
    }

    Lab.Ended run(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(home, "output", null);
        long init = namespaces.children().findFirst().orElseThrow().pid();
        Process shell = command(
                        "nsenter",
                        "--target=" + init,
                        "--net",
                        "--pid",
                        "--mount",
                        "timeout",
                        TIMEOUT.toSeconds() + "s",
                        "bash",
                        "-euo",
                        "pipefail",
                        "-c",
                        "cd ~/example; . ./functions.sh; " + script)
                .redirectOutput(output.toFile())
                .start();
        shell.getOutputStream().close();
        Lab.Ended ended = new Lab.Ended(shell.waitFor(), Files.readString(output));
        Files.writeString(
                Lab.PROJECT.resolve("ctl/target/containers.log"),
                Instant.now() + " $ " + script + "\n" + ended.output(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return ended;
    }

    /** Inherits no variables, so that no command can use the developer's own Docker daemon or Kubernetes cluster. */
    private ProcessBuilder command(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    @Override
    public void close() throws Exception {
        try {
            run("""
    test -e "$CONTAINERS_CONF"
    for name in $(podman ps --all --format '{{.Names}}'); do podman logs --names --tail 40 "$name" || true; done
    podman rm --all --force --time 0
    podman rmi --all --force
    """);
        } finally {
            namespaces.getOutputStream().close();
            namespaces.waitFor();
        }
    }
}
