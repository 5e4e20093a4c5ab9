package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.node.bootstrap.AgentFormats;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A feature that raises the cluster's formats, and therefore prevents a downgrade to a version without it. */
@SuppressWarnings("ImmutableEnumChecker") // The maps are unmodifiable.
public enum GatedFeature {
    TTL("TTLs and sessions", AgentFormats.WITH_TTL),
    CONSUL("the Consul API", AgentFormats.WITH_CONSUL),
    HISTORY("the revision history", AgentFormats.WITH_HISTORY),
    NESTING("nested transactions", AgentFormats.WITH_NESTING);

    private final String description;
    private final Map<String, Integer> formats;

    GatedFeature(String description, Map<String, Integer> formats) {
        this.description = description;
        this.formats = formats;
    }

    String description() {
        return description;
    }

    /** Returns an error if a member is too old for this feature. */
    Optional<ApiException> rejection(MemberRecordCache members) {
        List<String> outdated = FormatCompatibilityChecker.incompatibleMembers(formats, members);
        return outdated.isEmpty()
                ? Optional.empty()
                : Optional.of(new ApiException(
                        ErrorCode.NOT_SUPPORTED,
                        "the agent on " + String.join(", ", outdated) + " is too old for " + description
                                + ". Remedy: upgrade it (raftkvctl runbook show upgrade)"));
    }
}
