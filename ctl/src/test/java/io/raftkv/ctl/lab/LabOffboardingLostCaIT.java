package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Offboards the person who issued the operator's own token, after the CA directory was lost. */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
@Tag("weekly-hosts")
final class LabOffboardingLostCaIT {
    private static final String OPTIONS = " --kit ~/new.kit --passphrase-file ~/passphrase --yes --confirm playground";

    @TempDir
    private Path home;

    private KillableCtl program;

    @BeforeEach
    void start() throws IOException {
        program = new KillableCtl(home, new Random(0));
        Files.writeString(home.resolve("passphrase"), "a new passphrase");
        run(ExitCode.OK, "playground start --nodes 1 --access secured");
        run(ExitCode.OK, "context use playground");
        run(ExitCode.OK, "repo init ~/repo --name main");
    }

    @AfterEach
    void stop() {
        program.ctl("playground", "stop");
    }

    /** Runs a command line in which {@code ~} stands for the test's directory, and returns its output. */
    private String run(ExitCode expected, String line) {
        CtlRun run = program.ctl(Stream.of(line.split(" "))
                .map(word -> word.replaceFirst("^~", home.toString()))
                .toArray(String[]::new));
        assertThat(run.code()).as("%s: %s%s", line, run.err(), run.out()).isEqualTo(expected);
        return run.err() + run.out();
    }

    @Test
    void shouldFinishOnlyAfterEverySuspectCredentialIsInvalid() throws IOException {
        replaceLostCa();
        run(ExitCode.OK, "token create bob --role admin --out ~/bob");
        run(ExitCode.OK, "token create deploy --role admin --out ~/deploy --token-file ~/bob");
        run(ExitCode.OK, "token create mine --role admin --out ~/mine --token-file ~/deploy");
        run(ExitCode.OK, "token create shop --write shop/ --out ~/shop");
        run(ExitCode.OK, "login --token-file ~/mine");
        assertThat(run(ExitCode.OK, "token revoke bob --yes")).contains("stay valid: deploy (admin), mine (admin).");
        run(ExitCode.NOT_FOUND, "access offboard bbo" + OPTIONS);
        assertThat(run(ExitCode.OK, "access offboard bob --dry-run" + OPTIONS))
                .contains("log in again", "--rotate deploy");
        assertThat(home.resolve("config/raftkvctl/offboarding")).doesNotExist();

        run(ExitCode.PARTIAL, "access offboard bob --rotate deploy" + OPTIONS);
        run(ExitCode.OK, "token create late --role admin --out ~/late --token-file ~/deploy");
        assertThat(run(ExitCode.PARTIAL, "access offboard bob --finish" + OPTIONS))
                .contains("not encrypted", "--manual-done");
        assertThat(run(ExitCode.OK, "access offboard bob --finish --manual-done" + OPTIONS))
                .contains("is finished")
                .doesNotContain("restart");

        for (String token : List.of("deploy", "mine", "late")) {
            run(ExitCode.ACCESS_DENIED, "whoami --token-file ~/" + token);
        }
        run(ExitCode.OK, "whoami --token-file ~/config/raftkvctl/offboarding/playground+bob/deploy.token");
        assertThat(run(ExitCode.ACCESS_DENIED, "kv list --token-file ~/shop"))
                .contains("try: raftkvctl kv list shop/")
                .doesNotContain("prefix=");
        run(ExitCode.OK, "kv list shop/ --token-file ~/shop");
        run(ExitCode.OK, "backup verify latest");
        assertThat(run(ExitCode.REFUSED, "backup create --no-overlap --ca ~/lost/ca.pem"))
                .contains("login --host");
    }

    /** The rotation updates the CA file that the login wrote, and a later login updates an outdated CA file. */
    private void replaceLostCa() throws IOException {
        Path ca = home.resolve("config/raftkvctl/ca/playground");
        Path trusted = home.resolve("config/raftkvctl/trusted/playground.pem");
        Files.move(ca, home.resolve("lost"));
        run(ExitCode.OK, "login --host node1");
        run(ExitCode.OK, "tls init --replace --yes");
        run(ExitCode.OK, "tls renew --new-ca --clients-ready --confirm playground");
        assertThat(trusted).hasSameTextualContentAs(ca.resolve("ca.pem"));

        String oldCa = Files.readString(home.resolve("lost/ca.pem"));
        Files.writeString(trusted, oldCa + Files.readString(ca.resolve("ca.pem")));
        run(ExitCode.OK, "login --host node1");
        assertThat(trusted).hasSameTextualContentAs(ca.resolve("ca.pem"));
    }
}
