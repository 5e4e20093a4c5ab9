package io.raftkv.http;

import io.raftkv.api.ApiError;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.node.write.RequestTrace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP request and its response. Only the first response is sent; a result that arrives after the timeout is
 * dropped. The dispatching thread sets the fields before the endpoint runs.
 */
public final class Exchange implements Callback {
    public static final HttpField JSON = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/json");
    public static final HttpField BINARY = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/octet-stream");
    /** Prevents nginx from holding back a streamed response until its buffer is full. */
    public static final HttpField NO_BUFFERING = new PreEncodedHttpField("X-Accel-Buffering", "no");
    /** Prevents a caching proxy from serving a stale value for a linearizable read. */
    private static final HttpField NO_CACHE = new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "no-cache, no-store");

    /** Prevents web pages from loading a value as a script or style sheet. */
    private static final HttpField NO_SNIFF = new PreEncodedHttpField("X-Content-Type-Options", "nosniff");

    public static final String REQUEST_ID = "X-Request-ID";
    public static final byte[] EMPTY = new byte[0];

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private final ServerContext context;
    private final Request request;
    private final ResponseWriter responseWriter;
    private final Callback callback;
    private final String requestId;
    private final long startNanos = System.nanoTime();
    private final Thread dispatchThread = Thread.currentThread();
    private final RequestProgress requestProgress = new RequestProgress();
    private final RequestTrace trace = new RequestTrace();

    private RawRequestTarget target;
    private Route route;
    private Caller caller = Caller.ANONYMOUS;
    private boolean fromMember;
    private String authorization;
    private int untranslatedStatus;
    private BooleanSupplier authRecheck;
    private QueryParameters parameters;
    private byte[] body = EMPTY;
    private BodyReader bodyReader;
    private volatile boolean bodyComplete;
    private volatile RequestBodyDrainer drain;
    private volatile boolean parked;
    private volatile boolean readOnly;
    private volatile boolean partlyApplied;
    private volatile RetryableConditionalWrite waiting;
    private volatile long attemptNanos = startNanos;
    /** The connection's idle timeout before a wait or large response changed it, or 0 if unchanged. */
    private long savedIdleTimeoutMillis;

    Exchange(ServerContext context, Request request, Response response, Callback callback, String requestId) {
        this.context = context;
        this.request = request;
        this.responseWriter = new ResponseWriter(response, context.responseBudget());
        this.callback = callback;
        this.requestId = requestId;
    }

    public ServerContext context() {
        return context;
    }

    public Request request() {
        return request;
    }

    public RawTargetConnection connection() {
        return (RawTargetConnection) request.getConnectionMetaData().getConnection();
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

    void target(RawRequestTarget parsed) {
        target = parsed;
        authorization = isConsul()
                ? ConsulProtocol.authorization(request.getHeaders(), parsed.query())
                : header(HttpHeader.AUTHORIZATION);
    }

    public boolean isConsul() {
        return target != null && ConsulProtocol.handles(target.path());
    }

    /** Returns the credentials in the form of an {@code Authorization} header, or {@code null} if there are none. */
    String authorization() {
        return authorization;
    }

    /** Returns the status that a native client would have received, which distinguishes more kinds of errors. */
    int nativeStatus() {
        return untranslatedStatus == 0 ? status() : untranslatedStatus;
    }

    /** Returns the ID of the node that the client contacted. The value is unverified, so it is only a label. */
    public String contactedNode() {
        String forwarder =
                ForwardedBy.parse(request.getHeaders().get(ForwardedBy.HEADER)).node();
        return forwarder == null ? context.nodeId() : forwarder;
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
    Route route() {
        return route;
    }

    void route(Route matched) {
        route = matched;
    }

    /** Treats this request as a read, although its route also accepts writes. */
    public void markReadOnly() {
        readOnly = true;
    }

    RouteEffect effect() {
        return readOnly ? RouteEffect.READS : route.effect();
    }

    public Caller caller() {
        return caller;
    }

    void caller(Caller authenticated) {
        caller = authenticated;
    }

    /**
     * Returns whether the sender presented the cluster token or none is configured. Set only on routes that members
     * use.
     */
    public boolean isFromMember() {
        return fromMember;
    }

    void fromMember(boolean proven) {
        fromMember = proven;
    }

    /** @param allowed rechecks authorization before data is returned */
    void setAuthRecheck(BooleanSupplier allowed) {
        authRecheck = allowed;
    }

    /** Returns whether the request's credentials are still valid. */
    public boolean isStillAuthorized() {
        return authRecheck == null || authRecheck.getAsBoolean();
    }

    /** Lets the request last as long as the client wants. No timeout applies, and its duration is not measured. */
    void park() {
        parked = true;
        setIdleTimeoutUntilComplete(0);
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

    /** Restarts the timeouts for finding the leader and receiving its response. */
    public void beginAttempt() {
        attemptNanos = System.nanoTime();
    }

    long attemptNanos() {
        return attemptNanos;
    }

    boolean isReadingBody() {
        return bodyReader != null && !bodyComplete;
    }

    /** Registers a one-shot listener for when a parked request's client disconnects or sends more data. */
    public void onClientInput(Runnable listener) {
        // An unread remainder of the body would also trigger the listener.
        if (!RequestBodyDrainer.isNeeded(request, bodyComplete)) {
            connection().socket().onInput(listener);
        }
    }

    /** Rejects a read whose credentials are no longer valid. A write's result is returned regardless. */
    private boolean rejectIfRevoked() {
        boolean revoked = !isStillAuthorized() && effect() == RouteEffect.READS;
        if (revoked) {
            error(ErrorCode.UNAUTHENTICATED, AuthException.INVALID_TOKEN, null);
        }
        return revoked;
    }

    public QueryParameters parameters() {
        return parameters;
    }

    void parameters(QueryParameters parsed) {
        parameters = parsed;
    }

    /** Returns the complete body without copying it. */
    public byte[] body() {
        return body;
    }

    public String header(HttpHeader header) {
        return request.getHeaders().get(header);
    }

    public int status() {
        return responseWriter.status();
    }

    int responseBytes() {
        return responseWriter.bytes();
    }

    long requestBytes() {
        return bodyReader == null ? 0 : body.length;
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
        partlyApplied = true;
        beginAttempt();
    }

    /** Reads the body, then calls {@code next}. */
    void readBody(BodySizeLimit limit, Runnable next) {
        bodyReader = new BodyReader(
                request,
                limit,
                context.bodyBudget(),
                received -> {
                    body = received;
                    bodyComplete = true;
                    next.run();
                },
                this::fail);
        bodyReader.start();
    }

    /**
     * Parses the body as JSON.
     *
     * @throws ApiException BAD_REQUEST with a description of the parse error
     */
    public <T> T json(Class<T> type) {
        try {
            return JsonBodyParser.read(body, type);
        } catch (IOException e) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST,
                    "the body is not the JSON that this route expects: " + JsonBodyParser.explain(e));
        }
    }

    /** Calls {@code onValue} to respond when the future completes, or responds with an error if the future fails. */
    public <T> void respondWhen(CompletableFuture<T> future, Consumer<T> onValue) {
        future.whenComplete((value, failure) -> {
            if (failure != null) {
                fail(failure);
                return;
            }
            if (rejectIfRevoked()) {
                return;
            }
            try {
                onValue.accept(value);
            } catch (RuntimeException e) {
                fail(e);
            }
        });
    }

    /** Responds with an error if a task that sends its own response fails. */
    public void respondOnFailure(CompletableFuture<?> task) {
        task.whenComplete((result, failure) -> {
            if (failure != null) {
                fail(failure);
            }
        });
    }

    /** Sets a response header. Has no effect after the response was sent. */
    public void responseHeader(HttpField field) {
        if (!hasResponded()) {
            responseWriter.header(field);
        }
    }

    /** Returns a header of the sent response. */
    public String responseHeader(HttpHeader header) {
        return responseWriter.header(header);
    }

    /** Sends a JSON response with a trailing newline, so that output after curl starts on a new line. */
    public void respondJson(int status, Object value) {
        try {
            byte[] json = Json.mapper().writeValueAsBytes(value);
            byte[] line = Arrays.copyOf(json, json.length + 1);
            line[json.length] = '\n';
            respond(status, JSON, line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
        if (hasResponded()) {
            return;
        }
        if (partlyApplied && status >= 400) {
            if (requestProgress.claimResponse()) {
                sendError(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "the write was interrupted after part of it was applied; repeat the request");
            }
            return;
        }
        int reservedBytes = isChargedToBudget(status) ? ResponseWriter.weight(content) : 0;
        if (!context.responseBudget().tryAcquire(reservedBytes)) {
            error(
                    effect() == RouteEffect.READS ? ErrorCode.OVERLOADED : ErrorCode.OUTCOME_UNKNOWN,
                    ResponseWriter.BUDGET_EXHAUSTED,
                    null);
        } else if (requestProgress.claimResponse()) {
            send(status, contentType, content, extraHeader, reservedBytes);
        } else {
            context.responseBudget().release(reservedBytes);
        }
    }

    /** Returns true for responses that contain values. A native write's response is sent regardless of its size. */
    private boolean isChargedToBudget(int status) {
        return status == 200 && route != null && (effect() == RouteEffect.READS || isConsul());
    }

    /**
     * Starts a response of unknown length. The caller writes it and then calls {@link #succeeded} or {@link #failed}.
     *
     * @return {@code null} if a response was already sent
     */
    public Response stream(HttpField contentType) {
        if (rejectIfRevoked() || !requestProgress.claimResponse()) {
            return null;
        }
        // Blocking is safe: backups are the only audited streams, and they run on their own threads.
        context.recorder().audit(this, 200, EMPTY).ifPresent(CompletableFuture::join);
        setHeaders(contentType, null);
        return responseWriter.stream();
    }

    /** Disconnects the client if it stops reading a streamed response, or has not finished within the limit. */
    void limitStream(Duration limit) {
        setIdleTimeoutUntilComplete(ResponseWriter.WRITE_TIMEOUT.toMillis());
        responseWriter.expireAfter(limit);
    }

    public void recordStreamedBytes(long bytes) {
        responseWriter.recordStreamedBytes(bytes);
    }

    /**
     * Sets the connection's idle timeout, which also applies to a write blocked on the client.
     *
     * @param millis 0 for no timeout
     * @return the previous timeout; restore it before the response ends, because the connection may be reused
     */
    public long setIdleTimeout(long millis) {
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        long before = connection.getIdleTimeout();
        connection.setIdleTimeout(millis);
        return before;
    }

    private void setIdleTimeoutUntilComplete(long millis) {
        long before = setIdleTimeout(millis);
        if (savedIdleTimeoutMillis == 0) {
            savedIdleTimeoutMillis = before;
        }
    }

    /** Closes the connection of a client that has stopped reading. */
    public void disconnect() {
        request.getConnectionMetaData().getConnection().getEndPoint().close();
    }

    /** Writes the response, usually on the connection's thread, so that the thread that produced it can continue. */
    private void send(int status, HttpField contentType, byte[] content, HttpField extraHeader, int reservedBytes) {
        Runnable sending = () -> {
            if (status >= 400 && sendAsConsulError(status, content, extraHeader)) {
                return;
            }
            setHeaders(contentType, extraHeader);
            if (ResponseWriter.weight(content) > 0) {
                // A buffered response gets a shorter timeout than an idle connection between requests.
                setIdleTimeoutUntilComplete(ResponseWriter.WRITE_TIMEOUT.toMillis());
            }
            responseWriter.send(status, content, reservedBytes, this);
        };
        Optional<CompletableFuture<Void>> audited = context.recorder().audit(this, status, content);
        if (audited.isPresent()) {
            audited.get().thenRun(() -> connection().execute(sending));
        } else if (Thread.currentThread() == dispatchThread || isLoneSmallResponse(content)) {
            sending.run();
        } else {
            connection().execute(sending);
        }
    }

    /**
     * Returns whether a nonblocking write is faster than a wakeup that no other response would share. Logged requests
     * are excluded, because a blocked log must not stall the Raft thread that has the result.
     */
    private boolean isLoneSmallResponse(byte[] content) {
        return !parked
                && ResponseWriter.weight(content) == 0
                && context.recorder().inFlightCount() == 1
                && !context.recorder().isLogged(this);
    }

    /** Only the node that the client contacted translates an error, because a forwarding node reads the native form. */
    private boolean sendAsConsulError(int status, byte[] content, HttpField extraHeader) {
        if (!isConsul() || ForwardingAuthenticator.isPresentIn(request.getHeaders())) {
            return false;
        }
        Optional<ConsulError> translated = ConsulError.translate(status, content, authorization != null)
                .map(error -> parameters == null ? error : error.withAdviceFor(parameters, parked));
        translated.ifPresent(error -> {
            untranslatedStatus = status;
            setHeaders(ConsulError.TEXT, error.status() == status ? extraHeader : null);
            responseWriter.send(error.status(), error.body(), 0, this);
        });
        return translated.isPresent();
    }

    private void setHeaders(HttpField contentType, HttpField extraHeader) {
        responseWriter.header(new HttpField(REQUEST_ID, requestId));
        responseWriter.header(NO_CACHE);
        responseWriter.header(NO_SNIFF);
        HttpField cluster = context.clusterField();
        if (cluster != null) {
            responseWriter.header(cluster);
        }
        if (contentType != null) {
            responseWriter.header(contentType);
        }
        if (extraHeader != null) {
            responseWriter.header(extraHeader);
        }
        String timing = context.recorder().serverTiming(this);
        if (timing != null) {
            responseWriter.header(new HttpField("Server-Timing", timing));
        }
    }

    /**
     * Responds with the error that corresponds to {@code failure}, or forwards the request if this node is not the
     * leader.
     */
    public void fail(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof NotLeaderException notLeader) {
            context.forwarder().forward(this, notLeader);
        } else if (isConsul() && cause instanceof ApiException read && read.code() == ErrorCode.NO_LEADER) {
            // A native client would try another node. A Consul client counts errors, and then gives up its lock.
            context.forwarder().retryRead(this, read);
        } else if (cause instanceof ApiException apiException) {
            error(apiException.code(), apiException.getMessage(), null);
        } else if (isReadingBody()) {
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
        error(code, message, revision, null);
    }

    /** @param current the key whose condition failed, as JSON; {@code null} for none */
    public void error(ErrorCode code, String message, Long revision, String current) {
        byte[] content = ErrorBodyEncoder.of(new ApiError(message, code.name(), requestId, revision), current);
        respond(code.httpStatus(), JSON, content, ErrorBodyEncoder.headerFor(code, revision));
    }

    /** Handles a request timeout. */
    void expire(Duration limit) {
        RequestBodyDrainer draining = drain;
        if (draining != null) {
            draining.abort();
            return;
        }
        RequestStage stage = requestProgress.stage();
        // If the stage changes concurrently, the next sweep sees the new stage.
        if (stage == RequestStage.ANSWERED && responseWriter.isOverdue()) {
            // A client that reads an occasional byte is never idle and would keep the response in memory forever.
            disconnect();
        }
        if (!requestProgress.claimResponseAt(stage)) {
            return;
        }
        ErrorCode code = ErrorCode.TIMEOUT;
        String message = "no result within " + limit.toMillis() + " ms";
        if (isReadingBody()) {
            code = ErrorCode.BAD_REQUEST;
            message = "the body was not complete within " + limit.toMillis() + " ms";
        } else if (partlyApplied || (stage == RequestStage.HANDED_OVER && route.effect() == RouteEffect.WRITES)) {
            code = ErrorCode.OUTCOME_UNKNOWN;
            message += "; the request may still take effect";
        }
        sendError(code, message);
    }

    /** Sends an error after the response has been claimed. */
    private void sendError(ErrorCode code, String message) {
        byte[] content = ErrorBodyEncoder.of(new ApiError(message, code.name(), requestId, null));
        send(code.httpStatus(), JSON, content, null, 0);
    }

    /** Called when the response has been written. */
    @Override
    public void succeeded() {
        if (RequestBodyDrainer.isNeeded(request, bodyComplete)) {
            drain = new RequestBodyDrainer(request, this::complete);
            drain.run();
        } else {
            complete(null);
        }
    }

    @Override
    public void failed(Throwable failure) {
        complete(failure);
    }

    private void complete(Throwable failure) {
        if (bodyReader != null) {
            context.bodyBudget().release(bodyReader.reservedBytes());
        }
        responseWriter.releaseBudget();
        if (parked) {
            connection().socket().onInput(null);
        }
        if (waiting != null) {
            waiting.onFinished();
        }
        if (savedIdleTimeoutMillis > 0) {
            setIdleTimeout(savedIdleTimeoutMillis);
        }
        context.recorder().onFinished(this);
        if (failure == null) {
            callback.succeeded();
        } else {
            callback.failed(failure);
        }
    }

    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }

    String remoteAddress() {
        return request().getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
    }
}
