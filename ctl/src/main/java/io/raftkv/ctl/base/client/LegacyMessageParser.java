package io.raftkv.ctl.base.client;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.StopCause;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.VersionResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the sentences of released agents, which must never change. Versions 1.0 and 1.1 report health problems only as
 * text, versions before 1.5 log no {@link StopCause}, and the errors of versions before 1.6 have no details. Do not add patterns for new messages: give those a code.
 */
public final class LegacyMessageParser {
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

    /** The first pattern that occurs in an exit's message and remedy decides. Its group, if any, is the file. */
    private static final List<Map.Entry<Pattern, StopCause>> STOP_CAUSES = List.of(
            Map.entry(Pattern.compile("No space left on device"), StopCause.NO_SPACE),
            Map.entry(Pattern.compile("revert the configuration"), StopCause.IDENTITY_CHANGED),
            Map.entry(Pattern.compile("put this node's own data directory back"), StopCause.FOREIGN_DATA),
            Map.entry(Pattern.compile("raftkvctl replace "), StopCause.DATA_UNUSABLE),
            Map.entry(Pattern.compile("check the disk that holds the data"), StopCause.DISK_FAILED),
            Map.entry(Pattern.compile("shows why the agent hung"), StopCause.HUNG),
            Map.entry(Pattern.compile("cannot read (/.+): permission denied"), StopCause.FILE_UNREADABLE),
            Map.entry(Pattern.compile(" expired at "), StopCause.CERTIFICATE_EXPIRED),
            Map.entry(Pattern.compile("^(\\S+\\.ya?ml|\\S+:\\d+|RAFTKV_\\w+): "), StopCause.BAD_CONFIG));

    private static final Pattern DATA_OWNER = Pattern.compile("this data directory is (\\S+) at ");

    private static final Pattern REJOIN = Pattern.compile("Remedy: run raftkvctl replace ");

    private static final Pattern LEASE_REJECTION = Pattern.compile("(.*?) holds lease (\\d{1,19}) for '(.*)'.*");

    private static final Pattern PREFIX_DENIAL =
            Pattern.compile("(.*this token may (list|watch) only below .*): add prefix=(.+)");

    private LegacyMessageParser() {}

    /** Returns the reason for the exit of an agent that logged no cause. */
    public static ExitReason exit(String message, Optional<String> remedy) {
        StopCause cause = StopCause.UNKNOWN;
        String file = "";
        for (Map.Entry<Pattern, StopCause> each : STOP_CAUSES) {
            Matcher match = each.getKey().matcher(message + " " + remedy.orElse(""));
            if (match.find()) {
                cause = each.getValue();
                file = match.groupCount() > 0 ? match.group(1) : "";
                break;
            }
        }
        return new ExitReason(cause, file, firstGroup(DATA_OWNER, message), message, remedy);
    }

    private static Optional<String> firstGroup(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().map(match -> match.group(1));
    }

    /** Returns whether a TTL or session has ever been used in this agent's cluster, or the Consul API is enabled. */
    public static boolean hasUsedTtl(VersionResponse agent) {
        return TTL_FORMATS.entrySet().stream()
                .anyMatch(format -> agent.formats().getOrDefault(format.getKey(), 0) >= format.getValue());
    }

    /**
     * Converts an error response that has no details to an exception. Legacy agents reject a TTL or revision as a bad request, which is mapped to the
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
        Matcher lease = LEASE_REJECTION.matcher(code == ErrorCode.LEASE_HELD ? String.valueOf(message) : "");
        Matcher denial = PREFIX_DENIAL.matcher(code == ErrorCode.FORBIDDEN ? String.valueOf(message) : "");
        Map<String, String> details = Map.of();
        if (lease.matches()) {
            details = Map.of("holder", lease.group(1), "lease", lease.group(2), "operation", lease.group(3));
        } else if (denial.find()) {
            details = Map.of("denial", denial.group(1), "verb", denial.group(2), "prefix", denial.group(3));
        } else if (code == ErrorCode.NOT_READY
                && REJOIN.matcher(String.valueOf(message)).find()) {
            details = Map.of(HealthProblem.NEEDS_REBUILD, "true");
        }
        return new AgentException(code, message, details);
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
                : health.reasons().stream().map(LegacyMessageParser::problem).toList();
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
