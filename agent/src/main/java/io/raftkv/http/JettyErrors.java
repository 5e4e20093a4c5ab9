package io.raftkv.http;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.raftkv.api.ApiException.ApiError;
import io.raftkv.api.ErrorCode;
import io.raftkv.http.ServerContext.RequestIds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/**
 * Makes Jetty answer in JSON when it refuses a request by itself, for example because it is not HTTP or its headers are
 * too long.
 */
final class JettyErrors implements Request.Handler {
    private final ServerContext context;
    private final RequestIds requestIds = new RequestIds();

    JettyErrors(ServerContext context) {
        this.context = context;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        int status = response.getStatus();
        if (request.getAttribute(ErrorHandler.ERROR_EXCEPTION) instanceof HttpException refused) {
            status = refused.getCode();
        }
        ErrorCode code = code(status);
        String requestId = requestIds.of(request.getHeaders().get(Exchange.REQUEST_ID));
        byte[] content = ErrorBody.of(new ApiError(message(code, status), code.name(), requestId, null));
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
            case 404 -> ErrorCode.UNKNOWN_PATH;
            case 405, 501 -> ErrorCode.METHOD_NOT_ALLOWED;
            case 413, 414, 431 -> ErrorCode.TOO_LARGE;
            default -> status >= 500 && status != 505 ? ErrorCode.INTERNAL : ErrorCode.BAD_REQUEST;
        };
    }

    private static String message(ErrorCode code, int status) {
        return switch (code) {
            case TOO_LARGE -> "the request line or a header is too long";
            case INTERNAL -> "the request failed on this node; see the agent's log for the cause";
            case BAD_REQUEST ->
                status == 505 ? "this server supports only HTTP/1.1" : "the request is not valid HTTP/1.1";
            default -> "the request cannot be served";
        };
    }

    /**
     * {@link ApiError} as JSON, and the header that goes with it. Does not use a mapper, because errors come in large
     * numbers.
     */
    static final class ErrorBody {
        private static final HttpField RETRY_SOON = new PreEncodedHttpField(HttpHeader.RETRY_AFTER, "1");
        private static final HttpField BEARER =
                new PreEncodedHttpField(HttpHeader.WWW_AUTHENTICATE, "Bearer realm=\"raftkv\"");

        private ErrorBody() {}

        static byte[] of(ApiError error) {
            return of(error, null);
        }

        /** @param current JSON, {@code null} for no such field */
        static byte[] of(ApiError error, String current) {
            StringBuilder text = new StringBuilder(192);
            JsonStringEncoder encoder = JsonStringEncoder.getInstance();
            text.append("{\"error\":\"");
            encoder.quoteAsString(error.error(), text);
            text.append("\",\"code\":\"");
            encoder.quoteAsString(error.code(), text);
            text.append("\",\"request_id\":\"");
            encoder.quoteAsString(error.requestId(), text);
            text.append('"');
            if (error.revision() != null) {
                text.append(",\"revision\":").append(error.revision().longValue());
            }
            if (current != null) {
                text.append(",\"current\":").append(current);
            }
            return text.append("}\n").toString().getBytes(StandardCharsets.UTF_8);
        }

        /** What a client should know beyond the body. @param revision of the key, with CONDITION_FAILED only */
        static HttpField hint(ErrorCode code, Long revision) {
            return switch (code) {
                case UNAUTHENTICATED -> BEARER;
                case OVERLOADED, RATE_LIMITED, NO_LEADER, NOT_READY, DRAINING -> RETRY_SOON;
                case CONDITION_FAILED -> revision == null || revision == 0 ? null : ApiHeaders.etag(revision);
                default -> null;
            };
        }
    }
}
