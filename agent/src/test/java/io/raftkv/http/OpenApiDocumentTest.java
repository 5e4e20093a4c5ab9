package io.raftkv.http;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.AccessResponse;
import io.raftkv.api.access.AuditResponse;
import io.raftkv.api.access.CreateTokenRequest;
import io.raftkv.api.access.RotateTokenRequest;
import io.raftkv.api.access.TokenChangeResponse;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.cluster.ConsulSettings;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.api.event.EventRecords;
import io.raftkv.api.history.HistoryResponse;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.api.kv.BatchResponse;
import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.api.kv.RevisionsResponse;
import io.raftkv.api.kv.SessionsResponse;
import io.raftkv.api.kv.WatchLine;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.DrainResponse;
import io.raftkv.api.node.HashResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.api.node.WalResponse;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.http.endpoint.AllRoutes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/openapi.yaml} with the route table, the error codes and the API's records. */
final class OpenApiDocumentTest {
    private static final OpenApiDocument DOCUMENT = new OpenApiDocument();
    private static final Set<String> MEMBER_ONLY_PATHS =
            Set.of(RoutePaths.HELLO, RoutePaths.FORWARD, EventRecords.SUBMIT_PATH);

    /** The top-level schemas that correspond to a record. Nested records are found through their fields. */
    private static final Map<String, Class<?>> RECORDS = Map.ofEntries(
            entry("WatchEvent", WatchLine.class),
            entry("ChangePage", ChangesResponse.class),
            entry("Revisions", RevisionsResponse.class),
            entry("RevisionSettings", RevisionSettings.class),
            entry("BatchRequest", BatchRequest.class),
            entry("BatchResponse", BatchResponse.class),
            entry("SessionPage", SessionsResponse.class),
            entry("MemberList", NodesResponse.class),
            entry("Leader", LeaderResponse.class),
            entry("JoinRequest", JoinRequest.class),
            entry("JoinResponse", JoinResponse.class),
            entry("RemoveRequest", RemoveRequest.class),
            entry("RemoveResponse", RemoveResponse.class),
            entry("PromoteRequest", PromoteRequest.class),
            entry("PromoteResponse", PromoteResponse.class),
            entry("TransferRequest", TransferRequest.class),
            entry("TransferResponse", TransferResponse.class),
            entry("Health", HealthResponse.class),
            entry("Version", VersionResponse.class),
            entry("Stats", StatsResponse.class),
            entry("Snapshot", SnapshotResponse.class),
            entry("Wal", WalResponse.class),
            entry("StateHash", HashResponse.class),
            entry("NodeConfig", ConfigResponse.class),
            entry("DrainStatus", DrainResponse.class),
            entry("Compaction", CompactResponse.class),
            entry("AccessStatus", AccessResponse.class),
            entry("AuditPage", AuditResponse.class),
            entry("NodeHistory", HistoryResponse.class),
            entry("Identity", WhoAmIResponse.class),
            entry("TokenList", TokensResponse.class),
            entry("CreateTokenRequest", CreateTokenRequest.class),
            entry("RotateTokenRequest", RotateTokenRequest.class),
            entry("TokenChange", TokenChangeResponse.class),
            entry("ConsulSettings", ConsulSettings.class),
            entry("LeaseRequest", LeaseRequest.class),
            entry("Lease", LeaseResponse.class));

    private final List<Route> routes = AllRoutes.list().stream()
            .filter(route -> !MEMBER_ONLY_PATHS.contains(route.template()))
            .toList();

    @Test
    void shouldDescribeExactlyTheClientAndOperatorRoutes() {
        assertThat(DOCUMENT.operations().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        routes.stream().map(OpenApiDocumentTest::name).toList());
    }

    @Test
    void shouldGiveEveryOperationAUniqueId() {
        assertThat(DOCUMENT.operations().values())
                .extracting(operation -> operation.required("operationId").asText())
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldListExactlyTheParametersOfEachRoute() {
        for (Route route : routes) {
            assertThat(parameters(route, "query"))
                    .as(name(route))
                    .containsExactlyInAnyOrderElementsOf(route.parameters());
            assertThat(parameters(route, "path"))
                    .as(name(route))
                    .isEqualTo(
                            route.hasPathVariable() ? List.of(route.template().replaceAll(".*\\{|}", "")) : List.of());
        }
    }

    @Test
    void shouldNameTheRoleThatEachRouteRequiresByDefault() {
        for (Route route : routes) {
            JsonNode security = DOCUMENT.operations().get(name(route)).required("security");
            assertThat(security.at("/0/bearer/0").asText(Role.PUBLIC.label()))
                    .as(name(route))
                    .isEqualTo(route.role().label());
        }
    }

    @Test
    void shouldListExactlyTheErrorCodes() {
        assertThat(DOCUMENT.schema("ErrorCode").path("enum").valueStream().map(JsonNode::asText))
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(ErrorCode.values()).map(ErrorCode::name).toList());
    }

    /** Covers the optional fields that no response in {@link OpenApiResponsesTest} contains. */
    @Test
    void shouldDescribeEveryRecordFieldWithItsType() {
        RECORDS.forEach((name, type) ->
                compare(name, DOCUMENT.schema(name), Json.mapper().constructType(type)));
    }

    private static void compare(String path, JsonNode schema, JavaType type) {
        if (type.isRecordType()) {
            List<BeanPropertyDefinition> fields =
                    Json.mapper().getSerializationConfig().introspect(type).findProperties();
            JsonNode properties = schema.path("properties");
            assertThat(properties.fieldNames())
                    .toIterable()
                    .as(path)
                    .containsExactlyInAnyOrderElementsOf(
                            fields.stream().map(BeanPropertyDefinition::getName).toList());
            for (BeanPropertyDefinition field : fields) {
                compare(path + "." + field.getName(), properties.get(field.getName()), field.getPrimaryType());
            }
        } else if (type.isContainerType()) {
            compare(
                    path + "[]",
                    schema.path(type.isMapLikeType() ? "additionalProperties" : "items"),
                    type.getContentType());
        } else {
            String expected = switch (type.getRawClass().getSimpleName()) {
                case "long", "Long" -> "int64";
                case "int", "Integer" -> "int32";
                case "double" -> "double";
                case "boolean", "Boolean" -> "boolean";
                default -> "string";
            };
            assertThat(expected)
                    .as(path)
                    .isIn(schema.path("type").asText(), schema.path("format").asText());
        }
    }

    private static List<String> parameters(Route route, String location) {
        return DOCUMENT.operations()
                .get(name(route))
                .path("parameters")
                .valueStream()
                .filter(parameter -> parameter.path("in").asText().equals(location))
                .map(parameter -> parameter.path("name").asText())
                .toList();
    }

    private static String name(Route route) {
        return route.method() + " " + route.template();
    }
}
