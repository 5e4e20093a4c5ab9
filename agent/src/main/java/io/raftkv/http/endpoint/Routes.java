package io.raftkv.http.endpoint;

import static io.raftkv.http.EndpointExecution.IN_POOL;
import static io.raftkv.http.EndpointExecution.PROBE;

import io.raftkv.api.Role;
import io.raftkv.config.AuthConfig;
import io.raftkv.http.Route;
import io.raftkv.http.RouteHandler;
import io.raftkv.http.RoutePaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Every route of the agent, once. {@code agent/docs/api.md} describes each. */
public final class Routes {

    /** Membership changes catch a node up or wait for one to go; a client waits with them. */
    private static final Duration MEMBERSHIP_CHANGE = Duration.ofSeconds(60);

    /** Probes answer by themselves in less; a short {@code limits.request_timeout} must not turn them into errors. */
    private static final Duration PROBE_TIME = Duration.ofSeconds(10);

    /** A snapshot of a large state, forced to disk. */
    private static final Duration SNAPSHOT = Duration.ofMinutes(10);

    /** A compaction may rewrite all data. */
    private static final Duration COMPACTION = Duration.ofHours(6);

    private Routes() {}

    public static List<Route> data(KeyEndpoints keys, ListEndpoint list, BatchEndpoint batch, WatchEndpoint watch) {
        return Stream.of(
                        Route.of("GET", "/keys/{key}", Role.READ, keys::get).taking("consistency", "wait", "type"),
                        Route.of("HEAD", "/keys/{key}", Role.READ, keys::get).taking("consistency", "wait", "type"),
                        Route.of("PUT", "/keys/{key}", Role.WRITE, keys::put)
                                .taking("ttl", "session", "wait")
                                .readingBody()
                                .writing(),
                        // A body means nothing here, but one that is cut or no HTTP means that this is not what the
                        // client
                        // meant.
                        Route.of("DELETE", "/keys/{key}", Role.WRITE, keys::delete)
                                .readingBody()
                                .writing(),
                        Route.of("GET", "/keys", Role.READ, list::list)
                                .taking(
                                        "prefix",
                                        "start",
                                        "end",
                                        "limit",
                                        "cursor",
                                        "reverse",
                                        "values",
                                        "consistency"),
                        Route.of("GET", RoutePaths.WATCH, Role.READ, watch::watch)
                                .taking("key", "prefix", "start", "end", "after", "initial", "values", "wait"),
                        Route.of("POST", "/batch", Role.WRITE, batch::batch)
                                .readingBody()
                                .writing())
                .map(Route::perKey)
                .toList();
    }

    public static List<Route> sessions(SessionEndpoints sessions) {
        return Stream.of(
                        Route.of("GET", RoutePaths.SESSIONS, Role.READ, sessions::show)
                                .taking("session", "after", "limit"),
                        Route.of("POST", RoutePaths.SESSIONS, Role.WRITE, sessions::open)
                                .taking("ttl", "name")
                                .readingBody()
                                .writing(),
                        Route.of("PUT", RoutePaths.SESSIONS, Role.WRITE, sessions::renew)
                                .taking("session")
                                .writing(),
                        Route.of("DELETE", RoutePaths.SESSIONS, Role.WRITE, sessions::close)
                                .taking("session")
                                .writing())
                .map(Route::perKey)
                .toList();
    }

    public static List<Route> cluster(ClusterEndpoints cluster) {
        return List.of(
                Route.of("GET", "/cluster/nodes", Role.PUBLIC, cluster::nodes).run(IN_POOL),
                Route.of("GET", "/cluster/leader", Role.PUBLIC, cluster::leader),
                Route.of("POST", RoutePaths.HELLO, Role.ADMIN, cluster::hello)
                        .orClusterMember()
                        .readingBody()
                        .run(IN_POOL),
                changing("/cluster/join", cluster::join).orClusterMember(),
                changing("/cluster/remove", cluster::remove).orClusterMember(),
                changing("/cluster/promote", cluster::promote),
                changing("/cluster/transfer", cluster::transfer));
    }

    private static Route changing(String template, RouteHandler endpoint) {
        return Route.of("POST", template, Role.ADMIN, endpoint)
                .readingBody()
                .run(IN_POOL)
                .writing()
                .atLeast(MEMBERSHIP_CHANGE);
    }

