package io.raftkv.ctl.base.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Root edits a machine-wide context file that a group reads. The test needs root to change the file's owner. */
final class ContextFileOwnerIT {
    @Test
    void shouldKeepTheOwnerAndTheGroup(@TempDir Path home) throws Exception {
        Path file = Files.writeString(home.resolve("contexts.yaml"), """
                apiVersion: raftkvctl/v1
                contexts:
                  - name: trial
                    endpoints: [http://b:8080]
                """);
        Files.setAttribute(file, "unix:gid", 1);
        Files.setAttribute(file, "unix:uid", 1);

        CtlRun.with(home).run("context", "use", "trial", "--config", file.toString());

        assertThat(file).content().contains("current_context: trial");
        assertThat(Files.readAttributes(file, "unix:uid,gid")).isEqualTo(Map.of("uid", 1, "gid", 1));
    }
}
