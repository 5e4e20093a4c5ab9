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
 * Keeps keys, values and secrets out of a bundle. Where users choose the words, only what is known to be harmless stays, so
 * whatever a later version adds is masked until somebody allows it here.
 */
final class Redactor {
    static final String MASK = "***";

    /**
     * The agent itself never writes a key, but a library may quote a request. Nothing tells where a key ends, so the rest of
     * the line goes.
     */
    private static final Pattern REQUEST =
            Pattern.compile("(?s)(/keys/(?!\\{key}(?:[\\s\"\\\\]|$))|/(?:keys|watch|batch|sessions[\\w/]{0,64})\\?).*");

    /** What a lease or an operation is for: in the log, in an audit line there, and in doctor's words. */
    private static final Pattern PURPOSE = Pattern.compile(
            "(?s)(lease given lease=\\d+ |audit line=| is changing the cluster: | and is not finished: ).*");

    /** An agent that refuses a token says which prefixes it has rights to. */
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

    /** Words that are always followed by the name of a command. */
    static final Set<String> GROUPS = Set.of(
            "access",
            "auth",
            "backup",
            "backup schedule",
            "bench",
            "cluster",
            "config",
            "context",
            "data",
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

    /** An option, a small amount, or a setting that tunes. */
    private static final Pattern SAFE_ARGUMENT = Pattern.compile("--[a-z-]+|\\d{1,6}[a-zA-Z]{0,3}"
            + "|(wal|cache|storage|limits|log|watch)\\.[a-z_]+=(\\d{1,12}[a-zA-Z]{0,3}|true|false|auto)");

    private static final Pattern PLAIN_WORD = Pattern.compile("([a-z']{1,20}|CA|TLS|\\d{1,3})");

    private static final Set<String> SAFE_TARGETS = Set.of(
            "node_id", "addr", "http", "nonvoter", "auto", "take_over", "ttl_ms", "level", "logger", "first_use");

    private static final Set<String> SAFE_AUTH_SETTINGS =
            Set.of("auth.enabled", "auth.anonymous", "auth.public_stats", "auth.public_metrics");

    private Redactor() {}

    /** For what our own programs have written. */
    static String redactLine(String line) {
        String safe = line;
        for (Pattern pattern : List.of(REQUEST, PURPOSE, PERMISSIONS)) {
            safe = pattern.matcher(safe).replaceFirst("$1" + MASK);
        }
        return LOGIN_IN_URL.matcher(safe).replaceAll("://" + MASK + "@");
    }

    /** The same for each text in {@code json}, which is changed. */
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

    /** An agent gives a few bits of a digest for a secret. Not even those stay. */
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

    /** A line of an agent's audit trail. */
    static JsonNode redactRequest(AuditEntry entry) {
        ObjectNode json = Json.mapper().valueToTree(entry);
        if (json.get("target") instanceof ObjectNode target) {
            target.properties().stream()
                    .filter(field -> !SAFE_TARGETS.contains(field.getKey()))
                    .forEach(field -> field.setValue(TextNode.valueOf(MASK)));
        }
        return json;
    }

    /** A line of a user's audit trail. */
    static JsonNode redactCommand(CommandAuditEntry entry, Set<String> nodes) {
        ObjectNode json = Json.mapper().valueToTree(entry);
        return json.set("argv", Json.mapper().valueToTree(redactArguments(entry.argv(), nodes)));
    }

    /** Of a command that may name keys, only its own name stays: a key can look like a number, a node or an option. */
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

    /** The name of a step of an operation, without files, addresses and settings. No operation is about single keys. */
    static String redactStepName(String name, Set<String> nodes) {
        return Arrays.stream(name.split(" "))
                .map(word -> {
                    String bare = word.replaceFirst("[:,;]$", "");
                    return nodes.contains(bare) || PLAIN_WORD.matcher(bare).matches() ? word : MASK;
                })
                .collect(Collectors.joining(" "));
    }
}