    public static List<Route> lease(LeaseEndpoints lease) {
        return List.of(
                Route.of("GET", "/admin/lease", Role.ADMIN, lease::current),
                Route.of("POST", "/admin/lease", Role.ADMIN, lease::acquire)
                        .readingBody()
                        .run(IN_POOL)
                        .writing(),
                Route.of("PUT", "/admin/lease", Role.ADMIN, lease::renew)
                        .run(IN_POOL)
                        .writing(),
                Route.of("DELETE", "/admin/lease", Role.ADMIN, lease::release)
                        .run(IN_POOL)
                        .writing());
    }

    public static List<Route> tokens(TokenEndpoints tokens) {
        return List.of(
                Route.of("GET", "/whoami", Role.MONITOR, tokens::whoAmI).perKey(),
                Route.of("GET", "/admin/tokens", Role.ADMIN, tokens::list)
                        .taking("hashes")
                        .run(IN_POOL),
                Route.of("POST", "/admin/tokens", Role.ADMIN, tokens::create)
                        .readingBody()
                        .run(IN_POOL)
                        .writing(),
                Route.of("PUT", "/admin/tokens", Role.ADMIN, tokens::rotate)
                        .readingBody()
                        .run(IN_POOL)
                        .writing(),
                Route.of("DELETE", "/admin/tokens", Role.ADMIN, tokens::revoke)
                        .taking("name", "jwt")
                        .run(IN_POOL)
                        .writing());
    }

    public static List<Route> access(RouteHandler access) {
        return List.of(Route.of("GET", "/admin/access", Role.ADMIN, access).run(IN_POOL));
    }

    public static List<Route> audit(AuditEndpoint audit) {
        return List.of(Route.of("GET", "/admin/audit", Role.ADMIN, audit::list)
                .taking("limit", "since", "until")
                .run(IN_POOL));
    }

    public static List<Route> diagnosis(HistoryEndpoint history, RouteHandler threads) {
        return List.of(
                Route.of("GET", "/admin/history", Role.MONITOR, history::tell).taking("step", "since", "until"),
                Route.of("GET", "/admin/threads", Role.ADMIN, threads).run(IN_POOL));
    }

    public static List<Route> drain(DrainEndpoints drain) {
        return List.of(
                Route.of("POST", "/admin/drain", Role.ADMIN, drain::drain)
                        .run(IN_POOL)
                        .atLeast(DrainEndpoints.WAIT_MAX.multipliedBy(2)),
                Route.of("GET", "/admin/drain", Role.ADMIN, drain::state).run(IN_POOL),
                Route.of("POST", "/admin/undrain", Role.ADMIN, drain::undrain).run(IN_POOL));
    }

    public static List<Route> backup(BackupEndpoint backup) {
        return List.of(Route.of("GET", "/admin/backup", Role.BACKUP, backup::backup)
                .taking(
                        "consistency",
                        "rate",
                        "stall",
                        "from",
                        "parent",
                        "cluster_id",
                        "epoch",
                        "after_term",
                        "after_index")
                .atLeast(SNAPSHOT));
    }

    public static List<Route> node(
            NodeEndpoints node,
            LogLevelEndpoint logLevel,
            ConfigEndpoint config,
            RouteHandler metrics,
            AuthConfig auth) {
        List<Route> routes = new ArrayList<>(List.of(
                Route.of("GET", "/health", Role.PUBLIC, node::health).run(PROBE).atLeast(PROBE_TIME),
                Route.of("GET", "/ready", Role.PUBLIC, node::ready).run(PROBE).atLeast(PROBE_TIME),
                Route.of("GET", "/metrics", auth.publicMetrics() ? Role.PUBLIC : Role.MONITOR, metrics)
                        .run(PROBE)
                        .atLeast(PROBE_TIME),
                Route.of("GET", "/version", Role.PUBLIC, node::version).run(IN_POOL),
                Route.of("GET", "/stats", auth.publicStats() ? Role.PUBLIC : Role.MONITOR, node::stats)
                        .run(IN_POOL)));
        routes.addAll(List.of(
                Route.of("POST", "/admin/snapshot", Role.ADMIN, node::snapshot)
                        .readingBody()
                        .run(IN_POOL)
                        .atLeast(SNAPSHOT),
                Route.of("POST", "/admin/compact", Role.ADMIN, node::compact)
                        .readingBody()
                        .atLeast(COMPACTION),
                Route.of("GET", "/admin/hash", Role.BACKUP, node::hash).run(IN_POOL),
                Route.of("GET", "/admin/wal", Role.BACKUP, node::wal).run(IN_POOL),
                Route.of("GET", "/admin/config", Role.ADMIN, config::get),
                Route.of("GET", "/admin/log-level", Role.ADMIN, logLevel::get),
                Route.of("PUT", "/admin/log-level", Role.ADMIN, logLevel::put).readingBody()));
        return routes;
    }
}
