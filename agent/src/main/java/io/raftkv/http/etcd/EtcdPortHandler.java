package io.raftkv.http.etcd;

import io.raftkv.api.Json;
import io.raftkv.api.access.TokenApi;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.GrpcCode;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.connection.ClientSocket;
import io.raftkv.node.NodeService;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Passes the etcd port's RPCs to the dispatcher, and keeps all other routes off that port. It also serves the plain
 * HTTP paths that kubeadm, Prometheus and load balancers use.
 */
public final class EtcdPortHandler extends Handler.Wrapper {

    private static final Pattern GATEWAY_PATH = Pattern.compile("/v3(?:beta)?/(.*)");

    private final Connector connector;
    private final NodeService node;
    private final boolean identifiesClients;

    private record Client(Optional<String> certificateName) {}

    /** @param identifiesClients whether the port requires certificates from its own CAs */
    public EtcdPortHandler(Handler dispatcher, Connector connector, NodeService node, boolean identifiesClients) {
        super(dispatcher);
        this.connector = connector;
        this.node = node;
        this.identifiesClients = identifiesClients;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        ConnectionMetaData connection = request.getConnectionMetaData();
        if (connection.getConnector() != connector) {
            return super.handle(request, response, callback);
        }
        String path = String.valueOf(request.getHttpURI().getPath());
        if (connection.getConnection() instanceof HTTP2Connection && isGrpc(request)) {
            return EtcdRpc.isServed(path)
                    ? super.handle(
                            new EtcdPortRequest(
                                    request,
                                    path,
                                    Optional.empty(),
                                    clientOf(connection).certificateName()),
                            response,
                            callback)
                    : reject(UnsupportedRpcs.forRpc(path), response, callback);
        }
        Matcher gateway = GATEWAY_PATH.matcher(path);
        if (gateway.matches()) {
            return handleGateway(gateway.group(1), request, response, callback);
        }
        if (path.equals("/metrics")) {
            return super.handle(
                    new EtcdPortRequest(request, path, Optional.empty(), Optional.empty()), response, callback);
        }
        getServer().getThreadPool().execute(() -> servePlain(path, response, callback));
        return true;
    }

    private boolean handleGateway(String path, Request request, Response response, Callback callback) throws Exception {
        Optional<GatewayRoute> route = GatewayRoute.of(path);
        if (route.isEmpty() || !request.getMethod().equals("POST")) {
            GatewayResponse.sendError(
                    response,
                    route.isEmpty()
                            ? UnsupportedRpcs.forGateway(path)
                            : new GrpcStatus(GrpcCode.UNIMPLEMENTED, "Method Not Allowed"),
                    callback);
            return true;
        }
        Request rpc = new EtcdPortRequest(
                request,
                route.get().rpc().path,
                route,
                clientOf(request.getConnectionMetaData()).certificateName());
        return super.handle(rpc, new GatewayResponse(rpc, response, route.get()), callback);
    }

    /** Other clients would mistake a gRPC error, whose HTTP status is 200, for success. */
    private static boolean isGrpc(Request request) {
        String type = request.getHeaders().get(HttpHeader.CONTENT_TYPE);
        return request.getMethod().equals("POST")
                && type != null
                && type.startsWith(GrpcStatus.CONTENT_TYPE.getValue());
    }

    private Client clientOf(ConnectionMetaData connection) throws InvalidNameException, IOException {
        if (connection.getAttribute(Client.class.getName()) instanceof Client known) {
            return known;
        }
        EndPoint endPoint = connection.getConnection().getEndPoint();
        if (connection.getConnection() instanceof HTTP2Connection) {
            // gRPC clients keep their connections. Closing one could interrupt a write, which the client would not
            // retry.
            endPoint.setIdleTimeout(0);
        }
        // Without probes, the quiet watches of a host that has lost power would stay open forever.
        ClientSocket.of(endPoint).getChannel().socket().setKeepAlive(true);
        Optional<String> name = Optional.empty();
        if (identifiesClients) {
            X509Certificate certificate = endPoint.getSslSessionData().peerCertificates()[0];
            ClientSocket.of(endPoint).recordCertificate(certificate);
            name = commonName(certificate);
        }
        Client client = new Client(name);
        connection.setAttribute(Client.class.getName(), client);
        return client;
    }

    /** Returns the subject's only common name, if it is a valid token name. */
    private static Optional<String> commonName(X509Certificate certificate) throws InvalidNameException {
        List<String> names = new LdapName(certificate.getSubjectX500Principal().getName())
                .getRdns().stream()
                        .filter(part -> part.getType().equalsIgnoreCase("CN"))
                        .map(part -> part.getValue().toString())
                        .toList();
        return names.size() == 1
                ? Optional.of(names.get(0)).filter(TokenApi.NAME.asMatchPredicate())
                : Optional.empty();
    }

    private static boolean reject(GrpcStatus status, Response response, Callback callback) {
        response.getHeaders().put(GrpcStatus.CONTENT_TYPE).add(status.headers());
        response.write(true, null, callback);
        return true;
    }

    private void servePlain(String path, Response response, Callback callback) {
        Map<String, String> body = switch (path) {
            case "/version" ->
                Map.of(
                        "etcdserver",
                        EtcdClusterEndpoints.ETCD_VERSION,
                        "etcdcluster",
                        EtcdClusterEndpoints.ETCD_VERSION);
            case "/livez" -> Map.of("health", "true");
            case "/health", "/readyz" -> {
                boolean ready = node.ready().status().equals("ready");
                response.setStatus(ready ? 200 : 503);
                yield Map.of("health", String.valueOf(ready));
            }
            default -> {
                response.setStatus(404);
                yield Map.of(
                        "error",
                        path.startsWith("//")
                                ? "the path begins with two slashes: remove the slash at the end of the endpoint"
                                : "this port serves etcd's gRPC API, its JSON gateway under /v3/, /version, /metrics and health probes");
            }
        };
        response.getHeaders().put(Exchange.JSON);
        Content.Sink.write(response, true, Json.text(body) + "\n", callback);
    }
}
