package io.raftkv.ctl.base.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.RequestEffect;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Sends requests with failover between endpoints. A request is retried only if it is a read or is known to have had no
 * effect. Retries stop at the deadline or after a bounded number of rounds. Only the expected cluster's agents receive
 * a write, and only their responses are results.
 */
public final class RequestSender {
    private static final String AUTHORIZATION = "Authorization";
    private static final int ROUNDS_MAX = 60;
    private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);
    /**
     * The minimum time for an attempt, even at the deadline, because a write cut off sooner would have an unknown
     * outcome.
     */
    private static final Duration MIN_ATTEMPT_TIMEOUT = Duration.ofMillis(500);

    private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);
    /**
     * An agent waits three seconds for a leader before it rejects a request, and a successful election takes up to
     * five.
     */
    private static final Duration MAX_ELECTION_TIME = Duration.ofSeconds(5);

    private static final Duration LEADER_PROBE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration MAX_PROBE_TIMEOUT = Duration.ofSeconds(5);
    /**
     * Agents include an error body with every error. From this status up, a response without one comes from a load
     * balancer or proxy: 502, 504, 503 if it has no backend, or 520 and above.
     */
    private static final int PROXY_STATUS_MIN = 500;

    private final List<Endpoint> endpoints;
    private final SocketTransport transport;
    private final ClusterTagGuard guard;
    private final TokenSource token;
    private volatile int preferred;

    RequestSender(List<Endpoint> endpoints, SocketTransport transport, ClusterTagGuard guard, TokenSource token) {
        this.endpoints = List.copyOf(endpoints);
        this.transport = transport;
        this.guard = guard;
        this.token = token;
    }

    /** Sends a request with retries and returns a 2xx response. */
    HttpReply send(HttpCall call, Duration timeout) {
        return withToken(call, authorized -> sendToAny(authorized, timeout));
    }

    private HttpReply sendToAny(HttpCall authorized, Duration timeout) {
        Deadline deadline = Deadline.in(timeout);
        Deadline election = Deadline.in(MAX_ELECTION_TIME);
        Duration backoff = INITIAL_BACKOFF;
        CtlException lastError = null;
        AgentException leaderless = null;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            boolean anyResponded = false;
            List<Integer> order = attemptOrder();
            for (int position = 0; position < order.size(); position++) {
                int chosen = order.get(position);
                if (position < endpoints.size() - 1 && probeTimesOut(endpoints.get(chosen), deadline)) {
                    order.add(chosen); // Retried last, without a probe, in case it is only slow.
                    continue;
                }
                try {
                    if (leaderless != null && !reportsLeader(endpoints.get(chosen), authorized, deadline)) {
                        throw leaderless;
                    }
                    HttpReply reply = sendTo(endpoints.get(chosen), authorized, deadline);
                    preferred = chosen;
                    return reply;
                } catch (AgentException refused) {
                    if (!refused.isRetryable()) {
                        throw refused;
                    }
                    anyResponded = true;
                    lastError = refused;
                    leaderless = refused.errorCode() == ErrorCode.NO_LEADER ? refused : leaderless;
                } catch (OtherClusterException otherCluster) {
                    lastError = lastError instanceof AgentException ? lastError : otherCluster;
                } catch (NoResponseException noResponse) {
                    lastError = lastError == null || lastError instanceof NoResponseException ? noResponse : lastError;
                }
                if (deadline.isExpired()) {
                    throw lastError;
                }
            }
            if (!anyResponded || transport.isFailingFast() || (lastError == leaderless && election.isExpired())) {
                throw lastError;
            }
            deadline.pause(backoff);
            backoff = backoff.multipliedBy(2).compareTo(MAX_BACKOFF) > 0 ? MAX_BACKOFF : backoff.multipliedBy(2);
        }
        throw lastError;
    }

    /** Returns the endpoints' indexes, starting with the last successful endpoint. Deprioritized endpoints are last. */
    private List<Integer> attemptOrder() {
        List<Integer> order = new ArrayList<>();
        List<Integer> last = new ArrayList<>();
        int first = preferred;
        for (int i = 0; i < endpoints.size(); i++) {
            int index = (first + i) % endpoints.size();
            (transport.isDeprioritized(endpoints.get(index)) ? last : order).add(index);
        }
        order.addAll(last);
        return order;
    }

    /**
     * Probes an endpoint unless it has already responded. A frozen host still accepts connections, so a request to it would use up the whole timeout, and a write could not be retried elsewhere. The request reuses the probe's connection.
     */
    private boolean probeTimesOut(Endpoint endpoint, Deadline deadline) {
        if (transport.hasIdleConnection(endpoint)) {
            return false;
        }
        Duration share = deadline.remaining().dividedBy(3);
        if (share.compareTo(MIN_ATTEMPT_TIMEOUT) < 0) {
            return false;
        }
        try {
            transport.send(
                    endpoint, HttpCall.PROBE, share.compareTo(MAX_PROBE_TIMEOUT) < 0 ? share : MAX_PROBE_TIMEOUT);
            return false;
        } catch (TransportException e) {
            return e.isTimeout(); // The request itself reports any other error.
        }
    }

    /**
     * Returns whether a request that failed for lack of a leader is worth retrying on this endpoint. Without this
     * check, a write would block in the agent again and be cut off at the deadline with an unknown outcome.
     */
    private boolean reportsLeader(Endpoint endpoint, HttpCall refused, Deadline deadline) {
        Map<String, String> headers = new HashMap<>(refused.headers());
        headers.keySet().retainAll(Set.of(AUTHORIZATION));
        HttpCall probe = new HttpCall("GET", "/cluster/leader", headers, new byte[0]);
        try {
            Duration remaining = deadline.remaining();
            Duration limit = LEADER_PROBE_TIMEOUT.plus(transport.latencyAllowance());
            HttpReply reply = transport.send(endpoint, probe, remaining.compareTo(limit) < 0 ? remaining : limit);
            guard.check(endpoint, reply);
            return !reply.isSuccess()
                    || reply.clusterTag().isEmpty()
                    || !json(reply, LeaderResponse.class).leader().isEmpty();
        } catch (TransportException unreachable) {
            return false;
        }
    }

    /** Sends a request once to the first endpoint and returns a 2xx response. */
    HttpReply sendOnce(HttpCall call, Duration timeout) {
        return withToken(call, authorized -> sendTo(endpoints.get(0), authorized, Deadline.in(timeout)));
    }

    /** Sends a request once to the first endpoint and returns a 2xx response with a streaming body. */
    StreamedReply stream(HttpCall call, Duration timeout, Duration stall) {
        return withToken(call, authorized -> openStream(authorized, timeout, stall));
    }

    private StreamedReply openStream(HttpCall call, Duration timeout, Duration stall) {
        Endpoint endpoint = endpoints.get(0);
        try {
            StreamedReply reply = transport.stream(endpoint, call, timeout, stall);
            try {
                requireResult(endpoint, call, reply.head());
                return reply;
            } catch (CtlException e) {
                reply.connection().close();
                throw e;
            }
        } catch (TransportException e) {
            throw new NoResponseException(e);
        }
    }

    /** Returns whether the request was sent but timed out, which suggests a process that is hung or still starting. */
    public static boolean isResponseTimeout(CtlException problem) {
        return problem.getCause() instanceof TransportException cause
                && cause.isTimeout()
                && cause.effect() == RequestEffect.UNKNOWN;
    }

    /** Returns whether a process accepted the connection, but the TLS handshake or the request timed out. */
    public static boolean isTimeoutAfterConnecting(CtlException problem) {
        return isResponseTimeout(problem) || problem.getCause() instanceof HandshakeTimeoutException;
    }

    /** Returns whether an agent was reached but either side rejected the other's certificate. */
    public static boolean isCertificateRejected(CtlException problem) {
        return problem.getCause() instanceof TlsHandshakeException;
    }

    /** A request with a rejected token had no effect, so it is repeated once if the token has been replaced. */
    private <T> T withToken(HttpCall call, Function<HttpCall, T> request) {
        Optional<String> sent = token.current();
        try {
            return request.apply(authorize(call, sent));
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.UNAUTHENTICATED || !token.refresh(sent)) {
                throw e;
            }
            return request.apply(authorize(call, token.current()));
        }
    }

    private static HttpCall authorize(HttpCall call, Optional<String> token) {
        if (token.isEmpty()) {
            return call;
        }
        Map<String, String> headers = new HashMap<>(call.headers());
        headers.put(AUTHORIZATION, "Bearer " + token.get());
        return new HttpCall(call.method(), call.target(), headers, call.body());
    }

    private HttpReply sendTo(Endpoint endpoint, HttpCall call, Deadline deadline) throws NoResponseException {
        try {
            Duration remaining = deadline.remaining();
            Duration timeout = remaining.compareTo(MIN_ATTEMPT_TIMEOUT) < 0 ? MIN_ATTEMPT_TIMEOUT : remaining;
            HttpReply reply = call.isRead()
                    ? transport.send(endpoint, call, timeout)
                    : transport.sendIfIdentified(
                            endpoint, call, timeout, identity -> requireRecipient(endpoint, call, identity));
            requireResult(endpoint, call, reply);
            return reply;
        } catch (TransportException e) {
            if (e.effect() == RequestEffect.NONE || call.isRead()) {
                throw new NoResponseException(e);
            }
            throw unknownOutcome(e.getMessage());
        }
    }

    /** Refuses to send a write to anything but the expected cluster, or to a starting agent that it initializes. */
    private void requireRecipient(Endpoint endpoint, HttpCall write, HttpReply identity) {
        guard.check(endpoint, identity);
        if (identity.clusterTag().isEmpty()) {
            CtlException refusal = error(endpoint, HttpCall.PROBE, identity);
            boolean starting = refusal instanceof AgentException agent && agent.errorCode() == ErrorCode.NOT_READY;
            if (!starting || !write.target().startsWith(InitStatus.PATH)) {
                throw refusal;
            }
        }
    }

    /** Throws unless the response is a success from the expected cluster, or a starting agent's {@link InitStatus}. */
    private void requireResult(Endpoint endpoint, HttpCall call, HttpReply reply) {
        try {
            guard.check(endpoint, reply);
        } catch (CtlException otherCluster) {
            // Only a proxy can deliver a write elsewhere than the previous request on its connection.
            throw call.isRead() ? otherCluster : unknownOutcome(otherCluster.getMessage());
        }
        boolean fromAgent = reply.clusterTag().isPresent()
                || (call.target().startsWith(InitStatus.PATH)
                        && parse(reply, InitStatus.class)
                                .map(InitStatus::nodeId)
                                .isPresent());
        if (!reply.isSuccess() || !fromAgent) {
            throw error(endpoint, call, reply);
        }
    }

    private static AgentException unknownOutcome(String problem) {
        return new AgentException(ErrorCode.OUTCOME_UNKNOWN, problem + "; the request may still have taken effect");
    }

    /** Signals that no agent responded and that the request had no effect. */
    private static final class NoResponseException extends CtlException {
        private static final long serialVersionUID = 1L;

        NoResponseException(TransportException cause) {
            super(cause.isTimeout() ? ExitCode.TIMEOUT : ExitCode.FAILURE, cause.getMessage(), cause.remedy(), cause);
        }

        /** Reports that the port requires TLS. */
        NoResponseException(Endpoint endpoint) {
            super(
                    ExitCode.FAILURE,
                    endpoint + " accepts only HTTPS",
                    "use https:// and --ca FILE; or, if you have SSH access to the hosts, update your"
                            + " context: raftkvctl login --host NODE");
        }

        /** Reports that a proxy or another server responded instead of an agent. */
        NoResponseException(Endpoint endpoint, int status) {
            super(
                    ExitCode.FAILURE,
                    notAnAgent(endpoint, status),
                    status >= PROXY_STATUS_MIN
                            ? "check that the proxy can reach a running agent"
                            : "check --endpoints and --context; a proxy must pass on the X-Raftkv-Cluster header");
        }

        @Override
        public String code() {
            return "UNREACHABLE";
        }
    }

    private static String notAnAgent(Endpoint endpoint, int status) {
        String server = status >= PROXY_STATUS_MIN
                ? " is a proxy that got no response from an agent"
                : " responded, but not as a RaftKV agent";
        return endpoint + server + " (HTTP status " + status + ")";
    }

    private static CtlException error(Endpoint endpoint, HttpCall call, HttpReply reply) {
        int status = reply.status();
        boolean tagged = reply.clusterTag().isPresent();
        // Without the header, only a known code shows that the error is a starting agent's.
        Optional<ApiError> error =
                apiError(reply).filter(body -> !reply.isSuccess() && (tagged || codeOf(body.code(), null) != null));
        if (error.filter(body -> ApiError.HTTPS_REQUIRED.equals(body.error())).isPresent()) {
            return new NoResponseException(endpoint);
        }
        if (error.isPresent()) {
            ApiError body = error.get();
            ErrorCode code = codeOf(body.code(), codeOf(status));
            return new AgentException(code, body.error(), Objects.requireNonNullElse(body.details(), Map.of()));
        }
        Optional<HealthResponse> waiting =
                parse(reply, HealthResponse.class).filter(body -> body.nodeId() != null && body.reasons() != null);
        if (waiting.isPresent()) {
            return new AgentStartingException(waiting.get());
        }
        if (status == 413) {
            return new AgentException(
                    ErrorCode.TOO_LARGE,
                    "the request is too large for the proxy at " + endpoint
                            + "; raise the proxy's limit, such as nginx's client_max_body_size");
        }
        // A proxy's own rejection, such as 401, means what an agent's would. Its 404 says nothing about the agent.
        if (status >= 400 && status < PROXY_STATUS_MIN && (tagged || status != 404)) {
            return new AgentException(
                    codeOf(status), "the response has HTTP status " + status + " and no error message");
        }
        return call.isRead() ? new NoResponseException(endpoint, status) : unknownOutcome(notAnAgent(endpoint, status));
    }

    /**
     * Parses an error body without {@link Json}, whose initialization would take longer than the rest of a command that
     * finds no key.
     */
    private static Optional<ApiError> apiError(HttpReply reply) {
        Map<String, Map<String, String>> objects = new HashMap<>();
        try (JsonParser json = new JsonFactory().createParser(reply.body())) {
            Map<String, String> texts = json.nextToken() == JsonToken.START_OBJECT ? texts(json, objects) : Map.of();
            return Optional.ofNullable(texts.get("code"))
                    .map(code -> new ApiError(texts.get("error"), code, null, null, objects.get("details")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the current object's strings, and adds the strings of its nested objects to {@code objects}. */
    private static Map<String, String> texts(JsonParser json, Map<String, Map<String, String>> objects)
            throws IOException {
        Map<String, String> texts = new HashMap<>();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            JsonToken value = json.nextToken();
            if (value == JsonToken.VALUE_STRING) {
                texts.put(name, json.getText());
            } else if (value == JsonToken.START_OBJECT) {
                objects.put(name, texts(json, new HashMap<>()));
            }
            json.skipChildren();
        }
        return texts;
    }

    private static <T> Optional<T> parse(HttpReply reply, Class<T> type) {
        try {
            return Optional.ofNullable(Json.mapper().readValue(reply.body(), type));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Parses an error code, with a fallback for codes added by later versions. */
    static ErrorCode codeOf(String name, ErrorCode fallback) {
        try {
            return ErrorCode.valueOf(name);
        } catch (IllegalArgumentException e) {
            return fallback;
        }
    }

    /** Derives an error code from the HTTP status alone. */
    private static ErrorCode codeOf(int status) {
        return switch (status) {
            case 400 -> ErrorCode.BAD_REQUEST;
            case 401 -> ErrorCode.UNAUTHENTICATED;
            case 403 -> ErrorCode.FORBIDDEN;
            case 404 -> ErrorCode.UNKNOWN_PATH;
            case 405 -> ErrorCode.METHOD_NOT_ALLOWED;
            case 413 -> ErrorCode.TOO_LARGE;
            case 415 -> ErrorCode.UNSUPPORTED_BODY;
            case 429 -> ErrorCode.RATE_LIMITED;
            default -> ErrorCode.INTERNAL;
        };
    }

    <T> T json(HttpReply reply, Class<T> type) {
        try {
            return Json.mapper().readValue(reply.body(), type);
        } catch (IOException e) {
            throw new CtlException(ExitCode.FAILURE, "cannot parse the agent's response", "raftkvctl version", e);
        }
    }
}
