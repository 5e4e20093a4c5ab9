package io.raftkv.ctl.base.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.context.ClientTlsFiles;
import io.raftkv.ctl.base.context.RepositoryAddress;
import io.raftkv.ctl.base.output.CtlException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A read-only client for the Prometheus HTTP API. */
public final class PrometheusClient implements Closeable {
    private static final Pattern URL = Pattern.compile("(?:((?i)https?)://)?(?:(.*)@)?([^/@]+?)(?::(\\d{1,5}))?(/.*)?");
    private static final String EXAMPLE = "--prometheus https://HOST:PORT/PATH";

    private final Endpoint endpoint;
    /** The API's path prefix, if it is not served at the root. */
    private final String path;

    private final Map<String, String> headers;
    private final SocketTransport transport;
    private final Duration timeout;

    /**
     * Creates a client.
     *
     * @param url a URL, optionally with a path and {@code user:password@}, or just a host or a port
     */
    public PrometheusClient(String url, ClientTlsFiles tls, Duration timeout) {
        this(url, Optional.empty(), tls, timeout);
    }

    /**
     * Creates a client.
     *
     * @param login {@code user:password}, which overrides the credentials in the URL
     */
    public PrometheusClient(String url, Optional<String> login, ClientTlsFiles tls, Duration timeout) {
        Matcher parts = URL.matcher(url.strip().replaceFirst("^:?(\\d{1,5})$", "localhost:$1"));
        if (!parts.matches()) {
            // Do not echo the URL, which may contain a password.
            throw CtlException.usage("invalid Prometheus URL", EXAMPLE);
        }
        String scheme = parts.group(1) == null ? "http" : parts.group(1);
        String port = parts.group(4) != null
                ? parts.group(4)
                : parts.group(1) == null ? "9090" : scheme.equalsIgnoreCase("https") ? "443" : "80";
        this.endpoint = Endpoint.parse(scheme + "://" + parts.group(3) + ":" + port);
        this.path = parts.group(5) == null ? "" : parts.group(5).replaceAll("/+$", "");
        this.headers = login.or(() -> Optional.ofNullable(parts.group(2)).map(PrometheusClient::decoded))
                .map(text -> Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)))
                .map(text -> Map.of("Authorization", "Basic " + text))
                .orElse(Map.of());
        this.transport = new SocketTransport(TlsSockets.withSystemAuthorities(tls)::handshake);
        this.timeout = timeout;
    }

    private static String decoded(String text) {
        try {
            return RepositoryAddress.decode(text);
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, "a percent sign in a URL must be encoded as %25", EXAMPLE, e);
        }
    }

    /** Returns the URL without credentials. */
    public String url() {
        return endpoint + path;
    }

    /**
     * Returns the active scrape targets, each with {@code labels}, {@code scrapeUrl}, {@code health} and
     * {@code lastError}.
     */
    public List<JsonNode> targets() {
        return items(data("/api/v1/targets?state=active").path("activeTargets"));
    }

    /** Returns the alerting rules, each with {@code name}, {@code query}, {@code health} and {@code lastError}. */
    public List<JsonNode> alertingRules() {
        return items(data("/api/v1/rules?type=alert").path("groups")).stream()
                .flatMap(group -> items(group.path("rules")).stream())
                .toList();
    }

    /** Runs an instant query. Each result has {@code metric} and {@code value}. */
    public List<JsonNode> query(String expression) {
        return items(data("/api/v1/query?query=" + PercentEncoder.encodeQuery(expression))
                .path("result"));
    }

    /** Runs a range query. Each result has {@code metric} and {@code values}. */
    public List<JsonNode> query(String expression, Instant since, Instant until, Duration step) {
        return items(data("/api/v1/query_range?query=" + PercentEncoder.encodeQuery(expression)
                        + "&start=" + since.getEpochSecond() + "&end=" + until.getEpochSecond() + "&step="
                        + step.toSeconds())
                .path("result"));
    }

    /** Returns the host and port at which one of the {@link #targets} is scraped. */
    public static String addressOf(JsonNode target) {
        String url = target.path("scrapeUrl").asText().replaceFirst("(?<=[^:/])/.*", "");
        try {
            return Endpoint.parse(url).authority();
        } catch (CtlException notAnEndpoint) {
            return url;
        }
    }

    private JsonNode data(String target) {
        JsonNode response;
        try {
            response = Json.mapper().readTree(get(target));
        } catch (IOException notJson) {
            response = MissingNode.getInstance();
        }
        if (!"success".equals(response.path("status").asText())) {
            throw CtlException.failure(url() + " did not return a Prometheus API response", EXAMPLE);
        }
        return response.path("data");
    }

    private byte[] get(String target) {
        String remedy = "check that Prometheus is running at this address and path: " + EXAMPLE;
        HttpReply reply;
        try {
            reply = transport.send(endpoint, new HttpCall("GET", path + target, headers, new byte[0]), timeout);
        } catch (TlsHandshakeException e) {
            throw new CtlException(
                    ExitCode.FAILURE,
                    "Prometheus: " + e.getMessage(),
                    "check that the Prometheus certificate matches the host name; if it uses its own CA,"
                            + " put that CA and the cluster's CA into one file: --ca FILE",
                    e);
        } catch (TransportException e) {
            ExitCode code = e.isTimeout() ? ExitCode.TIMEOUT : ExitCode.FAILURE;
            throw new CtlException(code, "Prometheus at " + url() + ": " + e.getMessage(), remedy, e);
        }
        if (reply.status() == 401 || reply.status() == 403) {
            throw new CtlException(
                    ExitCode.ACCESS_DENIED,
                    url() + (headers.isEmpty() ? " requires authentication" : " rejected the credentials"),
                    "--login-file FILE, where FILE contains USER:PASSWORD");
        }
        if (!reply.isSuccess()) {
            throw CtlException.failure(
                    "Prometheus at " + url() + " responded with HTTP status " + reply.status(), remedy);
        }
        return reply.body();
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
