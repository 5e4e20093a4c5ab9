package io.raftkv.ctl.service.repository.sftp;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.SshServer;
import io.raftkv.ctl.testing.CtlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error messages for failures to create or open a repository over SFTP. */
@Tag("weekly-processes")
final class SftpFailuresIT {
    private static final String SFTP_SERVER = "exec /usr/lib/openssh/sftp-server";

    @TempDir
    private static Path home;

    private static SshServer server;
    private static String knownHostsFile;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startServer() throws Exception {
        server = SshServer.start(home, List.of("Subsystem sftp sh " + home.resolve("service")));
        knownHostsFile = server.writeKnownHosts("host");
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    /**
     * Returns an address that logs in with the given key. The server accepts the key {@code user}, but not
     * {@code unknown}.
     */
    private String address(String key, String knownHosts, Path path) throws IOException {
        return "sftp://node1" + path + "?ssh_config=" + server.clientConfiguration(key, knownHosts, server.port());
    }

    private CtlRun init(String address) {
        return CtlRun.with(directory).run("repo", "init", address);
    }

    /**
     * @param service the shell script that sshd runs as its SFTP subsystem
     */
    private CtlRun initWith(String service) throws IOException {
        Files.writeString(home.resolve("service"), service + "\n");
        return init(address("user", knownHostsFile, directory.resolve("repo")));
    }

    private static void assertFailed(CtlRun run, ExitCode code, String... expectedText) {
        assertThat(run.err()).contains(expectedText).doesNotContain("\tat ");
        assertThat(run.code()).as(run.err()).isEqualTo(code);
    }

    @Test
    void shouldExplainConnectionAndLoginFailures() throws Exception {
        assertFailed(
                init(address("user", "nobody", directory)),
                ExitCode.HOST_NOT_TRUSTED,
                "the host key of node1 is not known on this machine",
                "run ssh -F " + home);
        assertFailed(
                init(address("unknown", knownHostsFile, directory)), ExitCode.ACCESS_DENIED, "SSH authentication to ");
        assertFailed(
                CtlRun.with(directory)
                        .run("backup", "list", "--repo", "sftp://127.0.0.1:" + SshServer.freePort() + "/srv"),
                ExitCode.UNREACHABLE,
                "Connection refused");
    }

    @Test
    void shouldExplainFileTransferFailures() throws Exception {
        assertFailed(initWith("exit 127"), ExitCode.NOT_FOUND, "does not support SFTP", "Subsystem sftp internal-sftp");
        assertFailed(
                initWith("echo Welcome to the storage host, please behave; " + SFTP_SERVER),
                ExitCode.FAILURE,
                "the login shell prints text that interferes with SFTP: Welcome to the storage host",
                "~/.bashrc");
        assertFailed(
                // As a packet length, this text is below sshj's own limit.
                initWith("echo 3 updates are available; " + SFTP_SERVER),
                ExitCode.FAILURE,
                "the login shell prints text that interferes with SFTP");
        assertFailed(
                // The option -R makes the server read-only.
                initWith(SFTP_SERVER + " -R"), ExitCode.NOT_WRITABLE, "this account does not have write permission");
        assertFailed(
                initWith("trap '' XFSZ; ulimit -f 0; " + SFTP_SERVER),
                ExitCode.NO_ROOM,
                "so a quota was probably exceeded");
        assertThat(directory.resolve("repo")).isDirectory();
    }

    @Test
    void shouldExplainInvalidAddresses() {
        assertFailed(init("sftp:///srv"), ExitCode.USAGE, "sftp://backup@host/srv/raftkv");
        assertFailed(init("sftp://h/srv?key=x"), ExitCode.USAGE, "'key'", "identity=FILE");
        assertFailed(init("sftp://h/srv?identity=id_backup"), ExitCode.USAGE, "must be an absolute path", "/id_backup");
        assertFailed(init("sftp://h/100%/x"), ExitCode.USAGE, "%25");
        assertFailed(init("backup@host:/srv/raftkv"), ExitCode.USAGE, "sftp://backup@host/srv/raftkv");
        assertFailed(init("sftp:backup@host:/srv/raftkv"), ExitCode.USAGE, "sftp://backup@host/srv/raftkv");
    }
}
