package io.raftkv.ctl.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.client.Requests.ClusterGuard;
import io.raftkv.ctl.client.SocketTransport.HttpCall;
import io.raftkv.ctl.client.SocketTransport.HttpReply;
import io.raftkv.ctl.context.Context.TlsFiles;
import io.raftkv.ctl.context.RepositoryAddress;
import io.raftkv.ctl.output.CtlException;
import java.io.Closeable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Prometheus server, as far as its HTTP API tells what it watches. It changes nothing there. */
public final class PrometheusClient implements Closeable {
    private static final Pattern URL = Pattern.compile("(?:((?i)https?)://)?(?:(.*)@)?([^/@]+?)(?::(\\d{1,5}))?(/.*)?");
    private static final String EXAMPLE = "--prometheus https://HOST:PORT/PATH";

    private final Endpoint endpoint;
    /** Where its API begins, when it is not at the root of its host. */
    private final String path;

    private final Map<String, String> headers;
    private final SocketTransport transport;
    private final Requests requests;
    private final Duration timeout;

    /** @param url as a browser takes it, also with a path and with {@code user:password@}; or only a host or a port */
    public PrometheusClient(String url, TlsFiles tls, Duration timeout) {
        Matcher parts = URL.matcher(url.strip().replaceFirst("^:?(\\d{1,5})$", "localhost:$1"));
        if (!parts.matches()) {
            // Without the text, which may hold a password.
            throw new CtlException(ExitCode.USAGE, "this is not the URL of a Prometheus server", EXAMPLE);
        }
        String scheme = parts.group(1) == null ? "http" : parts.group(1);
        String port = parts.group(4) != null
                ? parts.group(4)
                : parts.group(1) == null ? "9090" : scheme.equalsIgnoreCase("https") ? "443" : "80";
        this.endpoint = Endpoint.parse(scheme + "://" + parts.group(3) + ":" + port);
        this.path = parts.group(5) == null ? "" : parts.group(5).replaceAll("/+$", "");
        this.headers = parts.group(2) == null ? Map.of() : login(parts.group(2));
        this.transport = new SocketTransport(new TlsSockets(tls));
        this.requests =
                new Requests(List.of(endpoint), transport, new ClusterGuard(Optional.empty()), Optional.empty());
        this.timeout = timeout;
    }

    private static Map<String, String> login(String text) {
        try {
            byte[] plain = RepositoryAddress.decoded(text).getBytes(StandardCharsets.UTF_8);
            return Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(plain));
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, "a percent sign in a URL is written as %25", EXAMPLE, e);
        }
    }

    /** Without a password. */
    public String url() {
        return endpoint + path;
    }

    /** Each target that is being scraped, with {@code labels}, {@code scrapeUrl}, {@code health}, {@code lastError}. */
    public List<JsonNode> targets() {
        return items(data("/api/v1/targets?state=active").path("activeTargets"));
    }

    /** Each alerting rule, with {@code name}, {@code query}, {@code health}, {@code lastError}. */
    public List<JsonNode> alertingRules() {
        return items(data("/api/v1/rules?type=alert").path("groups")).stream()
                .flatMap(group -> items(group.path("rules")).stream())
                .toList();
    }

    /** The samples of an expression at this moment, each with {@code metric} and {@code value}. */
    public List<JsonNode> query(String expression) {
        String encoded = URLEncoder.encode(expression, StandardCharsets.UTF_8);
        return items(data("/api/v1/query?query=" + encoded).path("result"));
    }

    private JsonNode data(String target) {
        HttpReply reply = requests.send(new HttpCall("GET", path + target, headers, new byte[0]), timeout);
        JsonNode answer = requests.json(reply, JsonNode.class);
        if (!"success".equals(answer.path("status").asText())) {
            throw new CtlException(
                    ExitCode.FAILURE, url() + " does not answer like a Prometheus server", "--prometheus URL");
        }
        return answer.path("data");
    }

    private static List<JsonNode> items(JsonNode array) {
        List<JsonNode> items = new ArrayList<>();
        array.forEach(items::add);
        return items;
    }

    @Override
    public void close() {
        transport.close();
    }
}
