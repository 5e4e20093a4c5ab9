package io.raftkv.ctl.feature.consul;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.kv.SessionResponse;
import io.raftkv.ctl.base.output.HumanDuration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A session as {@code raftkvctl consul sessions} shows it.
 *
 * @param id the UUID under which Consul clients know the session
 * @param details the session with its keys
 */
record SessionSummary(String id, @JsonUnwrapped SessionResponse details) {
    private static final int KEYS_SHOWN = 3;

    String behavior() {
        return Objects.requireNonNullElse(details.behavior(), SessionResponse.DELETE);
    }

    Optional<String> expiresIn() {
        return Optional.ofNullable(details.expiresInMs()).map(HumanDuration::formatMillis);
    }

    Optional<String> lockDelay() {
        return Optional.ofNullable(details.lockDelayMs())
                .filter(millis -> millis > 0)
                .map(HumanDuration::formatMillis);
    }

    /** Lists the first keys and counts the rest. Returns empty if the session has no keys. */
    Optional<String> keyPreview() {
        List<String> keys = details.keys();
        if (keys.size() <= KEYS_SHOWN) {
            return keys.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", keys));
        }
        return Optional.of(String.join(", ", keys.subList(0, KEYS_SHOWN)) + " and " + (details.hasMore() ? "over " : "")
                + (keys.size() - KEYS_SHOWN) + " more");
    }
}
