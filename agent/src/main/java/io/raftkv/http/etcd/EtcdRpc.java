package io.raftkv.http.etcd;

import io.raftkv.api.Role;
import io.raftkv.http.EndpointExecutionMode;
import io.raftkv.http.Route;
import io.raftkv.http.RouteHandler;
import io.raftkv.http.codec.RoutePaths;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The RPCs of the etcd API, which are documented in {@code agent/docs/etcd-api.md}. */
enum EtcdRpc {
    RANGE("KV/Range", Role.READ),
    PUT("KV/Put", Role.WRITE),
    DELETE_RANGE("KV/DeleteRange", Role.WRITE),
    TXN("KV/Txn", Role.READ),
    COMPACT("KV/Compact", Role.WRITE),
    WATCH("Watch/Watch", Role.READ),
    LEASE_GRANT("Lease/LeaseGrant", Role.WRITE),
    LEASE_REVOKE("Lease/LeaseRevoke", Role.WRITE),
    LEASE_KEEP_ALIVE("Lease/LeaseKeepAlive", Role.WRITE),
    /** Serves one message of {@link #LEASE_KEEP_ALIVE}. etcd has no such RPC. */
    LEASE_RENEW("Lease/LeaseRenew", Role.WRITE),
    LEASE_TIME_TO_LIVE("Lease/LeaseTimeToLive", Role.READ),
    LEASE_LEASES("Lease/LeaseLeases", Role.READ),
    MEMBER_LIST("Cluster/MemberList", Role.MONITOR),
    STATUS("Maintenance/Status", Role.MONITOR),
    ALARM("Maintenance/Alarm", Role.MONITOR),
    AUTHENTICATE("Auth/Authenticate", Role.PUBLIC),
    LOCK(RoutePaths.ETCD_LOCK, "Lock", Role.WRITE),
    UNLOCK(RoutePaths.ETCD_LOCK, "Unlock", Role.WRITE),
    CAMPAIGN(RoutePaths.ETCD_ELECTION, "Campaign", Role.WRITE),
    PROCLAIM(RoutePaths.ETCD_ELECTION, "Proclaim", Role.WRITE),
    LEADER(RoutePaths.ETCD_ELECTION, "Leader", Role.READ),
    OBSERVE(RoutePaths.ETCD_ELECTION, "Observe", Role.READ),
    RESIGN(RoutePaths.ETCD_ELECTION, "Resign", Role.WRITE);

    private static final Set<String> PATHS =
            Stream.of(values()).map(rpc -> rpc.path).collect(Collectors.toUnmodifiableSet());

    /** A deletion of many keys takes several log entries. */
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

    final String path;
    private final Role role;

    EtcdRpc(String name, Role role) {
        this(RoutePaths.ETCD_PREFIX, name, role);
    }

    EtcdRpc(String prefix, String name, Role role) {
        this.path = prefix + name;
        this.role = role;
    }

    static boolean isServed(String path) {
        return PATHS.contains(path);
    }

    Route route(RouteHandler handler) {
        Route route = Route.of("POST", path, role, handler).perKey();
        return switch (this) {
            case WATCH, LEASE_KEEP_ALIVE, LOCK, CAMPAIGN, OBSERVE -> route;
            case RANGE, LEASE_TIME_TO_LIVE, LEASE_LEASES, AUTHENTICATE, LEADER -> route.withBody();
            case PUT, TXN, COMPACT, LEASE_GRANT, LEASE_REVOKE, LEASE_RENEW, UNLOCK, PROCLAIM, RESIGN ->
                route.withBody().writing();
            case DELETE_RANGE -> route.withBody().writing().withMinTimeout(DELETE_TIMEOUT);
            case MEMBER_LIST, STATUS, ALARM -> route.withBody().withExecution(EndpointExecutionMode.IN_POOL);
        };
    }
}
