package io.raftkv.ctl.feature.backup.create;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.cli.ExtensionRegistry;
import io.raftkv.ctl.cli.GlobalOptions;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how continuous backup recovers from rejected S3 credentials. The fake S3 accepts only the key "new". */
final class FollowRecoveryTest {
    private static final int LONG_OUTAGE_ATTEMPTS = 20;

    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>();
    private HttpServer server;
    private ReopenableStorage storage;
    private FollowRecovery recovery;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                boolean valid =
                        exchange.getRequestHeaders().getFirst("Authorization").contains("Credential=new/");
                String body = valid ? "<ListBucketResult/>" : "<Error><Code>InvalidAccessKeyId</Code></Error>";
                exchange.sendResponseHeaders(valid ? 200 : 403, body.length());
                exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
        server.start();
        environment.putAll(Map.of(
                "HOME",
                home.toString(),
                "TMPDIR",
                Files.createDirectory(home.resolve("tmp")).toString(),
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + server.getAddress().getPort(),
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE",
                home.resolve("credentials").toString(),
                "AWS_ACCESS_KEY_ID",
                "old",
                "AWS_SECRET_ACCESS_KEY",
                "secret"));
        writeProfile("old");
    }

    @AfterEach
    void stop() {
        server.stop(0);
        storage.close();
    }

    @Test
    void shouldWaitForARotatedKeyWithoutLeakingThreadsOrFiles() throws IOException {
        open("s3://backups/raftkv?profile=backup");
        int threads = Thread.activeCount();

        failRepeatedly();
        writeProfile("new");

        assertThat(attempt()).isTrue();
        assertThat(Thread.activeCount()).isLessThan(threads + LONG_OUTAGE_ATTEMPTS / 2);
        storage.close();
        assertThat(home.resolve("tmp")).isEmptyDirectory();
    }

    @Test
    void shouldSurviveAHalfWrittenProfile() throws IOException {
        open("s3://backups/raftkv?profile=backup");

        Files.writeString(home.resolve("credentials"), "[bac");
        failRepeatedly();
        writeProfile("new");

        assertThat(attempt()).isTrue();
    }

    @Test
    void shouldExitIfTheRejectedKeyIsInTheEnvironment() {
        open("s3://backups/raftkv");

        assertThatThrownBy(this::failRepeatedly)
                .hasMessageContaining("does not recognize the access key")
                .isInstanceOfSatisfying(
                        CtlException.class,
                        e -> assertThat(e.remedy().orElseThrow()).contains("AWS_ACCESS_KEY_ID"));
    }

    private void open(String url) {
        PrintStream unread = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Console console = new Console(InputStream.nullInputStream(), unread, unread, false, false, false);
        Output output = new Output(console, OutputFormat.TABLE, Verbosity.NORMAL, false);
        Invocation invocation = new Invocation(ExtensionRegistry.EMPTY, new GlobalOptions(), environment, output);
        RepositoryAddress address = new RepositoryAddress(url);
        storage = new ReopenableStorage(invocation, address);
        recovery = new FollowRecovery(storage::reopen, new EnvironmentCredentials(invocation, address)::rejectedBy);
    }

    private void writeProfile(String key) throws IOException {
        Files.writeString(
                home.resolve("credentials"),
                "[backup]\naws_access_key_id = " + key + "\naws_secret_access_key = secret\n");
    }

    private void failRepeatedly() {
        for (int count = 0; count < LONG_OUTAGE_ATTEMPTS; count++) {
            assertThat(attempt()).isFalse();
        }
    }

    /** Behaves like an idle cluster's daily backup, which fails in the background while the steps succeed. */
    private boolean attempt() {
        try {
            recovery.stepSucceeded();
            recovery.reopenIfDue();
            Files.writeString(storage.current().stage("archive"), "changes");
            storage.current().list("");
            return true;
        } catch (IOException | CtlException e) {
            recovery.failed(e);
            recovery.requireRecoverable();
            return false;
        }
    }
}
