package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.raftkv.api.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.yaml.snakeyaml.Yaml;

/**
 * Validates requests and responses against {@code docs/openapi.yaml}. The published schemas allow unknown response
 * fields, so that generated clients work with later versions. This class forbids them, to detect undocumented fields.
 */
public final class OpenApiDocument {
    /** The statuses that the {@code default} response covers. An operation must list any other status. */
    private static final Set<Integer> GENERAL_ERRORS = Set.of(400, 401, 403, 413, 429, 500, 503, 504);

    private static final Set<String> GENERAL_HEADERS = Set.of(
            "cache-control",
            "connection",
            "content-length",
            "content-type",
            "date",
            "transfer-encoding",
            "x-content-type-options");

    private final SchemaRegistry validators = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Map<String, JsonNode> operations = new TreeMap<>();
    private final JsonNode root;

    public OpenApiDocument() {
        try {
            Object yaml = new Yaml().load(Files.readString(Path.of("docs/openapi.yaml")));
            JsonNode published = Json.mapper().valueToTree(yaml);
            root = strict(published, published);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        root.path("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) ->
                        operations.put(method.toUpperCase(Locale.ROOT) + " " + path, operation)));
    }

    /** Returns a copy in which references are inlined and object schemas reject unknown fields. */
    private static JsonNode strict(JsonNode node, JsonNode document) {
        if (node.has("$ref")) {
            return strict(document.requiredAt(node.get("$ref").asText().substring(1)), document);
        }
        if (node.isArray()) {
            return Json.mapper()
                    .createArrayNode()
                    .addAll(node.valueStream()
                            .map(item -> strict(item, document))
                            .toList());
        }
        if (!node.isObject()) {
            return node;
        }
        ObjectNode copy = Json.mapper().createObjectNode();
        node.forEachEntry((name, value) -> copy.set(name, strict(value, document)));
        return node.has("properties") ? copy.put("additionalProperties", false) : copy;
    }

    /** Returns the operations by route, such as {@code GET /keys/{key}}. */
    Map<String, JsonNode> operations() {
        return operations;
    }

    JsonNode schema(String name) {
        return root.requiredAt("/components/schemas/" + name);
    }

    void checkRequest(String route, String body) throws IOException {
        JsonNode schema = operations.get(route).at("/requestBody/content/application~1json/schema");
        assertThat(operations.get(route).has("requestBody"))
                .as("%s has a request body", route)
                .isEqualTo(!body.isEmpty());
        if (!schema.isMissingNode()) {
            validate(route + " request", schema, Json.mapper().readTree(body));
        }
    }

    /** Checks a response if its request, given as method and target, belongs to a documented operation. */
    public void checkIfDocumented(String request, RawClient.Answer response) {
        String path = request.split("\\?", 2)[0];
        try {
            for (String route : operations.keySet()) {
                int variable = route.indexOf('{');
                if (variable < 0 ? path.equals(route) : path.startsWith(route.substring(0, variable))) {
                    checkResponse(route, response);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void checkResponse(String route, RawClient.Answer response) throws IOException {
        String label = route + " " + response.status();
        JsonNode responses = operations.get(route).required("responses");
        JsonNode documented = responses.get(Integer.toString(response.status()));
        if (documented == null) {
            assertThat(response.status()).as("undocumented status: %s", label).isIn(GENERAL_ERRORS);
            documented = responses.required("default");
        }
        checkHeaders(label, documented.path("headers"), response);
        if (route.startsWith("HEAD ") || !documented.has("content")) {
            assertThat(response.body()).as(label).isEmpty();
        } else {
            checkBody(label, documented.get("content"), response);
        }
    }

    private void checkHeaders(String label, JsonNode headers, RawClient.Answer response) throws IOException {
        Set<String> allowed = new HashSet<>(GENERAL_HEADERS);
        for (Map.Entry<String, JsonNode> header : headers.properties()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            String value = response.header(name);
            allowed.add(name);
            if (header.getValue().path("required").asBoolean()) {
                assertThat(response.headers()).as(label).containsKey(name);
            }
            if (value != null) {
                JsonNode schema = header.getValue().required("schema");
                boolean text = schema.path("type").asText().equals("string");
                validate(
                        label + " " + name,
                        schema,
                        text ? TextNode.valueOf(value) : Json.mapper().readTree(value));
            }
        }
        assertThat(response.headers().keySet()).as("headers of %s", label).isSubsetOf(allowed);
    }

    private void checkBody(String label, JsonNode content, RawClient.Answer response) throws IOException {
        String type = response.header("Content-Type").split(";", 2)[0];
        assertThat(content.fieldNames()).toIterable().as(label).contains(type);
        JsonNode schema = content.get(type).get("schema");
        if (schema != null && type.endsWith("json")) {
            assertThat(response.text()).as(label).isNotBlank();
            for (String line : response.text().lines().toList()) {
                validate(label, schema, Json.mapper().readTree(line));
            }
        }
    }

    private void validate(String label, JsonNode schema, JsonNode value) {
        assertThat(validators.getSchema(schema).validate(value))
                .as("%s: %s", label, value)
                .isEmpty();
    }
}
