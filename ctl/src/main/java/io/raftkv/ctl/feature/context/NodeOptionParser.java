package io.raftkv.ctl.feature.context;

import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.OptionValueParser;
import io.raftkv.util.Check;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Parses the {@code --node} option of {@code context add} and {@code context set}. */
final class NodeOptionParser {
    private static final Set<String> KEYS = Set.of("id", "http", "ssh", "service", "data_dir", "sudo");
    private static final String EXAMPLE = "id=node1,http=http://node1:8080";

    private NodeOptionParser() {}

    /**
     * Parses one value. An empty field resets that field.
     *
     * @param inventory finds the entry that supplies the omitted fields
     */
    static NodeEntry parse(String text, Function<String, Optional<NodeEntry>> inventory) {
        Map<String, String> fields = fields(text);
        inventory.apply(fields.get("id")).ifPresent(entry -> {
            fields.putIfAbsent("http", entry.http());
            fields.putIfAbsent("ssh", entry.ssh().orElse(""));
            fields.putIfAbsent("service", entry.service().orElse(""));
            fields.putIfAbsent("data_dir", entry.dataDir().map(Path::toString).orElse(""));
            fields.putIfAbsent("sudo", String.valueOf(entry.sudo()));
            fields.values().removeIf(String::isEmpty);
        });
        if (!fields.containsKey("id") || !fields.containsKey("http")) {
            throw CtlException.usage("--node needs id and http", EXAMPLE);
        }
        return OptionValueParser.parse(
                "--node",
                () -> new NodeEntry(
                        fields.get("id"),
                        Endpoint.parse(fields.get("http")).toString(),
                        Optional.ofNullable(fields.get("ssh")),
                        Optional.ofNullable(fields.get("service")),
                        Optional.ofNullable(fields.get("data_dir")).map(Path::of),
                        parseFlag(fields.getOrDefault("sudo", "false"))));
    }

    private static Map<String, String> fields(String text) {
        Map<String, String> fields = new HashMap<>();
        for (String part : text.split(",")) {
            int equals = part.indexOf('=');
            String key = equals < 0 ? "" : part.substring(0, equals).strip();
            if (!KEYS.contains(key)) {
                throw CtlException.usage("--node: cannot parse '" + part + "'", EXAMPLE);
            }
            fields.put(key, part.substring(equals + 1).strip());
        }
        return fields;
    }

    private static boolean parseFlag(String text) {
        Check.argument(text.equals("true") || text.equals("false"), "sudo must be true or false, not '%s'", text);
        return text.equals("true");
    }
}
