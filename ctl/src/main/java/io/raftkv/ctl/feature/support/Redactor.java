package io.raftkv.ctl.feature.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.raftkv.api.Json;
import io.raftkv.api.access.AuditEntry;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.service.audit.CommandAuditEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Redacts keys, values and secrets from a support bundle. User-supplied text is filtered with allowlists, so anything
 * that a later version adds is masked until it is allowed here.
 */
final class Redactor {
    static final String MASK = "***";

    /**
     * Matches a request URL. The agent never logs keys, but a library may quote a request. The end of a key cannot be
     * detected, so the rest of the line is masked.
     */
    private static final Pattern REQUEST = Pattern.compile(
            "(?s)(/(?:keys|v1/kv)/(?!\\{key}(?:[\\s\"\\\\]|$))|/(?:keys|watch|batch|sessions[\\w/]{0,64})\\?"
                    + "|[?&]token=).*");

    /** Matches the purpose of a lease or operation in log lines, logged audit entries and doctor output. */
    private static final Pattern PURPOSE = Pattern.compile(
            "(?s)(lease given lease=\\d+ |audit line=| is changing the cluster: | and is not finished: ).*");

    /** Matches authorization errors, which list the prefixes that a token may access. */
    private static final Pattern PERMISSIONS = Pattern.compile("(?s)(the token's role is |this token may ).*");

    private static final Pattern LOGIN_IN_URL = Pattern.compile("://[^\\s/]{1,512}@");

    /** Commands whose arguments never name a key, a prefix or a lock. */
    private static final Set<String> COMMANDS_WITHOUT_KEYS = Set.of(
            "access",
            "auth",
            "backup",
            "cluster",
            "config",
            "doctor",
            "etcd",
            "join",
            "leader",
            "lease",
            "member",
            "node",
            "op",
            "promote",
            "recover",
            "remove",
            "replace",
            "repo",
            "snapshot",
            "tls",
            "upgrade");

    /** Command groups, which are always followed by a subcommand name. */
    static final Set<String> GROUPS = Set.of(
            "access",
            "auth",
            "backup",
            "backup schedule",
            "bench",
            "cluster",
            "config",
            "consul",
            "context",
            "data",
            "etcd",
            "kv",
            "leader",
            "lease",
            "member",
            "node",
            "op",
            "playground",
            "recover",
            "repo",
            "repo key",
            "restore",
            "snapshot",
            "tls",
            "token",
            "upgrade");

    /** Matches an option name, a small quantity or a tuning setting. */
    private static final Pattern SAFE_ARGUMENT = Pattern.compile("--[a-z-]+|\\d{1,6}[a-zA-Z]{0,3}"
            + "|(wal|cache|storage|limits|log|watch)\\.[a-z_]+=(\\d{1,12}[a-zA-Z]{0,3}|true|false|auto)");

    private static final Pattern PLAIN_WORD = Pattern.compile("([a-z']{1,20}|CA|TLS|\\d{1,3})");

    private static final Set<String> SAFE_TARGETS = Set.of(
            "node_id",
            "addr",
            "http",
            "nonvoter",
            "auto",
            "take_over",
            "ttl_ms",
            "level",
            "logger",
            "first_use",
            "first",
            "last",
            "requests",
            "deleted_keys");

    private static final Set<String> SAFE_AUTH_SETTINGS =
            Set.of("auth.enabled", "auth.anonymous", "auth.public_stats", "auth.public_metrics");

    private Redactor() {}

    /** Redacts a line of output from the agent or the CLI. */
    static String redactLine(String line) {
        String safe = line;
        for (Pattern pattern : List.of(REQUEST, PURPOSE, PERMISSIONS)) {
            safe = pattern.matcher(safe).replaceFirst("$1" + MASK);
        }
        return LOGIN_IN_URL.matcher(safe).replaceAll("://" + MASK + "@");
    }

    /** Redacts every string in {@code json} in place. */
    static JsonNode redactJson(JsonNode json) {
        if (json instanceof ObjectNode object) {
            object.properties().forEach(field -> field.setValue(redactJson(field.getValue())));
        } else if (json instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, redactJson(array.get(i)));
            }
        }
        return json.isTextual() ? TextNode.valueOf(redactLine(json.asText())) : json;
    }

    /** Masks secret settings completely, including the short digest that an agent reports for them. */
    static ConfigResponse redactSettings(ConfigResponse config) {
        return new ConfigResponse(
                config.nodeId(),
                config.file(),
                config.settings().stream().map(Redactor::setting).toList(),
                config.doubts().stream().map(HostOutputRedactor::of).toList());
    }

    private static ReportedSetting setting(ReportedSetting setting) {
        boolean secret = setting.value() != null
                && (setting.value().startsWith(MASK)
                        || (setting.key().startsWith("auth.") && !SAFE_AUTH_SETTINGS.contains(setting.key())));
        return secret
                ? new ReportedSetting(setting.key(), MASK, setting.source(), setting.origin(), setting.perNode())
                : setting;
    }

    /** Redacts an entry from an agent's audit log. */
    static JsonNode redactRequest(AuditEntry entry) {
        ObjectNode json = Json.mapper().valueToTree(entry);
        if (json.get("target") instanceof ObjectNode target) {
            target.properties().stream()
                    .filter(field -> !SAFE_TARGETS.contains(field.getKey()))
                    .forEach(field -> field.setValue(TextNode.valueOf(MASK)));
        }
        return json;
    }

    /** Redacts an entry from a user's audit log. */
    static JsonNode redactCommand(CommandAuditEntry entry, Set<String> nodes) {
        ObjectNode json = Json.mapper().valueToTree(entry);
        return json.set("argv", Json.mapper().valueToTree(redactArguments(entry.argv(), nodes)));
    }

    /**
     * Redacts a command line. If the command may take keys, only its name is kept, because a key can look like a
     * number, a node ID or an option.
     */
    static List<String> redactArguments(List<String> args, Set<String> nodes) {
        int nameLength = Math.min(1, args.size());
        while (nameLength < args.size() && GROUPS.contains(String.join(" ", args.subList(0, nameLength)))) {
            nameLength++;
        }
        List<String> safe = new ArrayList<>(args.subList(0, nameLength));
        boolean withoutKeys = safe.equals(List.of("restore", "run"))
                || (nameLength > 0 && COMMANDS_WITHOUT_KEYS.contains(safe.get(0)));
        for (String word : args.subList(nameLength, args.size())) {
            boolean harmless =
                    nodes.contains(word) || SAFE_ARGUMENT.matcher(word).matches();
            safe.add(withoutKeys && harmless ? word : MASK);
        }
        return safe;
    }

    /**
     * Redacts files, addresses and settings from an operation step's name. Operations never refer to individual keys.
     */
    static String redactStepName(String name, Set<String> nodes) {
        return Arrays.stream(name.split(" "))
                .map(word -> {
                    String bare = word.replaceFirst("[:,;]$", "");
                    return nodes.contains(bare) || PLAIN_WORD.matcher(bare).matches() ? word : MASK;
                })
                .collect(Collectors.joining(" "));
    }
}
