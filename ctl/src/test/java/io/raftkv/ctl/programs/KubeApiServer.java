package io.raftkv.ctl.programs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.tls.PortTlsFiles;
import io.raftkv.tls.TlsCredentials;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A real Kubernetes API server on loopback, and a client for it. */
final class KubeApiServer {
    private static final String TOKEN = "test-token";

    private final ProgramHost host;
    private final int port = FreePorts.next();
    private final String url = "https://127.0.0.1:" + port;
    private final String kubeconfig;
    private final HttpClient client;
    private final RunningProgram process;

    /** Starts the server and waits until it is ready. */
    KubeApiServer(ProgramHost host, List<String> storageFlags, String... otherFlags) throws Exception {
        this.host = host;
        if (!Files.exists(host.path("server.key"))) {
            host.write("tokens.csv", TOKEN + ",admin,1,system:masters\n");
            host.shell(
                            "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.crt")
                    .succeed();
        }
        kubeconfig = "--kubeconfig=" + host.write("kubeconfig-" + port, """
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: server.crt}}]
                users: [{name: test, user: {token: %s}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """.formatted(url, TOKEN));
        PortTlsFiles files = PortTlsFiles.ofHttp(
                host.path("server.crt"), host.path("server.key"), Optional.of(host.path("server.crt")));
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(TlsCredentials.read(files).context())
                .build();
        List<String> command = new ArrayList<>(InstalledPrograms.kubernetes("kube-apiserver"));
        command.addAll(List.of(
                "--secure-port=" + port,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--service-cluster-ip-range=127.1.0.0/24",
                "--tls-cert-file=server.crt",
                "--tls-private-key-file=server.key",
                "--token-auth-file=tokens.csv",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=server.key",
                "--service-account-signing-key-file=server.key"));
        command.addAll(storageFlags);
        process = host.start(Map.of(), command, otherFlags);
        process.await(
                "the API server is ready",
                () -> succeeds("GET", "/readyz", "") && succeeds("GET", "/api/v1/namespaces/default", ""));
    }

    RunningProgram process() {
        return process;
    }

    /** Starts a controller manager, which exits if it cannot renew its leader lease. */
    RunningProgram startControllerManager() throws IOException {
        return host.start(
                Map.of(),
                InstalledPrograms.kubernetes("kube-controller-manager"),
                kubeconfig,
                "--secure-port=0",
                "--controllers=deployment,replicaset,serviceaccount,namespace,garbagecollector");
    }

    RunningProgram startScheduler() throws IOException {
        return host.start(Map.of(), InstalledPrograms.kubernetes("kube-scheduler"), kubeconfig, "--secure-port=0");
    }

    /** Runs kubectl with space-separated arguments, and returns its output. */
    String kubectl(String arguments) throws Exception {
        return host.start(Map.of(), InstalledPrograms.kubernetes("kubectl"), (kubeconfig + " " + arguments).split(" "))
                .succeed();
    }

    /** Requires a successful response, and returns its body. */
    JsonNode call(String method, String path, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request(method, path, json), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(method + " " + path + ": " + response.body());
        }
        return response.body().startsWith("{")
                ? Json.mapper().readTree(response.body())
                : TextNode.valueOf(response.body());
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return call("GET", path, "");
    }

    boolean succeeds(String method, String path, String json) throws InterruptedException {
        try {
            call(method, path, json);
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    /** Returns the events after a resource version. The server ends the stream after a few seconds. */
    Stream<String> watch(String path, long version) throws IOException, InterruptedException {
        return client.send(
                        request(
                                "GET",
                                path + "?watch=1&allowWatchBookmarks=true&timeoutSeconds=5&resourceVersion=" + version,
                                ""),
                        HttpResponse.BodyHandlers.ofLines())
                .body();
    }

    static String configMap(String name, String value) {
        return "{\"metadata\":{\"name\":\"%s\"},\"data\":{\"value\":\"%s\"}}".formatted(name, value);
    }

    private HttpRequest request(String method, String path, String json) {
        return HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(30))
                .header("Authorization", "Bearer " + TOKEN)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
    }
}
