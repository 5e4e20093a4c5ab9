package io.raftkv.http.consul;

import static io.raftkv.http.EndpointExecutionMode.IN_POOL;

import io.raftkv.api.Role;
import io.raftkv.http.Route;
import io.raftkv.http.RouteHandler;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.http.endpoint.WatchWriteScheduler;
import io.raftkv.node.ConsulServices;
import io.raftkv.node.NodeService;
import io.raftkv.node.TransactionService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.watch.WatchHub;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Defines the routes of the Consul API, which are documented in {@code agent/docs/consul-api.md}. */
public final class ConsulRoutes {
    private static final String KEY = "/v1/kv/{key}";

    /** A recursive deletion of many keys takes several log entries. */
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

    private final ConsulClusterEndpoints agent;
    private final ConsulKeyReader reader;
    private final ConsulKeyWriter writer;
    private final ConsulTransactionEndpoint transaction;
    private final ConsulSessionEndpoints sessions;

    /** @param keys wraps the key service of {@code services} */
    public ConsulRoutes(
            ConsulServices services,
            InstrumentedKvService keys,
            ClusterService cluster,
            NodeService node,
            Optional<WatchHub> watches,
            WatchWriteScheduler writeScheduler,
            int keySizeBytesMax) {
        SessionUuids uuids = new SessionUuids(() -> node.clusterTag());
        TransactionService transactions = services.transactions();
        ConsulResponses responses = new ConsulResponses(cluster, transactions, uuids);
        AuthorizingConsulService authorizing =
                new AuthorizingConsulService(keys, transactions, services.sessions(), responses);
        TransactionParser parser = new TransactionParser(uuids, keySizeBytesMax);
        ListResponder lists = new ListResponder(transactions, responses);
        agent = new ConsulClusterEndpoints(services, cluster, node);
        reader = new ConsulKeyReader(
                authorizing, watches, writeScheduler, responses, lists, new SharedScans(transactions), keySizeBytesMax);
        writer = new ConsulKeyWriter(parser, authorizing, uuids);
        transaction = new ConsulTransactionEndpoint(parser, authorizing, responses);
        sessions = new ConsulSessionEndpoints(services.sessions(), transactions, cluster, uuids, lists);
    }

    public List<Route> list() {
        return List.of(
                get(KEY, Role.READ, reader::get, "raw", "recurse", "keys", "separator", "seperator"),
                write("PUT", KEY, Role.WRITE, writer::put, "flags", "cas", "acquire", "release"),
                write("DELETE", KEY, Role.WRITE, writer::delete, "cas", "recurse")
                        .withMinTimeout(DELETE_TIMEOUT),
                write("PUT", "/v1/txn", Role.READ, transaction::run, "stale", "consistent")
                        .withExecution(IN_POOL),
                write("PUT", "/v1/session/create", Role.WRITE, sessions::create).withExecution(IN_POOL),
                write("PUT", "/v1/session/renew/{id}", Role.WRITE, sessions::renew),
                write("PUT", "/v1/session/destroy/{id}", Role.WRITE, sessions::destroy),
                get("/v1/session/info/{id}", Role.READ, sessions::info),
                get("/v1/session/list", Role.READ, sessions::list),
                get("/v1/session/node/{node}", Role.READ, sessions::listForNode),
                status("/v1/status/leader", Role.PUBLIC, agent::leader),
                status("/v1/status/peers", Role.PUBLIC, agent::peers).withExecution(IN_POOL),
                status("/v1/agent/self", Role.MONITOR, agent::self).withExecution(IN_POOL),
                Route.of("GET", "/admin/consul", Role.MONITOR, agent::show),
                Route.of("PUT", "/admin/consul", Role.ADMIN, agent::enable)
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing());
    }

    private Route status(String template, Role role, RouteHandler handler) {
        return route("GET", template, role, handler, Stream.empty());
    }

    private Route get(String template, Role role, RouteHandler handler, String... parameters) {
        return route(
                "GET",
                template,
                role,
                handler,
                Stream.concat(Stream.of("index", "wait", "stale", "consistent"), Stream.of(parameters)));
    }

    private Route write(String method, String template, Role role, RouteHandler handler, String... parameters) {
        return route(method, template, role, handler, Stream.of(parameters))
                .withBody()
                .writing();
    }

    private Route route(String method, String template, Role role, RouteHandler handler, Stream<String> parameters) {
        return Route.of(method, template, role, agent.ifEnabled(handler))
                .perKey()
                .withParameters(Stream.concat(Stream.of("dc"), parameters).toArray(String[]::new));
    }
}
