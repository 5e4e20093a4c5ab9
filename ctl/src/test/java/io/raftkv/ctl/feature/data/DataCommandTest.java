package io.raftkv.ctl.feature.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code data} runs the agent's offline commands and relays their results. The agent is a script. */
final class DataCommandTest {
    @TempDir
    Path home;

    @Test
    void shouldRunAgentBinaryAndRelayOutput() throws IOException {
        fakeAgent("echo \"$@\"; echo 'raftkv-agent: warning: a remark' >&2");

        CtlRun run = ctl("data", "wal-dump", "--from", "3", "--to", "9", "--values", "/srv/data dir");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).isEqualTo("offline wal-dump --from=3 --to=9 --values -o table -- /srv/data dir\n");
        assertThat(run.err()).isEqualTo("warning: a remark\n");
    }

    @Test
    void shouldAddApiVersionToJsonResults() throws IOException {
        fakeAgent("printf '{\\n \"kind\" : \"CheckResult\",\\n \"findings\" : [ ]\\n}\\n'; exit 11");

        CtlRun run = ctl("data", "verify", "-o", "json", "/srv");

        assertThat(run.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.out().replaceAll("\\s", ""))
                .matches("\\{\"apiVersion\":\"[^\"]+\",\"kind\":\"CheckResult\",\"findings\":\\[]}");
    }

    @Test
    void shouldStreamOneJsonObjectPerLine() throws IOException {
        fakeAgent("echo '{\"kind\":\"WalEntry\",\"index\":1}'; echo '{\"kind\":\"WalVerdict\",\"verdict\":\"whole\"}'");

        assertThat(ctl("data", "wal-dump", "-o", "json", "/srv").outLines())
                .hasSize(2)
                .allMatch(line -> line.startsWith("{\"apiVersion\":"));
    }

    @Test
    void shouldRelayAgentError() throws IOException {
        fakeAgent("echo 'raftkv-agent: an agent (pid 7) is using /srv' >&2; echo '  try: stop it first' >&2; exit 9");

        CtlRun run = ctl("data", "hash", "/srv");

        assertThat(run.code()).isEqualTo(ExitCode.LOCKED);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("an agent (pid 7) is using /srv", "stop it first");
    }

    @Test
    void shouldRelayAgentErrorAsJson() throws IOException {
        fakeAgent(
                "echo '{\"kind\":\"Error\",\"error\":\"in use\",\"exit_code\":9,\"remedy\":\"stop it\"}' >&2; exit 9");

        CtlRun run = ctl("data", "hash", "-o", "json", "/srv");

        assertThat(run.code()).isEqualTo(ExitCode.LOCKED);
        assertThat(run.err()).contains("\"error\":\"in use\"", "\"remedy\":\"stop it\"");
    }

    /** The numbers differ: 14 means "the states differ" for the agent, but "host unreachable" for raftkvctl. */
    @ParameterizedTest
    @CsvSource({
        "1, FAILURE",
        "2, USAGE",
        "4, NOT_FOUND",
        "6, REFUSED",
        "9, LOCKED",
        "10, UNHEALTHY",
        "11, DAMAGED",
        "13, CONFIRMATION_NEEDED",
        "14, FAILURE",
        "126, FAILURE",
        "130, INTERRUPTED",
        "137, FAILURE",
        "143, FAILURE",
        "255, FAILURE"
    })
    void shouldMapAgentExitStatusToExitCode(int status, ExitCode meaning) throws IOException {
        fakeAgent("echo a result; exit " + status);
        assertThat(ctl("data", "hash", "/srv").code()).isEqualTo(meaning);

        fakeAgent("exit " + status);
        assertThat(ctl("data", "hash", "/srv").code()).isEqualTo(meaning);
    }

    @Test
    void shouldRequireEitherDirectoryOrNode() throws IOException {
        fakeAgent("echo never");

        assertThat(ctl("data", "verify").code()).isEqualTo(ExitCode.USAGE);
        assertThat(ctl("data", "verify", "/srv", "--node", "node1").err())
                .contains("both a data directory and a node were given");
    }

    @Test
    void shouldReportPathOfMissingAgentBinary() {
        CtlRun run = CtlRun.with(home)
                .environment("RAFTKV_AGENT", home.resolve("nothing").toString())
                .run("data", "verify", "/srv");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("RAFTKV_AGENT is set to " + home.resolve("nothing"));
    }

    private void fakeAgent(String script) throws IOException {
        Path program = home.resolve("raftkv-agent");
        Files.writeString(program, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    private CtlRun ctl(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", home.resolve("raftkv-agent").toString())
                .run(arguments);
    }
}
