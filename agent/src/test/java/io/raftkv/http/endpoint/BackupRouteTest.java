package io.raftkv.http.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.LogPosition;
import io.raftkv.http.Await;
import io.raftkv.http.FakeBackup;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.node.ParentBackup;
import io.raftkv.node.ReadConsistency;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code GET /admin/backup}. A truncated backup must never look complete, and slow or concurrent clients must not
 * tie up the node.
 */
@Tag("slow")
final class BackupRouteTest {
    /** A backup of this many 100 kB pieces exceeds the socket buffers, so it blocks until the client reads. */
    private static final int LARGE_BACKUP_PIECES = 2_000;

    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = new TestServer().start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldStreamArchiveWithDigestTrailer() throws Exception {
        FakeBackup backup = new FakeBackup(30);
        server.node.backup = () -> backup;
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        for (int number = 0; number < 30; number++) {
            expected.write(FakeBackup.piece(number));
        }
        HttpURLConnection connection = open("/admin/backup");
        assertThat(connection.getInputStream().readAllBytes()).isEqualTo(expected.toByteArray());
        assertThat(connection.getHeaderField(BackupEndpoint.NAME)).isEqualTo(backup.name());
        assertThat(connection.getHeaderField(BackupEndpoint.LAST)).isEqualTo("77");
        assertThat(connection.getHeaderField(BackupEndpoint.CONTENT_BYTES)).isEqualTo("3000000");
        assertThat(server.node.backupConsistency).isEqualTo(ReadConsistency.LINEARIZABLE);
        requireClosed(backup);
        awaitMetric("raftkv_backup_streams_total{result=\"success\"} 1.0");
        awaitMetric("raftkv_backup_streamed_bytes_total 3000000.0");

        String digest =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(expected.toByteArray()));
        assertThat(getRawResponse("/admin/backup"))
                .endsWith("\r\n0\r\n" + BackupEndpoint.SHA256 + ": " + digest + "\r\n\r\n");
    }

    @Test
    void shouldAbortConnectionOnMidStreamFailure() throws IOException {
        FakeBackup backup = new FakeBackup(10);
        backup.failure = new ApiException(ErrorCode.SUPERSEDED, "fenced");
        server.node.backup = () -> backup;
        assertThatThrownBy(() -> open("/admin/backup").getInputStream().readAllBytes())
                .isInstanceOf(IOException.class);
        requireClosed(backup);
        awaitMetric("raftkv_backup_streams_total{result=\"failure\"} 1.0");
        assertThat(getRawResponse("/admin/backup"))
                .doesNotContain("\r\n0\r\n")
                .doesNotContain(BackupEndpoint.SHA256 + ": ");
    }

    @Test
    void shouldReturnErrorWhenBackupCannotStart() throws IOException {
        server.node.backup = () -> {
            throw new ApiException(ErrorCode.SUPERSEDED, "the cluster went on without this node");
        };
        try (RawClient client = server.client()) {
            RawClient.Answer response = client.get("/admin/backup?consistency=stale");
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.text()).contains("SUPERSEDED").contains("went on without");
        }
        assertThat(server.node.backupConsistency).isEqualTo(ReadConsistency.STALE);
    }

    @Test
    void shouldRequireCompleteParentParametersForIncrementalBackup() throws IOException {
        server.node.backup = () -> new FakeBackup(1);
        String id = "00000000-0000-4000-8000-000000000002";
        String complete = "/admin/backup?parent=b-1&cluster_id=" + id + "&epoch=7&after_term=3&after_index=12345678901";
        assertThat(open(complete).getResponseCode()).isEqualTo(200);
        assertThat(server.node.backupContinued)
                .contains(new ParentBackup("b-1", UUID.fromString(id), 7, new LogPosition(3, 12_345_678_901L)));
        try (RawClient client = server.client()) {
            RawClient.Answer incomplete = client.get(complete.replace("&epoch=7", ""));
            assertThat(incomplete.status()).isEqualTo(400);
            assertThat(incomplete.text()).contains("also needs epoch");
            assertThat(client.get(complete.replace("b-1", "..%2Fb")).status()).isEqualTo(400);
            assertThat(client.get(complete.replace(id, "one")).status()).isEqualTo(400);
            assertThat(client.get(complete.replace("=7", "=-7")).status()).isEqualTo(400);
        }
    }

    @Test
    void shouldSummarizeRepeatedIncrementalBackupsInTheAuditLog() throws IOException {
        server.node.backup = () -> new FakeBackup(1);
        for (int i = 0; i < 5; i++) {
            getRawResponse(
                    "/admin/backup?parent=b-1&cluster_id=" + new UUID(0, 2) + "&epoch=7&after_term=3&after_index=" + i);
            awaitMetric("raftkv_backup_streams_running 0.0");
        }
        getRawResponse("/admin/backup");

        try (RawClient client = server.client()) {
            // Newest first: the summary of four repeated requests, the full backup, and the first incremental backup.
            assertThat(client.get("/admin/audit").json().path("entries"))
                    .extracting(entry -> entry.at("/target/requests").asInt(1))
                    .containsExactly(4, 1, 1);
        }
    }

    @Test
    void shouldStartFromOldestStateOnRequest() throws IOException {
        server.node.backup = () -> new FakeBackup(1);
        assertThat(open("/admin/backup?from=oldest&consistency=stale").getResponseCode())
                .isEqualTo(200);
        assertThat(server.node.pastBackupConsistency).isEqualTo(ReadConsistency.STALE);
        try (RawClient client = server.client()) {
            assertThat(client.get("/admin/backup?from=yesterday").text()).contains("must be oldest");
            String continued = "&parent=b-1&cluster_id=00000000-0000-4000-8000-000000000002&epoch=7&after_term=3"
                    + "&after_index=9";
            assertThat(client.get("/admin/backup?from=oldest" + continued).status())
                    .isEqualTo(400);
        }
    }

    @Test
    void shouldDisconnectStalledClient() throws IOException {
        FakeBackup backup = new FakeBackup(LARGE_BACKUP_PIECES);
        server.node.backup = () -> backup;
        try (Socket socket = request("/admin/backup?stall=1")) {
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            requireClosed(backup);
            awaitMetric("raftkv_backup_streams_running 0.0");
        }
    }

    /** A client may stall for longer than the idle timeout, which applies again once the response is complete. */
    @Test
    void shouldHonorRequestedStallTimeout() throws Exception {
        server.close();
        server = new TestServer();
        server.idleTimeout = Duration.ofMillis(300);
        server.start();
        // The backup is larger than both sockets' buffers.
        server.node.backup = () -> new FakeBackup(300);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(15_000);
            socket.getOutputStream()
                    .write("GET /admin/backup?stall=600 HTTP/1.1\r\nHost: localhost\r\n\r\n"
                            .getBytes(StandardCharsets.ISO_8859_1));
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            // Stall for four idle timeouts, measured by waiting for the server to close idle connections.
            for (int times = 0; times < 4; times++) {
                try (RawClient idle = server.client()) {
                    assertThat(idle.isClosedByServer()).isTrue();
                }
            }
            byte[] rest = socket.getInputStream().readAllBytes();
            assertThat(rest).hasSizeGreaterThan(30_000_000);
            assertThat(new String(rest, rest.length - 200, 200, StandardCharsets.ISO_8859_1))
                    .contains("\r\n0\r\n" + BackupEndpoint.SHA256 + ": ");
        }
    }

    @Test
    void shouldReleaseBackupWhenClientDisconnects() throws IOException {
        FakeBackup backup = new FakeBackup(LARGE_BACKUP_PIECES);
        server.node.backup = () -> backup;
        try (Socket socket = request("/admin/backup")) {
            assertThat(socket.getInputStream().read()).isEqualTo('H');
        }
        requireClosed(backup);
    }

    @Test
    void shouldAllowAtMostTwoConcurrentBackups() throws IOException {
        server.node.backup = () -> new FakeBackup(LARGE_BACKUP_PIECES);
        try (Socket first = request("/admin/backup");
                Socket second = request("/admin/backup")) {
            assertThat(first.getInputStream().read()).isEqualTo('H');
            assertThat(second.getInputStream().read()).isEqualTo('H');
            try (RawClient client = server.client()) {
                RawClient.Answer response = client.get("/admin/backup");
                assertThat(response.status()).isEqualTo(503);
                assertThat(response.header("Retry-After")).isNotBlank();
                assertThat(response.text()).contains("OVERLOADED");
            }
        }
        awaitMetric("raftkv_backup_streams_running 0.0");
        server.node.backup = () -> new FakeBackup(1);
        assertThat(open("/admin/backup").getResponseCode()).isEqualTo(200);
    }

    @Test
    void shouldThrottleToRequestedRate() throws IOException {
        server.node.backup = () -> new FakeBackup(6);
        long begun = System.nanoTime();
        assertThat(open("/admin/backup?rate=1000").getInputStream().readAllBytes())
                .hasSize(600_000);
        assertThat(System.nanoTime() - begun).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(400));
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) new URL(server.url() + path).openConnection();
        connection.setReadTimeout(15_000);
        return connection;
    }

    private Socket request(String path) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(15_000);
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                        .getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    /** Returns everything that the server sends until the connection ends, including the chunk framing. */
    private String getRawResponse(String path) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (Socket socket = request(path)) {
            InputStream in = socket.getInputStream();
            byte[] buffer = new byte[64 << 10];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                all.write(buffer, 0, count);
            }
        } catch (SocketException cut) {
            // A reset also ends the response.
        }
        return all.toString(StandardCharsets.ISO_8859_1);
    }

    private static void requireClosed(FakeBackup backup) {
        try {
            assertThat(backup.closed.await(15, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void awaitMetric(String line) {
        Await.that(() -> {
            try (RawClient client = server.client()) {
                return client.get("/metrics").text().contains(line);
            } catch (IOException e) {
                return false;
            }
        });
    }
}
