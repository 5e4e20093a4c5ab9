package io.raftkv.http;

import io.raftkv.api.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.http.codec.RequestIdGenerator;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/** Returns a JSON error for requests that Jetty itself rejects, such as malformed HTTP or oversized headers. */
public final class JsonErrorHandler implements Request.Handler {
    private final ServerContext context;
    private final RequestIdGenerator requestIdGenerator = new RequestIdGenerator();

    public JsonErrorHandler(ServerContext context) {
        this.context = context;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        int status = response.getStatus();
        if (request.getAttribute(ErrorHandler.ERROR_EXCEPTION) instanceof HttpException httpException) {
            status = httpException.getCode();
        }
        ErrorCode code = code(status);
        String requestId = requestIdGenerator.resolve(request.getHeaders().get(Exchange.REQUEST_ID));
        byte[] content = ErrorBodyEncoder.of(new ApiError(message(code, status), code.name(), requestId, null));
        response.setStatus(code.httpStatus());
        response.getHeaders().put(Exchange.JSON);
        response.getHeaders().put(Exchange.REQUEST_ID, requestId);
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, content.length);
        if (context.clusterField() != null) {
            response.getHeaders().put(context.clusterField());
        }
        response.write(true, ByteBuffer.wrap(content), callback);
        return true;
    }

    private static ErrorCode code(int status) {
        return switch (status) {
            // The dispatcher handles every path, and a Consul client would take 404 for a missing key.
            case 404 -> ErrorCode.INTERNAL;
            case 405, 501 -> ErrorCode.METHOD_NOT_ALLOWED;
            case 413, 414, 431 -> ErrorCode.TOO_LARGE;
            default -> status >= 500 && status != 505 ? ErrorCode.INTERNAL : ErrorCode.BAD_REQUEST;
        };
    }

    private static String message(ErrorCode code, int status) {
        return switch (code) {
            case TOO_LARGE -> "the request line or a header is too large";
            case INTERNAL -> "the request failed on this node; see the agent's log for the cause";
            case BAD_REQUEST ->
                status == 505 ? "this server supports only HTTP/1.1" : "the request is not valid HTTP/1.1";
            default -> "the request cannot be served";
        };
    }
}
