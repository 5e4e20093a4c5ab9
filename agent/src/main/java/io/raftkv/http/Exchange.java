package io.raftkv.http;

import io.raftkv.api.ApiError;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.auth.AuthException;
import io.raftkv.auth.Caller;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.node.write.RequestTrace;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and its one answer. Only the first answer is sent; a result that arrives after the time limit is dropped.
 * The thread that dispatches the request sets the fields before the endpoint runs.
 */
public final class Exchange implements Callback {
    public static final HttpField JSON = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/json");
    public static final HttpField BINARY = new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/octet-stream");
    /** A proxy that answers from its memory would serve a stale value as a linearizable one. */
    private static final HttpField NO_CACHE = new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "no-cache, no-store");

    /** No web page can load a value as a script or a style sheet. */
    private static final HttpField NO_SNIFF = new PreEncodedHttpField("X-Content-Type-Options", "nosniff");

    public static final String REQUEST_ID = "X-Request-ID";
    public static final byte[] EMPTY = new byte[0];

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    private final ServerContext context;
    private final Request request;
    private final ResponseWriter respond;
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
    private BooleanSupplier authRecheck;
    private QueryParameters parameters;
    private byte[] body = EMPTY;
    private BodyReader bodyReader;
    private volatile boolean bodyComplete;
    private volatile RequestBodyDrainer drain;
    private volatile boolean parked;
    private volatile WaitingWrite waiting;
    private volatile long attemptNanos = startNanos;
    /** What the connection had before a wait or a large answer; 0 if nothing was changed. */
    private long savedIdleTimeoutMillis;

    Exchange(ServerContext context, Request request, Response response, Callback callback, String requestId) {
        this.context = context;
        this.request = request;
        this.respond = new ResponseWriter(response, context.responseBudget());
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

    /** {@code null} until it was parsed. */
    public RawRequestTarget target() {
        return target;
    }

    void target(RawRequestTarget parsed) {
        target = parsed;
    }

    /** {@code null} when no route fits. */
    Route route() {
        return route;
    }

    void route(Route matched) {
        route = matched;
    }

    public Caller caller() {
        return caller;
    }

    void caller(Caller authenticated) {
        caller = authenticated;
    }

    /** Whether the sender has the cluster token, or there is none; known only on routes that members use. */
    public boolean isFromMember() {
        return fromMember;
    }

    void fromMember(boolean proven) {
        fromMember = proven;
    }

    /** @param allowed is asked once more when there is something to show */
    void setAuthRecheck(BooleanSupplier allowed) {
        authRecheck = allowed;
    }

    /** Whether the credentials still hold with which the request came. */
    public boolean isStillAuthorized() {
        return authRecheck == null || authRecheck.getAsBoolean();
    }

    /** The request may last as long as its client wants: no time limit holds, and its duration is not measured. */
    void park() {
        parked = true;
        setIdleTimeoutUntilComplete(0);
    }

    boolean isParked() {
        return parked;
    }

    public void setWaitingWrite(WaitingWrite write) {
        waiting = write;
    }

    public boolean isWaiting() {
        return waiting != null;
    }

    /** See {@link WaitingWrite#continueWaiting}. */
    public boolean continueWaiting() {
        return waiting != null && waiting.continueWaiting();
    }

    /** The time limits for finding the leader and for its answer count from now. */
    public void beginAttempt() {
        attemptNanos = System.nanoTime();
    }

    long attemptNanos() {
        return attemptNanos;
    }

    boolean isReadingBody() {
        return bodyReader != null && !bodyComplete;
    }

    /** Tells once that the client of a parked request has left, or has something else to say. */
    public void onClientInput(Runnable listener) {
        // The rest of a body that nobody reads would look the same.
        if (!RequestBodyDrainer.isNeeded(request, bodyComplete)) {
            connection().socket().onInput(listener);
        }
    }

    /** Who has written something is told so, whatever has become of its credentials. */
    private boolean rejectIfRevoked() {
        boolean revoked = !isStillAuthorized() && route.effect() == RouteEffect.READS;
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

    /** The whole body; shared, not copied. */
    public byte[] body() {
        return body;
    }

    public String header(HttpHeader header) {
        return request.getHeaders().get(header);
    }

    public int status() {
        return respond.status();
    }

    int responseBytes() {
        return respond.bytes();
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

    /** Nothing was proposed after all. */
    public void unmarkSubmitted() {
        requestProgress.unmarkSubmitted();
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

    /** Parses the body as JSON. @throws ApiException BAD_REQUEST saying what is wrong with it */
    public <T> T json(Class<T> type) {
        try {
            return JsonBody.read(body, type);
        } catch (IOException e) {
            throw new ApiException(
                    ErrorCode.BAD_REQUEST, "the body is not the JSON that this route expects: " + JsonBody.explain(e));
        }
    }

    /** Answers with {@code onValue} when the future completes, or with the error that it fails with. */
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

    /** A response header; only before the answer. */
    public void responseHeader(HttpField field) {
        if (!hasResponded()) {
            respond.header(field);
        }
    }

    /** Of the answer that was sent. */
    public String responseHeader(HttpHeader header) {
        return respond.header(header);
    }

    /** Ends with a line feed, so that after curl the next answer or the prompt starts on a new line. */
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

    /** Sends the answer, unless one was sent. @param contentType {@code null} for none */
    public void respond(int status, HttpField contentType, byte[] content) {
        respond(status, contentType, content, null);
    }

    /** @param extraHeader a further header, {@code null} for none */
    public void respond(int status, HttpField contentType, byte[] content, HttpField extraHeader) {
        if (hasResponded()) {
            return;
        }
        int reservedBytes = isChargedToBudget(status) ? ResponseWriter.weight(content) : 0;
        if (!context.responseBudget().tryAcquire(reservedBytes)) {
            error(ErrorCode.OVERLOADED, "too many large responses are waiting for slow clients", null);
        } else if (requestProgress.claimResponse()) {
            send(status, contentType, content, extraHeader, reservedBytes);
        } else {
            context.responseBudget().release(reservedBytes);
        }
    }

    /** Whatever was written must be answered, however large the answer is. */
    private boolean isChargedToBudget(int status) {
        return status == 200 && route != null && route.effect() == RouteEffect.READS;
    }

    /**
     * Starts an answer of unknown size. The caller writes it, and ends it with {@link #succeeded} or {@link #failed}.
     *
     * @return {@code null} if the request was already answered
     */
    public Response stream(HttpField contentType) {
        if (rejectIfRevoked() || !requestProgress.claimResponse()) {
            return null;
        }
        // Among the streams only backups are audited, and they run on their own threads.
        context.recorder().audit(this, 200, EMPTY).ifPresent(CompletableFuture::join);
        setHeaders(contentType, null);
        return respond.stream();
    }

    /** How many bytes of it were sent. */
    public void recordStreamedBytes(long bytes) {
        respond.recordStreamedBytes(bytes);
    }

    /**
     * Limits how long the connection may be idle, including a write that waits for the client.
     *
     * @param millis 0 for no limit
     * @return the previous limit; restore it before the answer ends, because the connection may serve more requests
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

    /** Closes the connection, because its client does not read. */
    public void disconnect() {
        request.getConnectionMetaData().getConnection().getEndPoint().close();
    }

    /**
     * Answers are written on the threads of the connections. Where results come from, the next ones must not wait for
     * sockets.
     */
    private void send(int status, HttpField contentType, byte[] content, HttpField extraHeader, int reservedBytes) {
        Runnable sending = () -> {
            setHeaders(contentType, extraHeader);
            if (ResponseWriter.weight(content) > 0) {
                // Clients may rest between requests for longer than they may leave an answer in our memory.
                setIdleTimeoutUntilComplete(ResponseWriter.WRITE_TIMEOUT.toMillis());
            }
            respond.send(status, content, reservedBytes, this);
        };
        Optional<CompletableFuture<Void>> audited = context.recorder().audit(this, status, content);
        if (audited.isPresent()) {
            audited.get().thenRun(() -> connection().execute(sending));
        } else if (Thread.currentThread() == dispatchThread) {
            sending.run();
        } else {
            connection().execute(sending);
        }
    }

    private void setHeaders(HttpField contentType, HttpField extraHeader) {
        respond.header(new HttpField(REQUEST_ID, requestId));
        respond.header(NO_CACHE);
        respond.header(NO_SNIFF);
        HttpField cluster = context.clusterField();
        if (cluster != null) {
            respond.header(cluster);
        }
        if (contentType != null) {
            respond.header(contentType);
        }
        if (extraHeader != null) {
            respond.header(extraHeader);
        }
        String timing = context.recorder().serverTiming(this);
        if (timing != null) {
            respond.header(new HttpField("Server-Timing", timing));
        }
    }

    /** Answers with the error that fits {@code failure}. */
    public void fail(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof NotLeaderException notLeader) {
            context.forwarder().forward(this, notLeader);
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
        byte[] content = ErrorBody.of(new ApiError(message, code.name(), requestId, revision), current);
        respond(code.httpStatus(), JSON, content, ErrorBody.headerFor(code, revision));
    }

    /** The time limit has passed. */
    void expire(Duration limit) {
        RequestBodyDrainer draining = drain;
        if (draining != null) {
            draining.abort();
            return;
        }
        RequestStage stage = requestProgress.stage();
        // If the request changes its state at this very moment, the next check finds it in the new one.
        if (stage == RequestStage.ANSWERED && respond.isOverdue()) {
            // A client that reads a byte now and then is never idle, and would keep the answer in memory for ever.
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
        } else if (stage == RequestStage.HANDED_OVER && route.effect() == RouteEffect.WRITES) {
            code = ErrorCode.OUTCOME_UNKNOWN;
            message += "; the request may still take effect";
        }
        byte[] content = ErrorBody.of(new ApiError(message, code.name(), requestId, null));
        send(code.httpStatus(), JSON, content, null, 0);
    }

    /** The answer is on its way. */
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
        respond.releaseBudget();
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
}
