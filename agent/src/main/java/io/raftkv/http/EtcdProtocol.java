package io.raftkv.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcCode;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.codec.ProtocolError;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.RawRequestTarget;
import io.raftkv.http.codec.RoutePaths;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** The conventions of etcd's gRPC API. Followers forward its unary RPCs to the leader's HTTP port. */
enum EtcdProtocol implements ApiProtocol {
    INSTANCE;

    private static final BodySizeLimit REQUEST_LIMIT = new BodySizeLimit(RpcRequest.FRAME_BYTES_MAX, "etcd allows");

    /** Base64 adds a third, and the fields' names and indentation the rest. */
    private static final BodySizeLimit JSON_LIMIT =
            new BodySizeLimit(RpcRequest.FRAME_BYTES_MAX * 3 / 2, "etcd allows");

    /** The header in which etcd's gateway accepts the gRPC metadata {@code token}. */
    private static final String GATEWAY_TOKEN = "Grpc-Metadata-Token";

    private static final BodySizeLimit UNAUTHENTICATED_LIMIT = new BodySizeLimit(1024, "a login may have");

    @Override
    public String authorization(HttpFields headers, String query) {
        String token = headers.get("token");
        if (token == null) {
            token = headers.get(headers.contains(GATEWAY_TOKEN) ? GATEWAY_TOKEN : HttpHeader.AUTHORIZATION.asString());
        }
        if (token == null || token.isBlank()) {
            return null;
        }
        return token.contains(" ") ? token : "Bearer " + token;
    }

    @Override
    public boolean acceptsCertificates() {
        return true;
    }

    @Override
    public boolean isServedTo(Exchange exchange) {
        return exchange.connection().isRpc()
                || (exchange.isForwarded() && !exchange.target().path().equals(RoutePaths.ETCD_AUTHENTICATE));
    }

    @Override
    public BodySizeLimit bodyLimit(Exchange exchange, BodySizeLimit configured) {
        if (exchange.route().role() == Role.PUBLIC) {
            return UNAUTHENTICATED_LIMIT;
        }
        return exchange.connection().hasGatewayBody() ? JSON_LIMIT : REQUEST_LIMIT;
    }

    @Override
    public boolean waitsAtLimits() {
        return true;
    }

    /** A gRPC message begins with a flag and its length. JSON of unknown length may reach the limit, unless it is small. */
    @Override
    public long announcedBodyBytes(Exchange exchange, byte[] body, int received) {
        if (exchange.connection().hasGatewayBody()) {
            long length = exchange.request().getLength();
            return length < 0 && received > BodyReader.UNCOUNTED_BYTES ? JSON_LIMIT.bytes() : Math.max(0, length);
        }
        int prefixBytes = 1 + Integer.BYTES;
        return received < prefixBytes
                ? 0
                : prefixBytes + Integer.toUnsignedLong(ByteBuffer.wrap(body).getInt(1));
    }

    @Override
    public boolean isRenewal(Route route) {
        return route.template().endsWith("/LeaseKeepAlive") || route.template().endsWith("/LeaseRenew");
    }

    @Override
    public boolean isBatchable(Route route) {
        return route.timeoutMin().isZero();
    }

    @Override
    public Optional<HttpFields> trailers(Exchange exchange) {
        return exchange.connection().isRpc() ? Optional.of(GrpcStatus.OK) : Optional.empty();
    }

    @Override
    public Optional<String> redirect(String method, RawRequestTarget target) {
        return Optional.empty();
    }

    @Override
    public QueryParameters parameters(String query, Route route) {
        return new QueryParameters(query, route.parameters());
    }

    @Override
    public boolean isData(Route route) {
        return true;
    }

    /** A streaming RPC reads its own body. */
    @Override
    public boolean mayWait(Route route, String query) {
        return !route.body();
    }

    @Override
    public String forwardedQuery(Exchange exchange) {
        return "";
    }

    /** The Go client spreads its requests over all nodes, and does not retry a write that it has sent. */
    @Override
    public boolean clientsFailOver() {
        return false;
    }

    @Override
    public Optional<ProtocolError> translate(int status, byte[] body, Exchange exchange) {
        if (!exchange.connection().isRpc()) {
            return Optional.empty();
        }
        try {
            JsonNode error = Json.mapper().readTree(body);
            return Optional.of(statusOf(
                    ErrorCode.valueOf(error.path("code").asText()),
                    error.path("error").asText(),
                    exchange));
        } catch (IOException | IllegalArgumentException fromProxyOrNewerLeader) {
            return Optional.of(new GrpcStatus(GrpcCode.UNAVAILABLE, "the leader responded with HTTP status " + status));
        }
    }

    private static GrpcStatus statusOf(ErrorCode code, String message, Exchange exchange) {
        if (code == ErrorCode.TOO_LARGE && exchange.requestBody().isBeingRead()) {
            return EtcdError.REQUEST_TOO_LARGE.status();
        }
        if (code == ErrorCode.UNAUTHENTICATED
                && exchange.authorization() == null
                && exchange.route().role() != Role.PUBLIC) {
            return exchange.connection().certificateName().isPresent()
                    ? new GrpcStatus(GrpcCode.UNAUTHENTICATED, message)
                    : EtcdError.NO_USER.status();
        }
        return EtcdError.translate(code, message);
    }

    /** Such errors occur only on the HTTP port, whose client is a follower. */
    @Override
    public Optional<ProtocolError> translate(ErrorCode code, String message) {
        return Optional.empty();
    }
}
