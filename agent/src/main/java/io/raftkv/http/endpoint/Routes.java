package io.raftkv.http.endpoint;

import static io.raftkv.http.EndpointExecutionMode.IN_POOL;
import static io.raftkv.http.EndpointExecutionMode.PROBE;

import io.raftkv.api.Role;
import io.raftkv.api.event.EventRecords;
import io.raftkv.api.kv.BatchGetRequest;
import io.raftkv.config.AuthConfig;
import io.raftkv.http.EndpointExecutionMode;
import io.raftkv.http.Route;
import io.raftkv.http.RouteHandler;
import io.raftkv.http.codec.RoutePaths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Defines all of the agent's routes, which are documented in {@code agent/docs/api.md}. */
public final class Routes {

    /** A membership change blocks until a node has caught up or left. */
    private static final Duration MEMBERSHIP_CHANGE_TIMEOUT = Duration.ofSeconds(60);

    /**
     * Probes have a shorter timeout of their own. A low {@code limits.request_timeout} must not turn them into errors.
     */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    /** Long enough to write and fsync a snapshot of a large state. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofMinutes(10);

    /** A compaction may rewrite all data. */
    private static final Duration COMPACTION_TIMEOUT = Duration.ofHours(6);

    private Routes() {}

    public static List<Route> data(
            KeyEndpoints keys, ListEndpoint list, BatchEndpoint batch, BatchGetEndpoint batchGet, WatchEndpoint watch) {
        return Stream.of(
                        Route.of("GET", "/keys/{key}", Role.READ, keys::get)
                                .withParameters("consistency", "wait", "type", "revision"),
                        Route.of("HEAD", "/keys/{key}", Role.READ, keys::get)
                                .withParameters("consistency", "wait", "type", "revision"),
                        Route.of("PUT", "/keys/{key}", Role.WRITE, keys::put)
                                .withParameters("ttl", "session", "wait", "flags")
                                .withBody()
                                .writing(),
                        // The body is unused, but a truncated or malformed body indicates that the request is not what
                        // the client intended.
                        Route.of("DELETE", "/keys/{key}", Role.WRITE, keys::delete)
                                .withBody()
                                .writing(),
                        Route.of("GET", "/keys", Role.READ, list::list)
                                .withParameters(
                                        "prefix",
                                        "start",
                                        "end",
                                        "limit",
                                        "cursor",
                                        "reverse",
                                        "values",
                                        "consistency",
                                        "revision",
                                        "pin_revision"),
                        Route.of("GET", "/export", Role.READ, list::export)
                                .withParameters("prefix", "start", "end", "consistency"),
                        Route.of("GET", "/changes", Role.READ, list::changes)
                                .withParameters("prefix", "start", "end", "after", "limit"),
                        Route.of("GET", RoutePaths.WATCH, Role.READ, watch::watch)
                                .withParameters(
                                        "key",
                                        "prefix",
                                        "start",
                                        "end",
                                        "after",
                                        "initial",
                                        "values",
                                        "wait",
                                        "previous_values"),
                        Route.of("POST", "/batch", Role.WRITE, batch::batch)
                                .withBody()
                                .writing(),
                        Route.of("POST", BatchGetRequest.PATH, Role.READ, batchGet::get)
                                .withParameters("consistency")
                                .withBody())
                .map(Route::perKey)
                .toList();
    }

    public static List<Route> revisions(RevisionAdminEndpoints revisions) {
        return List.of(
                Route.of("GET", "/admin/revisions", Role.MONITOR, revisions::show),
                Route.of("PUT", "/admin/revisions", Role.ADMIN, revisions::enable)
                        .withBody()
                        .withExecution(EndpointExecutionMode.IN_POOL)
                        .writing());
    }

    public static List<Route> sessions(SessionEndpoints sessions) {
        return Stream.of(
                        Route.of("GET", RoutePaths.SESSIONS, Role.READ, sessions::show)
                                .withParameters("session", "after", "limit"),
                        Route.of("POST", RoutePaths.SESSIONS, Role.WRITE, sessions::open)
                                .withParameters("ttl", "name")
                                .withBody()
                                .writing(),
                        Route.of("PUT", RoutePaths.SESSIONS, Role.WRITE, sessions::renew)
                                .withParameters("session")
                                .writing(),
                        Route.of("DELETE", RoutePaths.SESSIONS, Role.WRITE, sessions::close)
                                .withParameters("session")
                                .writing())
                .map(Route::perKey)
                .toList();
    }

