package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.VersionResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Interprets responses from version 1.0 and 1.1 agents. They report problems only as text, so this class matches their
 * known messages. Later agents send structured {@link HealthProblem}s, which are used unchanged.
 */
public final class LegacyHealthParser {
    /**
     * The format versions that a cluster writes after the first use of a TTL or session. Legacy agents cannot read
     * them.
     */
    private static final Map<String, Integer> TTL_FORMATS = Map.of("command", 2, "snapshot", 2);

    private static final Pattern REMEDY = Pattern.compile("(?s)(.*?)\\. (?:Remedy|To let it in again): (.*)");
    private static final Pattern DIFFER = Pattern.compile("replicas differ at index (\\d+): .*");
    private static final Pattern HASH = Pattern.compile("([^ =]+)=([0-9a-f]{32})");
    private static final Map<Pattern, String> CODES = Map.of(
            Pattern.compile("superseded: .*"),
            HealthProblem.SUPERSEDED,
            Pattern.compile("removed: .*"),
            HealthProblem.REMOVED,
            Pattern.compile("seen of cluster .* serves no clients until that is clear"),
            HealthProblem.SUSPENDED,
            Pattern.compile(".* runs on an old copy of its data directory: .*"),
            HealthProblem.OLD_COPY,
            Pattern.compile(".* has another data directory now, .*"),
            HealthProblem.REPLACED,
            Pattern.compile(".* has different data from the majority .*"),
            HealthProblem.DIVERGED,
            DIFFER,
            HealthProblem.REPLICAS_DIFFER,
            Pattern.compile("no leader.*"),
            HealthProblem.NO_LEADER);
    /** The code for messages that need no special handling. */
    private static final String OTHER = "OTHER";

    private static final Pattern TTL_UNSUPPORTED = Pattern.compile("unknown (?:query parameter|field) 'ttl'.*");

    private static final Pattern REVISIONS_UNSUPPORTED =
            Pattern.compile("unknown query parameter '(?:revision|pin_revision|previous_values)'.*");

    private LegacyHealthParser() {}

    /** Returns whether a TTL or session has ever been used in this agent's cluster, or the Consul API is enabled. */
    public static boolean hasUsedTtl(VersionResponse agent) {
        return TTL_FORMATS.entrySet().stream()
                .anyMatch(format -> agent.formats().getOrDefault(format.getKey(), 0) >= format.getValue());
    }

    /**
     * Converts an error response to an exception. Legacy agents reject a TTL or revision as a bad request, which is mapped to the
     * "too old" error of later agents.
     */
    static AgentException translateError(Endpoint endpoint, ErrorCode code, String message) {
        if (code == ErrorCode.BAD_REQUEST && message != null) {
            if (TTL_UNSUPPORTED.matcher(message).matches()) {
                return tooOld(endpoint, "keys with a TTL");
            }
            if (REVISIONS_UNSUPPORTED.matcher(message).matches()) {
                return tooOld(endpoint, "the revision history");
            }
        }
        return new AgentException(code, message);
    }

    private static AgentException tooOld(Endpoint endpoint, String feature) {
        return new AgentException(
                ErrorCode.NOT_SUPPORTED,
                "the agent at " + endpoint + " is too old for " + feature
                        + ". Remedy: upgrade it (raftkvctl runbook show upgrade)");
    }

    /** Returns the problems reported by an agent of any version. */
    public static List<HealthProblem> problems(HealthResponse health) {
        return health.problems() != null
                ? health.problems()
                : health.reasons().stream().map(LegacyHealthParser::problem).toList();
    }

    static HealthProblem problem(String reason) {
        Matcher parts = REMEDY.matcher(reason);
        String message = parts.matches() ? parts.group(1) : reason;
        String code = CODES.entrySet().stream()
                .filter(each -> each.getKey().matcher(message).matches())
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(OTHER);
        return new HealthProblem(code, message, parts.matches() ? parts.group(2) : null, details(message));
    }

    private static Map<String, String> details(String message) {
        Matcher differ = DIFFER.matcher(message);
        Map<String, String> details = new TreeMap<>();
        if (differ.matches()) {
            details.put("index", differ.group(1));
            HASH.matcher(message).results().forEach(hash -> details.put("hash." + hash.group(1), hash.group(2)));
        }
        return details;
    }
}
