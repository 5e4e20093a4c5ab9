package io.raftkv.http.etcd;

import io.raftkv.api.Role;
import io.raftkv.http.EndpointExecutionMode;
import io.raftkv.http.Route;
import io.raftkv.http.RouteHandler;
import io.raftkv.http.RoutePaths;
import java.time.Duration;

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
    AUTHENTICATE("Auth/Authenticate", Role.PUBLIC);

    /** A deletion of many keys takes several log entries. */
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

    final String path;
    private final Role role;

    EtcdRpc(String name, Role role) {
        this.path = RoutePaths.ETCD_PREFIX + name;
        this.role = role;
    }

    Route route(RouteHandler handler) {
        Route route = Route.of("POST", path, role, handler).perKey();
        return switch (this) {
            case WATCH, LEASE_KEEP_ALIVE -> route;
            case RANGE, LEASE_TIME_TO_LIVE, LEASE_LEASES, AUTHENTICATE -> route.withBody();
            case PUT, TXN, COMPACT, LEASE_GRANT, LEASE_REVOKE, LEASE_RENEW ->
                route.withBody().writing();
            case DELETE_RANGE -> route.withBody().writing().withMinTimeout(DELETE_TIMEOUT);
            case MEMBER_LIST, STATUS, ALARM -> route.withBody().withExecution(EndpointExecutionMode.IN_POOL);
        };
    }
}