    public static List<Route> cluster(ClusterEndpoints cluster) {
        return List.of(
                Route.of("GET", "/cluster/nodes", Role.PUBLIC, cluster::nodes).withExecution(IN_POOL),
                Route.of("GET", "/cluster/leader", Role.PUBLIC, cluster::leader),
                Route.of("POST", RoutePaths.HELLO, Role.ADMIN, cluster::hello)
                        .orClusterMember()
                        .withBody()
                        .withExecution(IN_POOL),
                membershipChange("/cluster/join", cluster::join).orClusterMember(),
                membershipChange("/cluster/remove", cluster::remove).orClusterMember(),
                membershipChange("/cluster/promote", cluster::promote),
                membershipChange("/cluster/transfer", cluster::transfer));
    }

    public static List<Route> forwarding(RouteHandler batches) {
        return List.of(Route.of("POST", RoutePaths.FORWARD, Role.ADMIN, batches)
                .orClusterMember()
                .withBody()
                .writing());
    }

    private static Route membershipChange(String template, RouteHandler routeHandler) {
        return Route.of("POST", template, Role.ADMIN, routeHandler)
                .withBody()
                .withExecution(IN_POOL)
                .writing()
                .withMinTimeout(MEMBERSHIP_CHANGE_TIMEOUT);
    }

    public static List<Route> lease(LeaseEndpoints lease) {
        return List.of(
                Route.of("GET", "/admin/lease", Role.ADMIN, lease::current),
                Route.of("POST", "/admin/lease", Role.ADMIN, lease::acquire)
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing(),
                Route.of("PUT", "/admin/lease", Role.ADMIN, lease::renew)
                        .withExecution(IN_POOL)
                        .writing(),
                Route.of("DELETE", "/admin/lease", Role.ADMIN, lease::release)
                        .withExecution(IN_POOL)
                        .writing());
    }

    public static List<Route> records(RecordEndpoints records) {
        return List.of(
                Route.of("GET", "/admin/records", Role.ADMIN, records::list)
                        .withParameters("prefix")
                        .withExecution(IN_POOL),
                Route.of("PUT", "/admin/records", Role.ADMIN, records::put)
                        .withParameters("name")
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing(),
                Route.of("DELETE", "/admin/records", Role.ADMIN, records::delete)
                        .withParameters("name")
                        .withExecution(IN_POOL)
                        .writing());
    }

    public static List<Route> tokens(TokenEndpoints tokens) {
        return List.of(
                Route.of("GET", "/whoami", Role.MONITOR, tokens::whoAmI).perKey(),
                Route.of("GET", "/admin/tokens", Role.ADMIN, tokens::list)
                        .withParameters("hashes")
                        .withExecution(IN_POOL),
                Route.of("POST", "/admin/tokens", Role.ADMIN, tokens::create)
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing(),
                Route.of("PUT", "/admin/tokens", Role.ADMIN, tokens::rotate)
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing(),
                Route.of("DELETE", "/admin/tokens", Role.ADMIN, tokens::revoke)
                        .withParameters("name", "jwt")
                        .withExecution(IN_POOL)
                        .writing());
    }

    public static List<Route> access(RouteHandler access) {
        return List.of(Route.of("GET", "/admin/access", Role.ADMIN, access).withExecution(IN_POOL));
    }

    public static List<Route> usage(UsageEndpoint usage) {
        return List.of(Route.of("GET", "/admin/usage", Role.ADMIN, usage::show)
                .withParameters("prefixes")
                .withExecution(IN_POOL));
    }

    public static List<Route> audit(AuditEndpoint audit) {
        return List.of(Route.of("GET", "/admin/audit", Role.ADMIN, audit::list)
                .withParameters("limit", "since", "until")
                .withExecution(IN_POOL));
    }

