package io.raftkv.ctl.feature.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AgentJvmOptionsTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSkipTheBootstrapCheckOnlyInANewPlayground(boolean isNew, @TempDir Path path) throws Exception {
        NodeDirectory node = new NodeDirectory(path);
        Files.writeString(node.config(), "raft:\n  bootstrap: true\n");

        if (isNew) {
            new AgentProcess(node).bootstrap(printingAgent(path));
        } else {
            new AgentProcess(node).start(printingAgent(path));
        }

        assertThat(optionsOf(node).contains("-Draftkv.foundingMillis=0")).isEqualTo(isNew);
    }

    private static Path printingAgent(Path directory) throws IOException {
        Path agent = Files.writeString(directory.resolve("agent"), "#!/bin/sh\necho \"$JAVA_OPTS\"\n");
        assertThat(agent.toFile().setExecutable(true)).isTrue();
        return agent;
    }

    private static String optionsOf(NodeDirectory node) throws Exception {
        Await.that("the script has run", Duration.ofMinutes(1), () -> Files.size(node.log()) > 0);
        return node.logTail();
    }
}
