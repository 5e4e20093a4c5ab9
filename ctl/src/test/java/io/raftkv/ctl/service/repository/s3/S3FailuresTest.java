package io.raftkv.ctl.service.repository.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.output.RemoteStorageException;
import io.raftkv.ctl.service.repository.s3.FakeS3.Response;
import io.raftkv.ctl.service.repository.storage.LocalArchiveCache;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how S3 failures are handled and reported to the user. An interceptor on the fake server either replaces a
 * response, or returns {@code null} to let the server handle the request.
 */
@Tag("slow")
final class S3FailuresTest {
    private static final String ARCHIVE = "b-20261122T020001Z.tar.gz";
    private static final String LOCK = "locks/one.json";
    private static final String DISPLAYED_LOCATION = "here";
    private static final String PASSWORD = "changeit";
    /** An archive size that requires a multipart upload with two parts. */
    private static final int ARCHIVE_BYTES = 20_000_000;

    @TempDir
    private Path home;

    private FakeS3 store;

    @BeforeEach
    void start() throws Exception {
        store = new FakeS3();
    }

    @AfterEach
    void stop() {
        store.close();
    }

    private CtlRun run(String address, String... command) {
        CtlRun.Setup setup = CtlRun.with(home);
        store.environment().forEach(setup::environment);
        List<String> all = new ArrayList<>(List.of(command));
        all.add(address);
        return setup.run(all.toArray(String[]::new));
    }

    private CtlRun init() {
        return run("s3://backups/raftkv", "repo", "init");
    }

    private static void assertFailed(CtlRun run, ExitCode code, String... expectedText) {
        assertThat(run.err()).contains(expectedText).doesNotContain("Exception", "software.amazon", "secret,");
        assertThat(run.code()).as(run.err()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "404 | NoSuchBucket | none | NOT_FOUND | there is no bucket 'backups' | aws s3 mb s3://backups",
                "400 | AuthorizationHeaderMalformed | region 'us-east-1' is wrong; expecting 'eu-central-1' | USAGE"
                        + " | is in another region: eu-central-1 | add region=eu-central-1",
                "403 | AccessDenied | Access Denied | ACCESS_DENIED | lack permission to list | s3:ListBucket",
                "403 | AccessDenied | not authorized to perform: kms:Decrypt on the resource | ACCESS_DENIED"
                        + " | kms:Decrypt on the resource | kms:GenerateDataKey",
                "403 | AccessDenied | with an explicit deny in a resource-based policy | ACCESS_DENIED"
                        + " | explicit deny in a resource-based policy | the bucket policy",
                "403 | InvalidObjectState | no | ACCESS_DENIED | in cold storage | restore-object",
                "400 | ExpiredToken | expired | ACCESS_DENIED | have expired | aws sso login",
                "403 | InvalidAccessKeyId | unknown | ACCESS_DENIED | does not recognize the access key | AWS_ACCESS_KEY_ID",
                "403 | SignatureDoesNotMatch | no | ACCESS_DENIED | the secret key does not match | AWS_SECRET_ACCESS_KEY",
                "403 | RequestTimeTooSkewed | no | REFUSED | this machine's clock differs | timedatectl",
                "501 | NotImplemented | no | FAILURE | HTTP 501 NotImplemented | try again later"
            })
    void shouldExplainS3Errors(
            int status, String error, String message, ExitCode code, String expectedText, String remedy) {
        store.intercept(request -> Response.error(status, error, message));

        assertFailed(init(), code, expectedText, "try:", remedy);
    }

    @ParameterizedTest
    @CsvSource({
        "403, AllAccessDisabled, All access has been disabled, ACCESS_DENIED",
        "400, SomethingElse, in its own words, FAILURE"
    })
    void shouldQuoteAnUnknownS3ErrorWithoutSuggestingARemedy(int status, String error, String message, ExitCode code) {
        store.intercept(request -> Response.error(status, error, message));

        CtlRun run = init();

        assertFailed(run, code, error + ": " + message);
        assertThat(run.err()).doesNotContain("try:");
    }

