package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the advice for a user whose contexts and repositories are hidden because sudo has reset {@code HOME}. */
final class SudoAdviceTest {
    @TempDir
    private Path alice;

    @TempDir
    private Path root;

    private CtlRun sudo(Path home, String arguments) {
        return CtlRun.with(home)
                .environment("XDG_CONFIG_HOME", "")
                .environment("SUDO_USER", "alice")
                .environment("SUDO_HOME", alice.toString())
                .run(arguments.split(" "));
    }

    @BeforeEach
    void createRepository() {
        sudo(alice, "repo init " + alice.resolve("repo") + " --name main");
    }

    @Test
    void shouldAdviseTheSameCommandWithTheUsersHome() {
        String install = "--no-color backup schedule install --repo main --continuous --dir " + root;

        CtlRun run = sudo(root, install);

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.err()).endsWith("try: sudo HOME=" + alice + " raftkvctl " + install + "\n");
        assertThat(sudo(alice, install).code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldKeepTheRemedyIfTheUsersHomeWouldNotHelp() {
        assertThat(sudo(root, "backup list --repo other").err()).contains("repo init");
        assertThat(sudo(root, "backup list --repo main --config " + root.resolve("other.yaml"))
                        .err())
                .doesNotContain("sudo");
    }

    @Test
    void shouldWarnIfTheScheduleFallsBackToTheLocalAgent() {
        CtlRun run =
                sudo(root, "backup schedule install --continuous --repo " + alice.resolve("repo") + " --dir " + root);

        assertThat(run.err()).contains("root has no context", "sudo --preserve-env=HOME raftkvctl backup schedule");
    }
}
