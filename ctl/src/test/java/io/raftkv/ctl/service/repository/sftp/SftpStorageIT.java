package io.raftkv.ctl.service.repository.sftp;

import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.SshServer;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.service.repository.RepositoryContract;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.service.repository.storage.RepositoryStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Runs the repository contract against a real sshd, with an account that may only transfer files. */
final class SftpStorageIT extends RepositoryContract {
    @TempDir
    private static Path home;

    private static SshServer server;
    private static Path configuration;

    @TempDir
    private Path directory;

    private final HostConnector hosts = new HostConnector(Map.of(), node -> Optional.empty());
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeAll
    static void startServer() throws Exception {
        server = SshServer.start(
                home, List.of("Subsystem sftp internal-sftp", "ForceCommand internal-sftp", "MaxSessions 1000"));
        configuration = server.clientConfiguration("user", server.writeKnownHosts("host"), server.port());
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    @AfterEach
    void disconnect() {
        hosts.close();
    }

    @Override
    protected RepositoryStorage user() {
        PrintStream all = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Console console = new Console(new ByteArrayInputStream(new byte[0]), all, all, false, false, false);
        Output output = new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false);
        SftpLocation location = SftpLocation.of(
                new RepositoryAddress("sftp://node1" + directory.resolve("srv/repo") + "?ssh_config=" + configuration),
                Map.of());
        return new SftpStorage(
                location,
                location.address().key(),
                hosts.fileServer(location.login()),
                new LocalArchiveCache(directory, output),
                output);
    }

    @Override
    protected void leavePartialUpload(String archive) throws IOException {
        Path incoming = Files.createDirectories(directory.resolve("srv/repo/incoming"));
        Files.writeString(incoming.resolve(archive), "half");
    }
}
