package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.NodeEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the login shell's output is not mistaken for the output of the remote command. */
final class LoginShellTest {
    @TempDir
    private Path home;

    /**
     * @param startupScript the commands that the login shell runs at startup, as in {@code .bashrc}
     */
    private CommandOutcome run(String startupScript, String script) throws IOException {
        Path ssh = Files.writeString(home.resolve("ssh"), """
                #!/bin/sh
                case " $* " in *" -O "*) exit 0 ;; esac
                for line; do :; done
                echo 'Authorised use only. token=hunter22' >&2
                %s
                eval "$line"
                """.formatted(startupScript));
        Files.setPosixFilePermissions(ssh, PosixFilePermissions.fromString("rwx------"));
        try (HostConnector hosts =
                new HostConnector(Map.of(HostConnector.SSH_PROGRAM, ssh.toString()), node -> Optional.empty())) {
            return hosts.host(new NodeEntry(
                            "node1", "http://node1", Optional.of("host1"), Optional.empty(), Optional.empty(), false))
                    .run(HostCommand.of("sh", "-c", script));
        }
    }

    @Test
    void shouldDiscardLoginBanner() throws Exception {
        CommandOutcome outcome = run(
                "printf 'Welcome!\\n{} \\002raft'; set -x", "printf '\\001\\002answer\\n'; echo reason >&2; exit 3");

        assertThat(outcome.text()).isEqualTo("\001\002answer\n");
        assertThat(outcome.errors()).isEqualTo("reason");
        assertThat(outcome.exitStatus()).isEqualTo(3);
    }

    @Test
    void shouldNotRedactErrorAfterPasswordBanner() throws Exception {
        assertThat(run("echo 'Password:' >&2", "echo reason >&2; exit 3").errors())
                .isEqualTo("reason");
    }

    @Test
    void shouldFailWhenLoginShellExitsBeforeCommand() {
        assertThatThrownBy(() -> run("exit 0", "echo answer"))
                .isInstanceOf(HostException.class)
                .hasMessageStartingWith("node1: the login shell on host1 exited before it ran sh -c echo answer");
    }

    @Test
    void shouldFailWhenLoginShellRejectsAccount() throws Exception {
        CommandOutcome outcome = run("exec 2>/dev/null; echo 'This account is not available.'; exit 1", "echo answer");

        assertThat(outcome.isSuccess()).isFalse();
        assertThat(outcome.text()).isEmpty();
    }
}
