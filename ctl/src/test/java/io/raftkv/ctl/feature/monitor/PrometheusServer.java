package io.raftkv.ctl.feature.monitor;

import io.raftkv.ctl.base.client.PrometheusClient;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real Prometheus on loopback. Its binaries come from PATH or from Debian's package, which is only unpacked, because
 * installing it would start a service.
 */
final class PrometheusServer implements AutoCloseable {
    private static final Path UNPACKED = Path.of("target/prometheus").toAbsolutePath();
    /** Updates the package lists if the download fails, as it does on a new machine. */
    private static final String UNPACK = """
            apt-get -qq download prometheus || { apt-get -qq update && apt-get -qq download prometheus; } &&
                dpkg -x prometheus_*.deb . && rm prometheus_*.deb
            """;

    private static final Duration START_MAX = Duration.ofMinutes(1);

    private final Process process;
    private final String url;

    private PrometheusServer(Process process, String url) {
        this.process = process;
        this.url = url;
    }

    static PrometheusServer start(Path configuration, Path directory) throws Exception {
        int port = FreePortFinder.choose(1).get(0);
        String url = "http://127.0.0.1:" + port;
        Process process = new ProcessBuilder(
                        program("prometheus"),
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.enable-lifecycle",
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("prometheus.log").toFile())
                .start();
        PrometheusServer server = new PrometheusServer(process, url);
        Await.that("Prometheus answers", START_MAX, server::responds);
        return server;
    }

    private boolean responds() {
        try (PrometheusClient client = new PrometheusClient(url, ClientTlsFiles.NONE, Duration.ofSeconds(1))) {
            client.targets();
            return true;
        } catch (CtlException notYet) {
            return false;
        }
    }

    /** Reloads the configuration. */
    void reload() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/-/reload"))
                .POST(BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new AssertionError(response.body());
        }
    }

    String url() {
        return url;
    }

    /** Runs a Prometheus tool, requires the given exit status, and returns the output. */
    static String run(int status, Path input, String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(program(program)));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        if (input != null) {
            builder.redirectInput(input.toFile());
        }
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes());
        if (process.waitFor() != status) {
            throw new AssertionError(command + " ended with " + process.exitValue() + ": " + output);
        }
        return output;
    }

    private static String program(String name) throws IOException, InterruptedException {
        boolean onPath = Stream.of(System.getenv("PATH").split(":"))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
        if (onPath) {
            return name;
        }
        Path unpacked = UNPACKED.resolve("usr/bin").resolve(name);
        if (!Files.isExecutable(unpacked)) {
            Files.createDirectories(UNPACKED);
            Process unpacking = new ProcessBuilder("sh", "-c", UNPACK)
                    .directory(UNPACKED.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(unpacking.getInputStream().readAllBytes());
            if (unpacking.waitFor() != 0) {
                throw new AssertionError("install Prometheus: there is none on PATH, and Debian's package cannot be"
                        + " unpacked: " + output);
            }
        }
        return unpacked.toString();
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        process.waitFor();
    }
}
