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
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs shell commands in the lab of {@code packaging/lab/containers}. All of its processes end when the host is closed
 * or the test's JVM exits. The transcript is in {@code ctl/target/containers.log}.
 */
final class ContainerHost implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Duration SCRIPT_TIMEOUT = Duration.ofMinutes(6);
    private static final Path SCRIPTS = Lab.PROJECT.resolve("packaging/lab/containers");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?s)```bash\n(.*?)```");

    private final Path home;
    private final Process lab;

    /** @param example {@code compose} or {@code kubernetes} */
    ContainerHost(Path directory, String example) throws IOException {
        home = directory.resolve("lab");
        Path log = directory.resolve("up.log");
        lab = new ProcessBuilder(SCRIPTS.resolve("up").toString(), example, home.toString())
                .redirectError(log.toFile())
                .start();
        String state = lab.inputReader(StandardCharsets.UTF_8).readLine();
        assertThat(state).as("%s", Files.readString(log)).isEqualTo("ready");
    }

    /** Returns the commands in a section of the container runbook. */
    static String runbook(String heading) throws IOException {
        return commands("runbooks/containers.md", heading);
    }

    static String commands(String page, String heading) throws IOException {
        String text = Files.readString(Lab.PROJECT.resolve(page));
        String section = text.split("\n## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
        List<String> blocks = CODE_BLOCK
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as(heading).isNotEmpty();
        // errexit ignores a failure in the middle of an && list.
        return blocks.stream().map(block -> block + "test $? = 0\n").collect(Collectors.joining());
    }

    /** Runs a script that must succeed, and returns its output. */
    String require(String script) throws Exception {
        Lab.Result ended = run(script);
        assertThat(ended.status()).as("%s%n%s", script, ended.output()).isZero();
        return ended.output().strip();
    }

    /** Runs a script that must fail, and returns its output. As in an operator's shell, errexit is off. */
    String requireFailure(int status, String script) throws Exception {
        Lab.Result ended = run("set +e; " + script);
        assertThat(ended.status()).as("%s%n%s", script, ended.output()).isEqualTo(status);
        return ended.output();
    }

    void await(String script) throws InterruptedException {
        Await.that(script, TIMEOUT, () -> run(script).status() == 0);
    }

    List<String> readLines(String file) throws IOException {
        return Files.readAllLines(home.resolve(file));
    }

    Lab.Result run(String script) throws IOException, InterruptedException {
        Path output = Files.createTempFile(home, "output", null);
        Process shell = new ProcessBuilder(
                        "timeout",
                        SCRIPT_TIMEOUT.toSeconds() + "s",
                        SCRIPTS.resolve("exec").toString(),
                        home.toString(),
                        script)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        shell.getOutputStream().close();
        Lab.Result ended = new Lab.Result(shell.waitFor(), Files.readString(output));
        Files.writeString(
                Lab.PROJECT.resolve("ctl/target/containers.log"),
                Instant.now() + " $ " + script + "\n" + ended.output(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        return ended;
    }

    @Override
    public void close() throws Exception {
        try {
            run("for name in $(nodes) backup; do logs $name --tail 40 || true; done");
        } finally {
            lab.getOutputStream().close();
            lab.waitFor();
        }
    }
}
