package io.raftkv.http.dispatch;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.kv.SessionApi;
import io.raftkv.auth.AuthException;
import io.raftkv.http.BodySizeLimit;
import io.raftkv.http.EndpointExecutionMode;
import io.raftkv.http.Exchange;
import io.raftkv.http.Route;
import io.raftkv.http.ServerContext;
import io.raftkv.http.access.AccessControl;
import io.raftkv.http.access.AdmissionControl;
import io.raftkv.http.access.InsecureClientLog;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.http.codec.RequestIdGenerator;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Routes a request, checks limits and access, reads the body and calls the endpoint. Never blocks. */
public final class RequestDispatcher extends Handler.Abstract.NonBlocking {
    private final ServerContext context;
    private final RouteTable table;
    private final AccessControl access;
    private final InsecureClientLog insecureClients;
    private final AdmissionControl admission;
    private final BodySizeLimit bodyLimit;
    private final BodySizeLimit waitingBodyLimit;
    private final RequestIdGenerator requestIdGenerator = new RequestIdGenerator();

    public RequestDispatcher(
            ServerContext context,
            RouteTable table,
            AccessControl access,
            InsecureClientLog insecureClients,
            AdmissionControl admission,
            long bodySizeBytesMax) {
        this.context = context;
        this.table = table;
        this.access = access;
        this.insecureClients = insecureClients;
        this.admission = admission;
        this.bodyLimit = new BodySizeLimit(bodySizeBytesMax, "limits.max_request_size and limits.memory allow");
        this.waitingBodyLimit = bodySizeBytesMax < SessionApi.WAITING_VALUE_BYTES_MAX
                ? bodyLimit
                : new BodySizeLimit(SessionApi.WAITING_VALUE_BYTES_MAX, "a request with 'wait' may have");
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        // Only the request's own timeout applies while it is served, because a large snapshot can outlast the idle
        // timeout.
        request.addIdleTimeoutListener(idle -> false);
        accept(request, response, callback);
        return true;
    }

    /**
     * Serves a follower's batch. Each of its requests is dispatched like a request that was forwarded alone, so it is
     * authenticated, limited, timed out and recorded individually.
     */
    public void serveBatch(Exchange batch) {
        List<ForwardedRequest> requests;
        try {
            requests = ForwardBatchCodec.decodeRequests(ByteBuffer.wrap(batch.body()));
        } catch (IllegalArgumentException e) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "the body is not a batch of requests: " + e.getMessage());
        }
        batch.response().header(Exchange.NO_BUFFERING);
        Response stream = batch.response().stream(Exchange.BINARY);
        if (stream == null) {
            return;
        }
        BatchResponseWriter responses = new BatchResponseWriter(batch, stream, requests.size());
        for (int i = 0; i < requests.size(); i++) {
            accept(new BatchedRequest(batch.request(), requests.get(i)), responses.responseAt(i), Callback.NOOP);
        }
    }

    /** See {@link StreamMessageDispatcher}. */
    public void serveMessage(
            Exchange stream, Response response, String path, byte[] body, BiConsumer<HttpFields, byte[]> onResponse) {
        Request carrier = stream.request();
        accept(
                new BatchedRequest(carrier, new ForwardedRequest("POST", path, carrier.getHeaders(), body)),
                new BufferedResponse(carrier, response) {
                    @Override
                    void onComplete(byte[] content, Callback callback) {
                        onResponse.accept(getHeaders(), content);
                        callback.succeeded();
                    }
                },
                Callback.NOOP);
    }

    private void accept(Request request, Response response, Callback callback) {
        String requestId = requestIdGenerator.resolve(request.getHeaders().get(Exchange.REQUEST_ID));
        Exchange exchange = new Exchange(context, request, response, callback, requestId);
        exchange.forwarded(access.isForwarded(request.getHeaders()));
        context.recorder().onStarted(exchange);
        try {
            dispatch(exchange);
        } catch (ApiException e) {
            context.recorder().onRejected(e.code());
            exchange.rerouteOrFail(e);
        } catch (AuthException e) {
            context.recorder().onUnauthorized(exchange, e.failure());
            exchange.error(
                    e.failure().unauthenticated() ? ErrorCode.UNAUTHENTICATED : ErrorCode.FORBIDDEN,
                    e.getMessage(),
                    null);
        } catch (RuntimeException e) {
            exchange.rerouteOrFail(e);
        }
    }

    private void dispatch(Exchange exchange) throws AuthException {
        exchange.target(RawRequestTarget.parse(
                exchange.request() instanceof BatchedRequest batched
                        ? batched.target()
                        : exchange.connection().target()));
        Route route = route(exchange);
        if (route == null) {
            return;
        }
        if (exchange.request() instanceof BatchedRequest
                && (!route.isBatchable() || route.mayWait(exchange.target().query()))) {
            throw new ApiException(ErrorCode.BAD_REQUEST, "this request cannot be part of a batch");
        }
        exchange.route(route);
        if (route.execution() != EndpointExecutionMode.PROBE) {
            admission.check(exchange);
        }
        access.check(exchange, route);
        insecureClients.onAdmitted(exchange);
        admission.identifyClient(exchange);
        if (route.execution() != EndpointExecutionMode.PROBE) {
            admission.checkCapacity(exchange);
            String query = exchange.target().query();
            exchange.parameters(exchange.protocol().parameters(query, route));
        }
        if (route.body()) {
            exchange.serveWithBody(
                    exchange.isParked() ? waitingBodyLimit : exchange.protocol().bodyLimit(exchange, bodyLimit));
        } else {
            exchange.serve();
        }
    }

    private Route route(Exchange exchange) {
        Optional<String> redirect = exchange.protocol().redirect(exchange.method(), exchange.target());
        if (redirect.isPresent()) {
            exchange.respond(301, null, Exchange.EMPTY, new HttpField(HttpHeader.LOCATION, redirect.get()));
            return null;
        }
        Map<String, Route> methods = table.routesFor(exchange.target().path());
        if (methods == null || !exchange.protocol().isServedTo(exchange)) {
            exchange.error(
                    ErrorCode.UNKNOWN_PATH,
                    "there is no such path; api.md in the documentation of raftkv-agent lists all routes",
                    null);
            return null;
        }
        Route route = methods.get(exchange.method());
        if (route == null) {
            String allowed = String.join(", ", methods.keySet());
            exchange.response().header(new HttpField(HttpHeader.ALLOW, allowed));
            exchange.error(ErrorCode.METHOD_NOT_ALLOWED, "this path accepts only " + allowed, null);
        }
        return route;
    }
}
