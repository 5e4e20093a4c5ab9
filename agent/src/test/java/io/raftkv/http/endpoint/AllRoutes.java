package io.raftkv.http.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Role;
import io.raftkv.http.Route;
import io.raftkv.http.TestServer;
import io.raftkv.http.consul.ConsulRoutes;
import io.raftkv.node.ConsulServices;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The route table without working endpoints, for comparison with the documentation. */
public final class AllRoutes {
    private AllRoutes() {}

    public static List<Route> list() {
        List<Route> routes = new ArrayList<>();
        routes.addAll(Routes.data(
                new KeyEndpoints(null, null, 0),
                new ListEndpoint(null),
                new BatchEndpoint(null, 0),
                new BatchGetEndpoint(null, 0),
                new WatchEndpoint(null, null, null, 0)));
        routes.addAll(Routes.sessions(new SessionEndpoints(null)));
        routes.addAll(new ConsulRoutes(
                        new ConsulServices(null, null, null, null, null), null, null, null, Optional.empty(), null, 0)
                .list());
        routes.addAll(Routes.revisions(new RevisionAdminEndpoints(null)));
        routes.addAll(Routes.cluster(new ClusterEndpoints(null)));
        routes.addAll(Routes.forwarding(exchange -> {}));
        routes.addAll(Routes.lease(new LeaseEndpoints(null)));
        routes.addAll(Routes.records(new RecordEndpoints(null)));
        routes.addAll(Routes.backupPositions(new BackupPositionEndpoints(null, null)));
        routes.addAll(Routes.tokens(new TokenEndpoints(null)));
        routes.addAll(Routes.access(exchange -> {}));
        routes.addAll(Routes.usage(new UsageEndpoint(null, null, null)));
        routes.addAll(Routes.audit(new AuditEndpoint("", null)));
        routes.addAll(Routes.eventLog(new EventLogEndpoints(null)));
        routes.addAll(Routes.diagnostics(new HistoryEndpoint(null), exchange -> {}));
        routes.addAll(Routes.drain(new DrainEndpoints(null, null, null, null)));
        routes.addAll(Routes.backup(new BackupEndpoint(null, null, null)));
        routes.addAll(Routes.node(
                new NodeEndpoints(null, null, null, null),
                new LogLevelEndpoint(),
                new ConfigEndpoint(new TestServer().loaded()),
                new MetricsEndpoint(null),
                new TestServer().loaded().config().auth()));
        assertThat(routes.stream().filter(route -> route.role() == Role.PUBLIC)).isNotEmpty();
        return routes;
    }
}
