package io.raftkv.snapshot;

import io.raftkv.util.Check;
import java.util.Objects;

/**
 * A cluster member recorded in a snapshot manifest.
 *
 * @param http the base URL, or empty if unknown
 * @param suffrage {@code Voter} or {@code Nonvoter}
 */
public record SnapshotMember(String id, String address, String http, String suffrage) {
    public SnapshotMember {
        Objects.requireNonNull(id, "member ID");
        Objects.requireNonNull(address, "member address");
        http = Objects.requireNonNullElse(http, "");
        Check.argument("Voter".equals(suffrage) || "Nonvoter".equals(suffrage), "not a suffrage: %s", suffrage);
    }
}