    @Test
    void shouldReportADeniedWriteAndAnExceededQuota() {
        store.intercept(request ->
                request.method().equals("PUT") ? Response.error(403, "AccessDenied", "Access Denied") : null);
        assertFailed(init(), ExitCode.NOT_WRITABLE, "lack permission to write to s3://backups/raftkv/", "s3:PutObject");

        store.intercept(request ->
                request.method().equals("PUT") ? Response.error(403, "QuotaExceeded", "Quota exceeded") : null);
        assertFailed(init(), ExitCode.NO_ROOM, "no space left in bucket backups", "backup prune");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "403 | QuotaExceeded | NO_ROOM | no space left in bucket backups",
                "400 | ExpiredToken | ACCESS_DENIED | have expired",
                "403 | AccessDenied | NOT_WRITABLE | allow s3:PutObject"
            })
    void shouldLeaveNoObjectsWhenUploadIsRejected(int status, String error, ExitCode code, String expectedText)
            throws Exception {
        assertThat(init().code()).isEqualTo(ExitCode.OK);
        Set<String> before = Set.copyOf(store.objects().keySet());
        try (FakeCluster cluster = FakeCluster.of(1)) {
            DataDirectoryFixture.create(home.resolve("data"), DataDirectoryFixture.CLUSTER, 60, 100);
            cluster.node(1).backupOf(home.resolve("data"), 60);
            cluster.node(1).applied(100);
            String[] backUp = {"backup", "create", "--endpoints", cluster.endpoints(), "--repo"};
            store.intercept(request -> request.uploadsPart() ? Response.error(status, error, error) : null);

            assertFailed(run("s3://backups/raftkv", backUp), code, expectedText);

            assertThat(store.pendingUploads()).isZero();
            assertThat(store.objects().keySet())
                    .filteredOn(key -> !key.endsWith("last-run.json"))
                    .containsExactlyInAnyOrderElementsOf(before);
            store.intercept(request -> null);
            assertThat(run("s3://backups/raftkv", backUp).code()).isEqualTo(ExitCode.OK);
        }
    }

    @Test
    void shouldDetectNonS3Endpoint() {
        store.intercept(request -> new Response(200, "<!DOCTYPE html><html><body>Sign in<br></body></html>"));
        assertFailed(init(), ExitCode.USAGE, "does not appear to be an S3 endpoint", "not the web console");

        store.intercept(request -> new Response(405, "<html><body>Method not allowed</body></html>"));
        assertFailed(init(), ExitCode.USAGE, "does not appear to be an S3 endpoint");
    }

    @Test
    void shouldExplainConnectionFailures() throws Exception {
        store.intercept(request -> Response.CLOSE_CONNECTION);
        assertFailed(init(), ExitCode.FAILURE, "sent an incomplete response", "run the command again");

        CtlRun closed = run(
                "s3://backups?endpoint=http://127.0.0.1:"
                        + FreePortFinder.choose(1).get(0),
                "repo",
                "init");
        assertFailed(closed, ExitCode.FAILURE, "is unreachable: Connection refused");
    }

    /** Most plain HTTP servers respond to a TLS handshake with 400 Bad Request. */
    @Test
    void shouldReportEndpointWithoutTls() throws Exception {
        try (ServerSocket plain = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            Thread responses = new Thread(() -> {
                while (!plain.isClosed()) {
                    try (Socket client = plain.accept()) {
                        client.getInputStream().read();
                        client.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
                    } catch (IOException closed) {
                        return;
                    }
                }
            });
            responses.start();

            CtlRun secure = run("s3://backups?endpoint=127.0.0.1:" + plain.getLocalPort(), "repo", "init");

            assertFailed(
                    secure,
                    ExitCode.FAILURE,
                    "cannot establish a TLS connection to https://127.0.0.1",
                    "endpoint=http://");
        }
    }

    @Test
    void shouldTrustOnlyCaGivenInAddress() throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 10);
        server.setHttpsConfigurator(new HttpsConfigurator(selfSignedContext()));
        try (FakeS3 secure = new FakeS3(server)) {
            CtlRun unknown = run("s3://backups?endpoint=" + secure.url(), "repo", "init");
            assertFailed(
                    unknown, ExitCode.FAILURE, "the certificate of https://127.0.0.1", "is not trusted", "ca_file=");

            String withCaFile = "s3://backups?endpoint=" + secure.url() + "&ca_file=";
            Path otherCa = Files.writeString(
                    home.resolve("other-ca.pem"), TestAuthority.named("other").pem());
            assertFailed(run(withCaFile + otherCa, "repo", "init"), ExitCode.FAILURE, "is not trusted");

            CtlRun trusted = run(withCaFile + home.resolve("ca.pem"), "repo", "init");
            assertThat(trusted.code()).isEqualTo(ExitCode.OK);
        }
    }

    /** Creates the server's self-signed certificate, and exports it to {@code ca.pem}. */
    private SSLContext selfSignedContext() throws Exception {
        keytool("-genkeypair -keyalg EC -alias s3 -dname CN=s3 -ext SAN=ip:127.0.0.1");
        keytool("-exportcert -rfc -alias s3 -file ca.pem");
        KeyStore keys = KeyStore.getInstance(home.resolve("s3.p12").toFile(), PASSWORD.toCharArray());
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(keys, PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(factory.getKeyManagers(), null, null);
        return context;
    }

    private void keytool(String arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of(arguments.split(" ")));
        command.addAll(List.of("-keystore", "s3.p12", "-storetype", "PKCS12", "-storepass", PASSWORD));
        Process process = new ProcessBuilder(command).directory(home.toFile()).start();
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void shouldReportMissingCredentialsAndInvalidSettings() {
        CtlRun none = CtlRun.with(home).run("repo", "init", "s3://backups?endpoint=" + store.url());
        assertFailed(none, ExitCode.ACCESS_DENIED, "no S3 credentials were found", "aws configure");

        assertFailed(
                run("s3://backups?profile=night", "repo", "init"),
                ExitCode.NOT_FOUND,
                "there is no profile 'night'",
                "aws configure --profile night");
        CtlRun secret = run("s3://backups?secret_key=hunter2", "repo", "init");
        assertFailed(secret, ExitCode.USAGE, "unknown setting 'secret_key'", "credentials belong in an AWS profile");
        assertThat(secret.err()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "aws_access_key_id = AK | 'aws_secret_access_key' was not configured",
                "credential_process = /bin/false | get-caller-identity --profile night",
                "login_session = arn:aws:iam::012345678910:user/me | export-credentials",
            })
    void shouldReportProfileWithoutCredentials(String line, String expectedText) throws Exception {
        Path config = Files.writeString(home.resolve("config"), "[profile night]\nregion = eu-west-1\n" + line + "\n");

        CtlRun named = run("s3://backups?profile=night&config_file=" + config, "repo", "init");

        assertFailed(named, ExitCode.ACCESS_DENIED, "profile 'night'", expectedText);
    }

    private S3Storage openStorage() {
        return openStorage("");
    }

    private S3Storage openStorage(String settings) {
        return S3Storage.open(
                new RepositoryAddress("s3://backups/raftkv" + settings),
                store.environment(),
                DISPLAYED_LOCATION,
                new LocalArchiveCache(home, S3StorageTest.discardedOutput()));
    }

    private byte[] publish(S3Storage storage) throws Exception {
        byte[] bytes = new byte[ARCHIVE_BYTES];
        new Random(1).nextBytes(bytes);
        Files.write(storage.stage(ARCHIVE), bytes);
        storage.uploadStaged(ARCHIVE);
        storage.publish(ARCHIVE);
        return bytes;
    }

    @Test
    void shouldRetryInterruptedPartUpload() throws Exception {
        AtomicInteger parts = new AtomicInteger();
        store.intercept(
                request -> request.uploadsPart() && parts.incrementAndGet() == 1 ? Response.CLOSE_CONNECTION : null);

        byte[] bytes = publish(openStorage());

        assertThat(store.objects().get("raftkv/" + ARCHIVE)).isEqualTo(bytes);
        // The archive has two parts, and one of them is sent twice.
        assertThat(parts).hasValue(3);
    }

    /** S3 sends the status line before it completes a multipart upload, so an error can appear in a 200 response. */
    @Test
    void shouldDetectErrorInBodyOfOkResponse() throws Exception {
        store.intercept(request -> request.completesUpload()
                ? Response.error(200, "InternalError", "We encountered an internal error")
                : null);
        S3Storage storage = openStorage();

        assertThatThrownBy(() -> publish(storage)).isInstanceOf(RemoteStorageException.class);

        storage.discard(ARCHIVE);
        assertThat(store.objects()).isEmpty();
        assertThat(store.pendingUploads()).isZero();
    }

    @Test
    void shouldAcceptCompletedUploadWhoseResponseWasLost() throws Exception {
        store.intercept(request -> {
            if (!request.completesUpload()) {
                return null;
            }
            if (store.pendingUploads() > 0) {
                store.complete(request.key(), request.query().get("uploadId"));
                return Response.CLOSE_CONNECTION;
            }
            return Response.error(404, "NoSuchUpload", "The specified upload does not exist");
        });

        byte[] bytes = publish(openStorage());

        assertThat(store.objects().get("raftkv/" + ARCHIVE)).isEqualTo(bytes);
    }

    /** The fake server's ETag is not a checksum, so the upload is verified by reading the archive back. */
    @Test
    void shouldDeleteArchiveThatDiffersFromUploadedData() throws Exception {
        S3Storage storage = openStorage();
        store.intercept(request -> {
            if (request.method().equals("GET") && request.key().endsWith(ARCHIVE)) {
                store.objects().get(request.key())[ARCHIVE_BYTES - 1]++;
            }
            return null;
        });

        assertThatThrownBy(() -> publish(storage)).hasMessageContaining("does not match the uploaded data");

        assertThat(store.objects()).isEmpty();
    }

    /** Simulates an attacker who used the backup credentials to delete and overwrite objects. */
    @Test
    void shouldReadBucketAsOfEarlierTime() throws Exception {
        S3Storage present = openStorage();
        present.put("catalogue/a.json", "first".getBytes(US_ASCII));
        byte[] bytes = publish(present);
        String then = Instant.now().toString();
        Await.that(
                "the clock advances", Duration.ofSeconds(5), () -> Instant.now().isAfter(Instant.parse(then)));
        present.put("catalogue/a.json", "second".getBytes(US_ASCII));
        present.put("catalogue/b.json", "second".getBytes(US_ASCII));
        present.delete(ARCHIVE);
        assertThat(present.list("")).noneMatch(item -> item.name().equals(ARCHIVE));

        S3Storage past = openStorage("?as_of=" + then);

        assertThat(past.readAll("catalogue", name -> true)).containsOnlyKeys("a.json");
        assertThat(past.read("catalogue/a.json")).contains("first".getBytes(US_ASCII));
        assertThat(past.read("catalogue/b.json")).isEmpty();
        assertThat(past.file(ARCHIVE)).hasBinaryContent(bytes);
        assertThatThrownBy(() -> past.put("catalogue/a.json", bytes))
                .isInstanceOfSatisfying(
                        RemoteStorageException.class,
                        e -> assertThat(e.exitCode()).isEqualTo(ExitCode.NOT_WRITABLE));
    }

    @Test
    void shouldReleaseALockWhoseRetriedWriteCreatedTwoVersions() throws Exception {
        store.intercept(request -> {
            store.intercept(later -> null);
            store.addVersion(request.key(), new byte[1]);
            return Response.error(500, "InternalError", "We encountered an internal error");
        });
        S3Storage storage = openStorage();
        assertThat(storage.create(LOCK, new byte[1])).isTrue();

        storage.delete(LOCK);

        assertThat(store.objects()).isEmpty();
    }

    /** A lock expires after five minutes, so a lock that was last written four minutes ago must be renewed first. */
    @Test
    void shouldRewriteALockBeforeRelyingOnItAfterASuspension() throws Exception {
        S3Storage storage = openStorage();
        storage.create(LOCK, new byte[1]);
        store.takeRequests();
        store.increaseObjectAge(Duration.ofMinutes(4));

        assertThat(storage.confirm(LOCK, new byte[1])).isTrue();

        assertThat(store.takeRequests()).anyMatch(request -> request.startsWith("PUT raftkv/" + LOCK));
    }

    @Test
    void shouldNotConfirmARevokedLockThatADelayedWriteRecreated() throws Exception {
        S3Storage storage = openStorage();
        storage.create(LOCK, new byte[1]);
        Map<String, byte[]> delayed = Map.copyOf(store.objects());
        openStorage().revoke(LOCK);
        delayed.forEach(store::addVersion);

        assertThat(storage.confirm(LOCK, new byte[1])).isFalse();
    }

    @Test
    void shouldNotMistakeARejectedLookupForAMissingArchive() {
        store.intercept(request -> Response.error(400, "ExpiredToken", "expired"));

        assertThatThrownBy(() -> openStorage().size(ARCHIVE)).hasMessageContaining("have expired");
    }

    /** Otherwise, after one backup is killed, the missing permission would make all later backups fail. */
    @Test
    void shouldContinueWithoutPermissionToAbortUploads() throws Exception {
        S3Storage killed = openStorage();
        Files.write(killed.stage(ARCHIVE), new byte[1]);
        killed.uploadStaged(ARCHIVE);
        AtomicInteger deniedAborts = new AtomicInteger();
        store.intercept(request -> {
            if (!request.abortsUpload()) {
                return null;
            }
            deniedAborts.incrementAndGet();
            return Response.error(403, "AccessDenied", "Access Denied");
        });

        assertThatCode(() -> openStorage().discard(ARCHIVE)).doesNotThrowAnyException();

        assertThat(deniedAborts).hasValue(1);
    }

    /** A killed backup's uploads must be listed before they can be aborted, which is a separate permission. */
    @Test
    void shouldContinueWithoutPermissionToListUploads() throws Exception {
        store.intercept(request ->
                request.query().containsKey("uploads") ? Response.error(403, "AccessDenied", "Access Denied") : null);

        assertThatCode(() -> openStorage().discard(ARCHIVE)).doesNotThrowAnyException();
    }
}
