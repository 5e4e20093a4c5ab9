package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access control is switched on by hand, and its secret is changed by hand as {@code secret.md} says. */
@Tag("weekly-hosts")
final class LabSecretRotationIT {
    private static final String OLD = "the-old-secret-of-at-least-32-bytes";
    private static final String NEW = "the-new-secret-of-at-least-32-bytes";

    @TempDir
    private Path directory;

    @Test
    void shouldRotateSecretInThreePhasesAndRejectShortcuts() throws Exception {
        try (Lab lab = Lab.upCluster()) {
            LabOperator operator = LabOperator.of(lab, directory);
            secrets(lab, OLD, "");
            String old = token(lab, "old");
            operator.succeed("node", "restart", "--all", "--yes");
            operator.succeed("config", "apply", "--set", "auth.enabled=true", "--yes", old);
            operator.end(ExitCode.ACCESS_DENIED, "whoami");

            secrets(lab, NEW, "");
            assertThat(operator.end(ExitCode.REFUSED, "node", "restart", "--all", "--yes", old))
                    .contains("raftkvctl runbook show secret");

            secrets(lab, OLD, NEW);
            operator.succeed("node", "restart", "--all", "--yes", old);
            secrets(lab, NEW, OLD);
            operator.succeed("node", "restart", "--all", "--yes", old);
            secrets(lab, NEW, "");
            assertThat(operator.end(ExitCode.REFUSED, "node", "restart", "--all", "--yes", old))
                    .contains("raftkvctl login --host node");
            operator.succeed("login", "--host", "node1");
            operator.succeed("node", "restart", "--all", "--yes");

            operator.succeed("config", "diff");
            operator.end(ExitCode.ACCESS_DENIED, "whoami", old);
        }
    }

    private static void secrets(Lab lab, String used, String also) throws Exception {
        for (String node : LabOperator.NODES) {
            lab.require(
                    "exec",
                    node,
                    "printf 'RAFTKV_JWT_SECRET=%s\\nRAFTKV_JWT_SECRET_ALSO=%s\\n' " + used + " " + also
                            + " >/etc/raftkv/raftkv.env");
        }
    }

    /** @return the option that gives it to a command */
    private String token(Lab lab, String name) throws Exception {
        String token = lab.require("exec", "node1", "raftkv-agent token " + name + " --role admin");
        return "--token-file=" + Files.writeString(directory.resolve(name), token);
    }
}
