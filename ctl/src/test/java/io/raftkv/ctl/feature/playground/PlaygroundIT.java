package io.raftkv.ctl.feature.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs playgrounds with the agent of this build. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-processes")
final class PlaygroundIT {
    private static final Path AGENT =
            Path.of("../agent/target/dist/bin/raftkv-agent").toAbsolutePath();

    /** The timeout of each command, which allows for a busy machine. */
    private static final String TIMEOUT = "3m";

    @TempDir
    Path home;

    @AfterEach
    void stopPlayground() {
        ctl("playground", "stop");
    }

    @Test
    void shouldServeWhileLeaderIsKilledAndLetItRejoin() {
        succeed("playground", "start", "--nodes", "3");
        assertThat(succeed("cluster", "nodes", "-o", "json", "--context", "playground")
                        .out())
                .as("all nodes must vote to tolerate a failure")
                .doesNotContain("Nonvoter");
        succeed("kv", "put", "before", "1", "--context", "playground");
        String leader = leader();

        succeed("playground", "kill", leader);
        succeed("wait", "--for=leader", "--context", "playground");
        assertThat(leader()).isNotEqualTo(leader);
        succeed("kv", "put", "meanwhile", "2", "--context", "playground");

        succeed("playground", "start", leader);
        succeed("wait", "--for=healthy", "--context", "playground");
        assertThat(succeed("kv", "list", "-o", "name", "--context", "playground")
                        .outLines())
                .containsExactly("before", "meanwhile");
    }

    @Test
    void shouldBeSecuredFromFirstStartAndAfterNodeRestart() {
        succeed("playground", "start", "--nodes", "2", "--access", "secured");
        assertThat(succeed("whoami").out()).contains("admin");
        assertThat(succeed("tls", "show").out()).contains("both");

        succeed("playground", "kill", "node2");
        assertThat(succeed("playground", "start").out()).contains("https://").doesNotContain("http://");

        assertThat(succeed("playground", "traffic", "--duration", "500ms").outLines())
                .isNotEmpty();
        assertThat(ctl("playground", "start", "--access", "unsecured").code()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void shouldRestrictHostNames() throws Exception {
        succeed("playground", "start", "--nodes", "1");
        Playground playground = Playground.find(home.resolve(".local/state/raftkvctl/playgrounds/playground"))
                .orElseThrow();
        PlaygroundNode node = playground.node("node1");
        try (Socket page = new Socket(InetAddress.getLoopbackAddress(), node.httpPort())) {
            page.getOutputStream()
                    .write("GET /keys HTTP/1.1\r\nHost: page.example\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(page.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void shouldKeepHostNamesRestrictedWhenTheNewAgentsVersionIsUnknown() throws Exception {
        succeed("playground", "start", "--nodes", "1");
        Playground playground = Playground.find(home.resolve(".local/state/raftkvctl/playgrounds/playground"))
                .orElseThrow();
        PlaygroundNode node = playground.node("node1");
        Path config = playground.filesOf(node).config();
        String restricted = Files.readString(config);

        new PlaygroundAgentInstaller(playground, node).install("/bin/false", Duration.ZERO);

        assertThat(config).hasContent(restricted);
    }

    @Test
    void shouldReportClientObservedDowntime() {
        succeed("playground", "start", "--nodes", "1");

        CtlRun traffic = succeed("playground", "traffic", "--duration", "1s");

        assertThat(traffic.err()).containsPattern("\\d+ writes acknowledged; the longest gap between two was \\d+");
        assertThat(succeed("kv", "list", "traffic/", "-o", "name", "--context", "playground")
                        .outLines())
                .containsExactlyElementsOf(traffic.outLines());
    }

    @Test
    void shouldCleanUpOnStopAndRestartImmediately() throws Exception {
        succeed("playground", "start", "--nodes", "1");
        succeed("playground", "stop");

        assertThat(processesThatMention(home)).isEmpty();
        assertThat(home.resolve(".local/state/raftkvctl/playgrounds")).isEmptyDirectory();
        assertThat(succeed("context", "list", "-o", "name").outLines()).isEmpty();

        succeed("playground", "start", "--nodes", "1");
    }

    @Test
    void shouldRestartWithDataKeptOnStop() {
        succeed("playground", "start", "--nodes", "1");
        succeed("kv", "put", "kept", "yes", "--context", "playground");

        succeed("playground", "stop", "--keep");
        succeed("playground", "start");

        assertThat(succeed("kv", "get", "kept", "--context", "playground").out())
                .startsWith("yes");
    }

    private String leader() {
        return succeed("leader", "show", "-o", "name", "--context", "playground")
                .out()
                .strip();
    }

    private CtlRun succeed(String... arguments) {
        CtlRun run = ctl(arguments);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run.err()).isEqualTo(ExitCode.OK);
        return run;
    }

    private CtlRun ctl(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", AGENT.toString())
                .environment("RAFTKVCTL_TIMEOUT", TIMEOUT)
                .run(arguments);
    }

    /** Returns the command lines of the processes whose arguments contain the directory. */
    static List<String> processesThatMention(Path directory) throws Exception {
        List<String> found = new ArrayList<>();
        try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
            for (Path process : processes.toList()) {
                String commandLine = commandLine(process);
                if (commandLine.contains(directory.toString())
                        && !process.getFileName()
                                .toString()
                                .equals(Long.toString(ProcessHandle.current().pid()))) {
                    found.add(commandLine);
                }
            }
        }
        return found;
    }

    private static String commandLine(Path process) {
        try {
            return Files.readString(process.resolve("cmdline")).replace('\0', ' ');
        } catch (Exception noProcessOrGone) {
            return "";
        }
    }
}
