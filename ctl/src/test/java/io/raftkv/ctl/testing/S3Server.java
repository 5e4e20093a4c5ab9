package io.raftkv.ctl.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Runs S3Proxy, an S3-compatible server that is backed by a local directory, as a separate process. With
 * {@code -Draftkv.s3=URL}, the shared instance uses an existing server instead, which must accept the same credentials.
 */
public final class S3Server implements AutoCloseable {
    private static final Path JAR = Path.of("target/s3proxy/s3proxy.jar");
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(1);
    private static final String KEY = "local-identity";
    private static final String SECRET = "local-credential";
    private static final String REGION = "us-east-1";

    private static S3Server shared;

    private final Path directory;
    private final URI endpoint;
    private Process process;

    private S3Server(Path directory, URI endpoint) {
        this.directory = directory;
        this.endpoint = endpoint;
    }

    /** Returns the server that all tests in this JVM share. It is stopped when the JVM exits. */
    public static synchronized S3Server shared() throws Exception {
        if (shared == null) {
            String externalUrl = System.getProperty("raftkv.s3", "");
            shared = externalUrl.isEmpty()
                    ? start(Files.createTempDirectory("raftkv-s3"))
                    : new S3Server(Path.of("/none"), URI.create(externalUrl));
            Runtime.getRuntime().addShutdownHook(new Thread(shared::stopAndDelete));
        }
        return shared;
    }

    private void stopAndDelete() {
        try {
            if (process != null) {
                kill();
                new LocalDisk().deleteTree(directory);
            }
        } catch (IOException | InterruptedException e) {
            System.err.println(directory + " could not be cleaned up: " + e);
        }
    }

    /**
     * @param directory the directory for the buckets, which survive a kill of the server
     */
    public static S3Server start(Path directory) throws Exception {
        S3Server server = new S3Server(
                directory,
                URI.create("http://127.0.0.1:" + FreePortFinder.choose(1).get(0)));
        server.startAgain();
        return server;
    }

    public void startAgain() throws Exception {
        assertThat(JAR).as("the S3Proxy jar, which mvn test downloads").exists();
        Path settings = directory.resolve("s3proxy.conf");
        Path buckets = Files.createDirectories(directory.resolve("buckets"));
        Files.writeString(
                settings,
                "s3proxy.endpoint=" + endpoint + "\ns3proxy.authorization=aws-v2-or-v4\ns3proxy.identity=" + KEY
                        + "\ns3proxy.credential=" + SECRET
                        + "\njclouds.provider=filesystem-nio2\njclouds.filesystem.basedir=" + buckets + "\n");
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-Xmx200m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-jar",
                        JAR.toString(),
                        "--properties",
                        settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("s3proxy.log").toFile())
                .start();
        Await.that("S3Proxy listens", STARTUP_TIMEOUT, this::isListening);
    }

    private boolean isListening() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()));
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /**
     * Returns the AWS environment variables for this server. They also disable the instance metadata service and the
     * user's AWS configuration files.
     */
    public Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL_S3",
                endpoint.toString(),
                "AWS_ACCESS_KEY_ID",
                KEY,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_REGION",
                REGION,
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "AWS_CONFIG_FILE",
                "/dev/null",
                "AWS_SHARED_CREDENTIALS_FILE",
                "/dev/null");
    }

    public S3Client client() {
        return S3Client.builder()
                .endpointOverride(endpoint)
                .region(Region.of(REGION))
                .forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET)))
                .httpClient(UrlConnectionHttpClient.create())
                .overrideConfiguration(options ->
                        options.defaultProfileFile(ProfileFile.aggregator().build()))
                .build();
    }

    /**
     * Returns a self-contained repository address for the bucket, and writes the credentials file that it refers to.
     */
    public String address(String bucket, Path home) throws IOException {
        Path credentials = home.resolve("s3-credentials");
        Files.writeString(
                credentials, "[test]\naws_access_key_id = " + KEY + "\naws_secret_access_key = " + SECRET + "\n");
        return "s3://" + bucket + "/raftkv?endpoint=" + endpoint + "&region=" + REGION
                + "&profile=test&credentials_file=" + credentials + "&config_file=/dev/null";
    }

    /** Creates a bucket with a unique name for a single test. */
    public String newBucket() {
        String name = "raftkv-" + UUID.randomUUID();
        client().createBucket(create -> create.bucket(name));
        return name;
    }

    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
