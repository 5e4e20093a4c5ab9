package io.raftkv.http;

import io.raftkv.api.ApiError;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.http.codec.JsonBodyParser;
import io.raftkv.http.codec.JsonBuffer;
import io.raftkv.http.codec.PercentEncoding;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.limit.Client;
import io.raftkv.limit.MemoryShortage;
import io.raftkv.limit.Permit;
import io.raftkv.limit.SharedLimit;
import io.raftkv.limit.WorkingMemory;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.write.RequestTrace;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP request and its response. Only the first response is sent; a result that arrives after the timeout is
 * dropped. The dispatching thread sets the fields before the endpoint runs.
 */
public final class Exchange {
    public static final HttpField JSON = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/json");
    public static final HttpField BINARY = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/octet-stream");
    /** Prevents nginx from holding back a streamed response until its buffer is full. */
    public static final HttpField NO_BUFFERING = new PreEncodedHttpField("X-Accel-Buffering", "no");

    public static final String REQUEST_ID = "X-Request-ID";
    public static final byte[] EMPTY = new byte[0];

    /** A body is copied while it is parsed, and again into the log entry and the state. */
    private static final int BODY_COPIES = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private final ServerContext context;
    private final Request request;
    private final ClientConnection connection;
    private final RequestBody body;
    private final ExchangeResponse response;
    private final String requestId;
    private final long startNanos = System.nanoTime();
    private final RequestProgress requestProgress = new RequestProgress();
    private final RequestTrace trace = new RequestTrace();

    private RawRequestTarget target;
    private ApiProtocol protocol = ApiProtocol.NATIVE;
    private Route route;
    private Caller caller = Caller.ANONYMOUS;
    private Client client = Client.UNKNOWN;
    /** {@code null} until the client is known. */
    private volatile RequestPermits permits;

    private boolean fromMember;
    private boolean forwarded;
    private String authorization;
    private BooleanSupplier authRecheck;
    private QueryParameters parameters;
    private volatile Consumer<HttpFields> relayListener;
    private volatile boolean parked;
    private volatile boolean readOnly;
    private volatile RetryableConditionalWrite waiting;
    private volatile long attemptNanos = startNanos;

    public Exchange(ServerContext context, Request request, Response response, Callback callback, String requestId) {
        this.context = context;
        this.request = request;
        this.connection = new ClientConnection(request);
        this.body = new RequestBody(this);
        this.response = new ExchangeResponse(this, requestProgress, response, callback);
        this.requestId = requestId;
    }

    public ServerContext context() {
        return context;
    }

    public Request request() {
        return request;
    }

    public ClientConnection connection() {
        return connection;
    }

    RequestBody requestBody() {
        return body;
    }

    public ExchangeResponse response() {
        return response;
    }

    public ApiProtocol protocol() {
        return protocol;
    }

    public String method() {
        return request.getMethod();
    }

    public String requestId() {
        return requestId;
    }

    public long startNanos() {
        return startNanos;
    }

    public RequestTrace trace() {
        return trace;
    }

    /** Returns the request target, or {@code null} before it is parsed. */
    public RawRequestTarget target() {
        return target;
    }

    public void target(RawRequestTarget parsed) {
        target = parsed;
        protocol = ApiProtocol.of(parsed.path());
        authorization = protocol.authorization(request.getHeaders(), parsed.query());
    }

    /** Returns the credentials in the form of an {@code Authorization} header, or {@code null} if there are none. */
    public String authorization() {
        return authorization;
    }

    /** Returns the ID of the node that the client contacted. The value is unverified, so it is only a label. */
    public String contactedNode() {
        String forwarder =
                ForwardedBy.parse(request.getHeaders().get(ForwardedBy.HEADER)).node();
        return forwarder == null ? context.nodeId() : forwarder;
    }

    /** Returns the header that names this node and the client when the request is forwarded. */
    public HttpField forwardedFor() {
        return new HttpField(ForwardedBy.HEADER, ForwardedBy.header(context.nodeId(), connection.remoteAddress()));
    }

