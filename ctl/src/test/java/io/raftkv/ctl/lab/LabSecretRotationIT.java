package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Enables authentication and rotates the JWT secret manually, as {@code runbooks/secret.md} describes. */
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
            writeSecrets(lab, OLD, "");
            String oldToken = createTokenOption(lab, "old");
            operator.succeed("node", "restart", "--all", "--yes");
            operator.succeed("config", "apply", "--set", "auth.enabled=true", "--yes", oldToken);
            operator.expect(ExitCode.ACCESS_DENIED, "whoami");

            writeSecrets(lab, NEW, "");
            assertThat(operator.expect(ExitCode.REFUSED, "node", "restart", "--all", "--yes", oldToken))
                    .contains("raftkvctl runbook show secret");

            writeSecrets(lab, OLD, NEW);
            operator.succeed("node", "restart", "--all", "--yes", oldToken);
            writeSecrets(lab, NEW, OLD);
            operator.succeed("node", "restart", "--all", "--yes", oldToken);
            writeSecrets(lab, NEW, "");
            assertThat(operator.expect(ExitCode.REFUSED, "node", "restart", "--all", "--yes", oldToken))
                    .contains("raftkvctl login --host node");
            operator.succeed("login", "--host", "node1");
            operator.succeed("node", "restart", "--all", "--yes");

            operator.succeed("config", "diff");
            operator.expect(ExitCode.ACCESS_DENIED, "whoami", oldToken);
        }
    }

    private static void writeSecrets(Lab lab, String signing, String alsoAccepted) throws Exception {
        for (String node : LabOperator.NODES) {
            lab.require(
                    "exec",
                    node,
                    "printf 'RAFTKV_JWT_SECRET=%s\\nRAFTKV_JWT_SECRET_ALSO=%s\\n' " + signing + " " + alsoAccepted
                            + " >/etc/raftkv/raftkv.env");
        }
    }

    /** Signs an administrator's JWT with the current secret, and returns the option that passes it to a command. */
    private String createTokenOption(Lab lab, String name) throws Exception {
        String token = lab.require("exec", "node1", "raftkv-agent token " + name + " --role admin");
        return "--token-file=" + Files.writeString(directory.resolve(name), token);
    }
}
