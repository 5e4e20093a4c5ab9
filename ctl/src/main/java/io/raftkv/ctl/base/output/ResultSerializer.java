package io.raftkv.ctl.base.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/** Serializes a result as JSON or YAML, with {@code apiVersion} and {@code kind} before its fields. */
final class ResultSerializer {
    static final String API_VERSION = "raftkvctl/v1";

    private ResultSerializer() {}

    static String json(String kind, Object data, boolean compact) {
        ObjectNode document = document(kind, data);
        try {
            String text = compact
                    ? Json.mapper().writeValueAsString(document)
                    : Json.mapper().writerWithDefaultPrettyPrinter().writeValueAsString(document);
            return TerminalEscaper.escapeMessage(text); // Jackson escapes only ASCII control characters
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Passes on a document with a list and its {@code count} in parts, one for each item. */
    static void jsonList(String kind, String field, Iterator<JsonNode> items, Consumer<String> parts)
            throws IOException {
        StringWriter part = new StringWriter();
        try (JsonGenerator json = Json.mapper().writerWithDefaultPrettyPrinter().createGenerator(part)) {
            json.writeStartObject();
            json.writeStringField("apiVersion", API_VERSION);
            json.writeStringField("kind", kind);
            json.writeArrayFieldStart(field);
            long count = 0;
            for (; items.hasNext(); count++) {
                json.writeTree(items.next());
                parts.accept(TerminalEscaper.escapeMessage(part.toString()));
                part.getBuffer().setLength(0);
            }
            json.writeEndArray();
            json.writeNumberField("count", count);
            json.writeEndObject();
        }
        parts.accept(TerminalEscaper.escapeMessage(part + "\n"));
    }

    /** The YAML form of {@link #jsonList}. */
    static void yamlList(String kind, String field, Iterator<JsonNode> items, Consumer<String> parts) {
        String list = items.hasNext() ? ":\n" : ": []\n";
        parts.accept(yaml(kind, Map.of()) + field + list);
        long count = 0;
        for (; items.hasNext(); count++) {
            parts.accept(yaml(List.of(items.next())));
        }
        parts.accept("count: " + count + "\n");
    }

    private static final Pattern VALUE = Pattern.compile("=");

    static String yaml(String kind, Object data) {
        return yaml(document(kind, data));
    }

    private static String yaml(Object value) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        options.setSplitLines(false);
        Resolver resolver = new Resolver();
        resolver.addImplicitResolver(
                new Tag("tag:yaml.org,2002:value"), VALUE, "="); // in YAML 1.1, "=" is a string only if quoted
        return new Yaml(new SafeConstructor(new LoaderOptions()), new Representer(options), options, resolver)
                .dump(Json.mapper().convertValue(value, Object.class));
    }

    private static ObjectNode document(String kind, Object data) {
        ObjectNode document = Json.mapper().createObjectNode();
        document.put("apiVersion", API_VERSION);
        document.put("kind", kind);
        JsonNode fields = Json.mapper().valueToTree(data);
        if (fields.isObject()) {
            document.setAll((ObjectNode) fields);
        } else {
            document.set("items", fields);
        }
        return document;
    }
}
