package io.raftkv.http.consul;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.command.Bytes;
import io.raftkv.http.ConsulError;
import io.raftkv.http.Exchange;
import io.raftkv.http.RouteHandler;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.node.ConsulServices;
import io.raftkv.node.NodeService;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.member.ClusterService;
import io.raftkv.statemachine.ConsulRecord;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Serves {@code /v1/status/}, {@code /v1/agent/self} and {@code /admin/consul}, which enables the Consul API. */
record ConsulClusterEndpoints(ConsulServices services, ClusterService cluster, NodeService node) {
    /** Clients select features by this version. */
    private static final String CONSUL_VERSION = "1.14.0";

    /** Returns a handler that runs only if the API is enabled and the request names no other datacenter. */
    RouteHandler ifEnabled(RouteHandler handler) {
        return exchange -> exchange.respondWhen(settings(), settings -> {
            String datacenter = settings.orElseThrow(ConsulServices::notEnabled)
                    .datacenter()
                    .toUtf8();
            if (!ConsulRequests.text(exchange, "dc").orElse(datacenter).equals(datacenter)) {
                throw ConsulError.verbatim("No path to datacenter");
            }
            handler.serve(exchange);
        });
    }

    /** Catches up with the leader before it concludes that the API is disabled. */
    private CompletableFuture<Optional<ConsulRecord>> settings() {
        Optional<ConsulRecord> applied = services.settings().get();
        return applied.isPresent() ? CompletableFuture.completedFuture(applied) : currentSettings();
    }

    private CompletableFuture<Optional<ConsulRecord>> currentSettings() {
        return services.transactions().lookUp(ReadConsistency.LINEARIZABLE, ConsulRecord::read);
    }

    void show(Exchange exchange) {
        exchange.respondWhen(
                currentSettings(),
                settings -> exchange.respondJson(
                        200,
                        new ConsulSettings(
                                settings.isPresent(), datacenter(settings).orElse(null))));
    }

    void enable(Exchange exchange) {
        String requested = exchange.body().length == 0
                ? null
                : exchange.json(ConsulSettings.class).datacenter();
        if (requested != null && !ConsulSettings.isValidDatacenter(requested)) {
            throw QueryParameters.badRequest("datacenter must have 1 to 64 lowercase letters, digits, - or _");
        }
        exchange.respondWhen(currentSettings(), settings -> {
            String name =
                    requested != null ? requested : datacenter(settings).orElse(ConsulSettings.DEFAULT_DATACENTER);
            if (exchange.tryMarkSubmitted()) {
                exchange.respondWhen(
                        services.enable(Bytes.utf8(name)),
                        done -> exchange.respondJson(200, new ConsulSettings(true, name)));
            }
        });
    }

    void leader(Exchange exchange) {
        exchange.respondJson(200, Objects.requireNonNullElse(cluster.leader().leaderAddress(), ""));
    }

    void peers(Exchange exchange) {
        exchange.respondJson(
                200,
                cluster.nodes().nodes().stream()
                        .filter(member -> member.suffrage().equals("Voter"))
                        .map(NodeView::address)
                        .toList());
    }

    void self(Exchange exchange) {
        String host = cluster.nodes().nodes().stream()
                .filter(member -> member.id().equals(node.nodeId()))
                .map(member -> member.address().replaceAll("^\\[|]?:[0-9]+$", ""))
                .findFirst()
                .orElse("");
        exchange.respondWhen(settings(), settings -> {
            ObjectNode json = Json.mapper().createObjectNode();
            json.putObject("Config")
                    .put("Datacenter", datacenter(settings).orElseThrow())
                    .put("NodeName", node.nodeId())
                    .put("Server", true)
                    .put("Version", CONSUL_VERSION);
            json.putObject("Member").put("Name", node.nodeId()).put("Addr", host);
            exchange.respondJson(200, json);
        });
    }

    private static Optional<String> datacenter(Optional<ConsulRecord> settings) {
        return settings.map(record -> record.datacenter().toUtf8());
    }
}