    public static List<Route> eventLog(EventLogEndpoints events) {
        return List.of(
                Route.of("GET", "/admin/events", Role.MONITOR, events::list)
                        .withParameters("since")
                        .withExecution(IN_POOL),
                Route.of("POST", EventRecords.SUBMIT_PATH, Role.ADMIN, events::append)
                        .orClusterMember()
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing());
    }

    public static List<Route> diagnostics(HistoryEndpoint history, RouteHandler threads) {
        return List.of(
                Route.of("GET", "/admin/history", Role.MONITOR, history::serve)
                        .withParameters("step", "since", "until"),
                Route.of("GET", "/admin/threads", Role.ADMIN, threads).withExecution(IN_POOL));
    }

    public static List<Route> drain(DrainEndpoints drain) {
        return List.of(
                Route.of("POST", "/admin/drain", Role.ADMIN, drain::drain)
                        .withExecution(IN_POOL)
                        .withMinTimeout(DrainEndpoints.WAIT_MAX.multipliedBy(2)),
                Route.of("GET", "/admin/drain", Role.ADMIN, drain::state).withExecution(IN_POOL),
                Route.of("POST", "/admin/undrain", Role.ADMIN, drain::undrain).withExecution(IN_POOL));
    }

    public static List<Route> backup(BackupEndpoint backup) {
        return List.of(Route.of("GET", "/admin/backup", Role.BACKUP, backup::backup)
                .withParameters(
                        "consistency",
                        "rate",
                        "compress",
                        "stall",
                        "from",
                        "parent",
                        "cluster_id",
                        "epoch",
                        "after_term",
                        "after_index")
                .withMinTimeout(SNAPSHOT_TIMEOUT));
    }

    public static List<Route> backupPositions(BackupPositionEndpoints positions) {
        String path = "/admin/backup/position";
        return List.of(
                Route.of("GET", path, Role.BACKUP, positions::list)
                        .withParameters("after_index")
                        .withExecution(IN_POOL),
                Route.of("PUT", path, Role.BACKUP, positions::put)
                        .withBody()
                        .withExecution(IN_POOL)
                        .writing(),
                Route.of("DELETE", path, Role.BACKUP, positions::delete)
                        .withParameters("repository")
                        .withExecution(IN_POOL)
                        .writing());
    }

    public static List<Route> node(
            NodeEndpoints node,
            LogLevelEndpoint logLevel,
            ConfigEndpoint config,
            RouteHandler metrics,
            AuthConfig auth) {
        List<Route> routes = new ArrayList<>(List.of(
                Route.of("GET", "/health", Role.PUBLIC, node::health)
                        .withExecution(PROBE)
                        .withMinTimeout(PROBE_TIMEOUT),
                Route.of("GET", "/ready", Role.PUBLIC, node::ready)
                        .withExecution(PROBE)
                        .withMinTimeout(PROBE_TIMEOUT),
                Route.of("GET", "/metrics", auth.publicMetrics() ? Role.PUBLIC : Role.MONITOR, metrics)
                        .withExecution(PROBE)
                        .withMinTimeout(PROBE_TIMEOUT),
                Route.of("GET", "/version", Role.PUBLIC, node::version).withExecution(IN_POOL),
                Route.of("GET", "/stats", auth.publicStats() ? Role.PUBLIC : Role.MONITOR, node::stats)
                        .withExecution(IN_POOL)));
        routes.addAll(List.of(
                Route.of("POST", "/admin/snapshot", Role.ADMIN, node::snapshot)
                        .withBody()
                        .withExecution(IN_POOL)
                        .withMinTimeout(SNAPSHOT_TIMEOUT),
                Route.of("POST", "/admin/compact", Role.ADMIN, node::compact)
                        .withBody()
                        .withMinTimeout(COMPACTION_TIMEOUT),
                Route.of("GET", "/admin/hash", Role.BACKUP, node::hash).withExecution(IN_POOL),
                Route.of("GET", "/admin/wal", Role.BACKUP, node::wal).withExecution(IN_POOL),
                Route.of("GET", "/admin/config", Role.ADMIN, config::get),
                Route.of("GET", "/admin/log-level", Role.ADMIN, logLevel::get),
                Route.of("PUT", "/admin/log-level", Role.ADMIN, logLevel::put).withBody()));
        return routes;
    }
}
