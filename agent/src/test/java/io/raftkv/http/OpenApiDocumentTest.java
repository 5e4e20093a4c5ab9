package io.raftkv.http;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import io.raftkv.api.AccessResponse;
import io.raftkv.api.AuditResponse;
import io.raftkv.api.ClusterApi;
import io.raftkv.api.CompactResponse;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HistoryApi;
import io.raftkv.api.Json;
import io.raftkv.api.KeysApi;
import io.raftkv.api.LeaseApi;
import io.raftkv.api.NodeApi;
import io.raftkv.api.Role;
import io.raftkv.api.SessionApi;
import io.raftkv.api.TokenApi;
import io.raftkv.api.WatchLine;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/openapi.yaml} with the route table, the error codes and the API's records. */
final class OpenApiDocumentTest {
    private static final OpenApiDocument DOCUMENT = new OpenApiDocument();
    private static final Set<String> MEMBER_ONLY_PATHS = Set.of(RoutePaths.HELLO);

    /** The top-level schemas that correspond to a record. Nested records are found through their fields. */
    private static final Map<String, Class<?>> RECORDS = Map.ofEntries(
            entry("WatchEvent", WatchLine.class),
            entry("BatchRequest", KeysApi.BatchRequest.class),
            entry("BatchResponse", KeysApi.BatchResponse.class),
            entry("SessionPage", SessionApi.SessionsResponse.class),
            entry("MemberList", ClusterApi.NodesResponse.class),
            entry("Leader", ClusterApi.LeaderResponse.class),
            entry("JoinRequest", ClusterApi.JoinRequest.class),
            entry("JoinResponse", ClusterApi.JoinResponse.class),
            entry("RemoveRequest", ClusterApi.RemoveRequest.class),
            entry("RemoveResponse", ClusterApi.RemoveResponse.class),
            entry("PromoteRequest", ClusterApi.PromoteRequest.class),
            entry("PromoteResponse", ClusterApi.PromoteResponse.class),
            entry("TransferRequest", ClusterApi.TransferRequest.class),
            entry("TransferResponse", ClusterApi.TransferResponse.class),
            entry("Health", NodeApi.HealthResponse.class),
            entry("Version", NodeApi.VersionResponse.class),
            entry("Stats", NodeApi.StatsResponse.class),
            entry("Snapshot", NodeApi.SnapshotResponse.class),
            entry("Wal", NodeApi.WalResponse.class),
            entry("StateHash", NodeApi.HashResponse.class),
            entry("NodeConfig", NodeApi.ConfigResponse.class),
            entry("DrainStatus", NodeApi.DrainResponse.class),
            entry("Compaction", CompactResponse.class),
            entry("AccessStatus", AccessResponse.class),
            entry("AuditPage", AuditResponse.class),
            entry("NodeHistory", HistoryApi.HistoryResponse.class),
            entry("Identity", TokenApi.WhoAmI.class),
            entry("TokenList", TokenApi.TokensResponse.class),
            entry("CreateTokenRequest", TokenApi.CreateRequest.class),
            entry("RotateTokenRequest", TokenApi.RotateRequest.class),
            entry("TokenChange", TokenApi.TokenChange.class),
            entry("LeaseRequest", LeaseApi.LeaseRequest.class),
            entry("Lease", LeaseApi.LeaseResponse.class));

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
                    .isEqualTo(route.takesKey() ? List.of("key") : List.of());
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