    /** Decodes the part of the path that the route's variable matches. */
    public Bytes pathVariable() {
        try {
            return PercentEncoding.decode(
                    target.path(),
                    route.pathBeforeVariable().length(),
                    target.path().length(),
                    false);
        } catch (IllegalArgumentException e) {
            throw QueryParameters.badRequest("the path is not valid: " + e.getMessage());
        }
    }

    /** Returns the matched route, or {@code null} if none matches. */
    public Route route() {
        return route;
    }

    public void route(Route matched) {
        route = matched;
    }

    /** Treats this request as a read, although its route also accepts writes. */
    public void markReadOnly() {
        readOnly = true;
    }

    public boolean writes() {
        return !readOnly && route.writes();
    }

    public Caller caller() {
        return caller;
    }

    public void caller(Caller authenticated) {
        caller = authenticated;
    }

    /** Attributes the request to its revoked or expired credential, for the audit log. */
    public void recordRejection(AuthException rejection) {
        caller = rejection.rejectedCaller();
    }

    /** Returns the client whose share of the node's limits this request uses. */
    public Client client() {
        return client;
    }

    public void client(Client identified) {
        client = identified;
        permits = new RequestPermits(this);
    }

    /** Returns the account to which the request's reads and encoders charge their memory. */
    public WorkingMemory memory() {
        return permits.working();
    }

    RequestPermits permits() {
        return permits;
    }

    /** See {@link RequestPermits#requestSlot}. */
    public void requestSlot(List<SharedLimit> candidates) {
        permits.requestSlot(candidates);
    }

    /** See {@link RequestPermits#whenForwardable}. */
    public void whenForwardable(Permit turn, int weight, Runnable next) {
        permits.whenForwardable(turn, weight, next);
    }

    /** Reads the body, and calls the endpoint once the request has a slot. */
    public void serveWithBody(BodySizeLimit limit) {
        body.read(limit, () -> permits.whenAdmitted(this::serve), this::fail);
    }

    /** Returns whether the request is waiting for one of the node's limits. */
    boolean isQueued() {
        return permits != null && permits.isQueued();
    }

    /** Returns the time from which the request timeout runs. A forwarding node waits no longer if the request was queued. */
    long timeoutStartNanos() {
        return permits != null && connection.isRpc() ? permits.resumedNanos() : startNanos;
    }

    /** Calls the endpoint on its route's thread. The call may be repeated as long as the request {@link #isRepeatable}. */
    public void serve() {
        if (route.execution() == EndpointExecutionMode.IN_POOL) {
            serveInPool();
        } else {
            callEndpoint();
        }
    }

    public void serveInPool() {
        try {
            context.pool().execute(this::callEndpoint);
        } catch (RejectedExecutionException e) {
            error(ErrorCode.OVERLOADED, "too many requests are waiting for a thread", null);
        }
    }

    private void callEndpoint() {
        memory().reuse();
        try {
            memory().charge((long) BODY_COPIES * body().length);
            body.decode(memory());
            route.handler().serve(this);
        } catch (RuntimeException e) {
            rerouteOrFail(e);
        }
    }

    /** Returns false if the request is a write that may have taken effect. */
    boolean isRepeatable() {
        return !writes() || requestProgress.stage() == RequestStage.OPEN;
    }

    /**
     * Returns whether the sender presented the cluster token or none is configured. Set only on routes that members
     * use.
     */
    public boolean isFromMember() {
        return fromMember;
    }

    /** See {@code AccessControl.isForwarded}. */
    public boolean isForwarded() {
        return forwarded;
    }

    public void forwarded(boolean byMember) {
        forwarded = byMember;
    }

    public void fromMember(boolean proven) {
        fromMember = proven;
    }

    /** @param allowed rechecks authorization before data is returned */
    public void setAuthRecheck(BooleanSupplier allowed) {
        authRecheck = allowed;
    }

    /** Returns whether the request's credentials are still valid. */
    public boolean isStillAuthorized() {
        return authRecheck == null || authRecheck.getAsBoolean();
    }

    /** Lets the request last as long as the client wants. No timeout applies, and its duration is not measured. */
    void park() {
        parked = true;
        connection.setIdleTimeoutUntilComplete(0);
    }

