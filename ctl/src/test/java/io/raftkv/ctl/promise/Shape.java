package io.raftkv.ctl.promise;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Extracts the data-independent structure of a response: the fields and types of JSON, or the names and labels of
 * metrics.
 */
final class Shape {
    /** Fields with enumerated values that scripts compare. Their values are recorded instead of their types. */
    private static final Set<String> ENUMERATED_FIELDS = Set.of(
            "apiVersion",
            "code",
            "encoding",
            "exit_code",
            "kind",
            "role",
            "severity",
            "state",
            "status",
            "suffrage",
            "verdict");

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Set<String> lines = new TreeSet<>();
    private final Map<String, String> seen;

    private Shape(Map<String, String> seen) {
        this.seen = seen;
    }

    /**
     * @param seen receives the last value of each field
     */
    static Set<String> of(String text, Map<String, String> seen) throws IOException {
        Shape shape = new Shape(seen);
        if (text.startsWith("# HELP ")) {
            text.lines().forEach(shape::metric);
            return shape.lines;
        }
        try (MappingIterator<JsonNode> documents =
                JSON.readerFor(JsonNode.class).readValues(text)) {
            while (documents.hasNextValue()) {
                shape.json("", "", documents.nextValue());
            }
            return shape.lines;
        } catch (JsonProcessingException noJson) {
            return Set.of("no JSON");
        }
    }

    private void json(String path, String name, JsonNode value) {
        if (value.isArray()) {
            lines.add(path + "[]");
            value.forEach(element -> json(path + "[]", name, element));
        } else if (value.isObject() && !name.equals("target")) {
            // An audit entry's "target" is excluded, because it only echoes the request.
            setting(value);
            value.properties().forEach(field -> {
                String fieldPath = path.isEmpty() ? field.getKey() : path + "." + field.getKey();
                json(fieldPath, field.getKey(), field.getValue());
            });
        } else {
            seen.put(name, value.asText());
            String type = value.getNodeType().name().toLowerCase(Locale.ROOT);
            lines.add((path + " " + (ENUMERATED_FIELDS.contains(name) ? value.asText() : type)).strip());
        }
    }

    /** Records the default value if the object describes a configuration setting that was not set. */
    private void setting(JsonNode value) {
        if (value.has("key") && value.path("source").asText().equals("default")) {
            String defaultValue = value.path("per_node").asBoolean()
                    ? "what suits the node"
                    : value.path("value").asText("nothing");
            lines.add(value.path("key").asText() + " defaults to " + defaultValue);
        }
    }

    private void metric(String line) {
        if (line.contains("jvm_")) {
            return; // JVM metrics vary by JVM, and some appear only after the first GC
        }
        if (line.startsWith("# TYPE ")) {
            lines.add(line.substring("# TYPE ".length()));
        } else if (line.contains("{")) {
            lines.add(line.substring(0, line.lastIndexOf('}') + 1).replaceAll("=\"(\\\\.|[^\"\\\\])*\"", ""));
        }
    }
}
