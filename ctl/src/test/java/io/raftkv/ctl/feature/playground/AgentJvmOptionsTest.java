package io.raftkv.ctl.feature.playground;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AgentJvmOptionsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUseTheOptimizingCompilerOnlyWithTls(boolean tls, @TempDir Path path) throws Exception {
        NodeDirectory node = new NodeDirectory(path);
        Files.writeString(node.config(), "tls:\n  enabled: " + tls + "\n");
        Path agent = Files.writeString(path.resolve("agent"), "#!/bin/sh\necho \"$JAVA_OPTS\"\n");
        assertThat(agent.toFile().setExecutable(true)).isTrue();

        new AgentProcess(node).start(agent);

        Await.that("the script has run", Duration.ofMinutes(1), () -> Files.size(node.log()) > 0);
        assertThat(node.logTail().startsWith("-XX:TieredStopAtLevel=1")).isEqualTo(!tls);
    }
}