    public boolean isParked() {
        return parked;
    }

    public void setWaitingWrite(RetryableConditionalWrite write) {
        waiting = write;
    }

    public boolean isWaiting() {
        return waiting != null;
    }

    /** See {@link RetryableConditionalWrite#continueWaiting}. */
    public boolean continueWaiting() {
        return waiting != null && waiting.continueWaiting();
    }

    /** @param listener receives the leader's response headers before the client does, if this request is forwarded */
    public void onRelayed(Consumer<HttpFields> listener) {
        relayListener = listener;
    }

    public void notifyRelayed(HttpFields headers) {
        if (relayListener != null) {
            relayListener.accept(headers);
        }
    }

    /** Restarts the timeouts for finding the leader and receiving its response. */
    public void beginAttempt() {
        attemptNanos = System.nanoTime();
    }

    public long attemptNanos() {
        return attemptNanos;
    }

    /** Registers a one-shot listener for when a parked request's client disconnects or sends more data. */
    public void onClientInput(Runnable listener) {
        // An unread remainder of the body would also trigger the listener.
        if (!body.hasUnreadRest()) {
            connection().socket().onInput(listener);
        }
    }

    /** Rejects a read whose credentials are no longer valid. A write's result is returned regardless. */
    boolean rejectIfRevoked() {
        boolean revoked = !isStillAuthorized() && !writes();
        if (revoked) {
            error(ErrorCode.UNAUTHENTICATED, AuthException.INVALID_TOKEN, null);
        }
        return revoked;
    }

    public QueryParameters parameters() {
        return parameters;
    }

    public void parameters(QueryParameters parsed) {
        parameters = parsed;
    }

    /** Returns the complete body without copying it. */
    public byte[] body() {
        return body.content();
    }

    public String header(HttpHeader header) {
        return request.getHeaders().get(header);
    }

    public boolean hasResponded() {
        return requestProgress.hasResponded();
    }

    /** See {@link RequestProgress#tryMarkSubmitted}. */
    public boolean tryMarkSubmitted() {
        return requestProgress.tryMarkSubmitted();
    }

    /** Reverts {@link #tryMarkSubmitted} when nothing was proposed. */
    public void unmarkSubmitted() {
        requestProgress.unmarkSubmitted();
    }

    /**
     * Records that one of a write's several log entries was applied. The rest can still be forwarded to the next
     * leader, but any error is now reported as {@code OUTCOME_UNKNOWN}.
     */
    public void markPartlyApplied() {
        requestProgress.markPartlyApplied();
        beginAttempt();
    }

    /**
     * Parses the body as JSON.
     *
     * @throws ApiException BAD_REQUEST with a description of the parse error
     */
    public <T> T json(Class<T> type) {
        try {
            return JsonBodyParser.read(body(), type, memory());
        } catch (IOException e) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "the body is not the JSON that this route expects: " + JsonBodyParser.explain(e));
        }
    }

    /** Calls {@code onValue} to respond when the future completes, or {@link #rerouteOrFail} if the future fails. */
    public <T> void respondWhen(CompletableFuture<T> future, Consumer<T> onValue) {
        future.whenComplete((value, failure) -> {
            if (failure != null) {
                rerouteOrFail(failure);
                return;
            }
            if (rejectIfRevoked()) {
                return;
            }
            try {
                if (writes()) {
                    respondToWrite(() -> onValue.accept(value));
                } else {
                    onValue.accept(value);
                }
            } catch (RuntimeException e) {
                rerouteOrFail(e);
            }
        });
    }

    /** Keeps a write's result while it waits for memory, because a write cannot be repeated as a read can. */
    private void respondToWrite(Runnable responder) {
        memory().reuse();
        try {
            responder.run();
        } catch (MemoryShortage e) {
            awaitWorkingMemory(memory().chargedBytes(), e, () -> respondToWrite(responder));
        }
    }

    /** Runs the next step once the missing memory is reserved, or fails the request if it cannot wait. */
    public void awaitWorkingMemory(long retainedBytes, MemoryShortage shortage, Runnable next) {
        try {
            permits.awaitWorkingMemory(shortage, retainedBytes, next);
        } catch (ApiException rejection) {
            failAtLimit(rejection);
        }
    }

    /** Reports a limit's rejection, which must not claim that a submitted write had no effect. */
    void failAtLimit(ApiException rejection) {
        error(isRepeatable() ? rejection.code() : ErrorCode.OUTCOME_UNKNOWN, rejection.getMessage(), null);
    }

    /** Calls {@link #rerouteOrFail} if a task that sends its own response fails. */
    public void respondOnFailure(CompletableFuture<?> task) {
        task.whenComplete((result, failure) -> {
            if (failure != null) {
                rerouteOrFail(failure);
            }
        });
    }

    /** Sends a JSON response with a trailing newline, so that output after curl starts on a new line. */
    public void respondJson(int status, Object value) {
        respond(status, JSON, JsonBuffer.encode(memory(), json -> {
            json.writeObject(value);
            json.writeRaw('\n');
        }));
    }

    /**
     * Sends the response unless one was already sent.
     *
     * @param contentType {@code null} for none
     */
    public void respond(int status, HttpField contentType, byte[] content) {
        respond(status, contentType, content, null);
    }

    /** @param extraHeader an additional header, or {@code null} for none */
    public void respond(int status, HttpField contentType, byte[] content, HttpField extraHeader) {
        response.respond(status, contentType, content, extraHeader);
    }

    /** Repeats a request that lacked memory, passes one that lacked a leader to the forwarder, or fails it. */
    public void rerouteOrFail(Throwable failure) {
        Throwable cause = LeaderTracker.unwrap(failure);
        if (cause instanceof MemoryShortage shortage && isRepeatable()) {
            awaitWorkingMemory(0, shortage, this::serve);
        } else if (cause instanceof MemoryShortage) {
            error(ErrorCode.OUTCOME_UNKNOWN, cause.getMessage(), null);
        } else if (!context.tryReroute(this, cause)) {
            fail(cause);
        }
    }

    /** Responds with the error that corresponds to {@code cause}. */
    public void fail(Throwable cause) {
        if (cause instanceof ApiException apiException) {
            error(apiException.code(), apiException.getMessage(), null, apiException.details());
        } else if (body.isBeingRead()) {
            // Truncated, badly chunked or too slow: the connection cannot be used again, and nothing was stored.
            error(ErrorCode.BAD_REQUEST, "the body ended before it was complete", null);
        } else {
            LOG.error("request failed request_id={} route={}", requestId, route == null ? "" : route.template(), cause);
            error(
                    ErrorCode.INTERNAL,
                    "the request failed on this node; look for its request ID in the agent's log",
                    null);
        }
    }

    /** @param revision see {@link ApiError} */
    public void error(ErrorCode code, String message, Long revision) {
        error(code, message, revision, Map.of());
    }

    /** Responds with CONDITION_FAILED, and optionally with the key whose condition failed. */
    public void conditionFailed(String message, long revision, Optional<JsonBuffer.Content> current) {
        ErrorCode code = ErrorCode.CONDITION_FAILED;
        byte[] content =
                ErrorBodyEncoder.of(new ApiError(message, code.name(), requestId, revision), current, memory());
        respond(code.httpStatus(), JSON, content, ErrorBodyEncoder.headerFor(code, revision));
    }

    private void error(ErrorCode code, String message, Long revision, Map<String, String> details) {
        byte[] content = ErrorBodyEncoder.of(new ApiError(message, code.name(), requestId, revision, details));
        respond(code.httpStatus(), JSON, content, ErrorBodyEncoder.headerFor(code, revision));
    }

    /** Releases the request's resources and records it, after its response was written or its connection was lost. */
    void finish() {
        if (permits != null) {
            permits.close();
        }
        if (parked) {
            connection.socket().onInput(null);
        }
        if (waiting != null) {
            waiting.onFinished();
        }
        connection.restoreIdleTimeout();
        context.recorder().onFinished(this);
    }
}
