package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.api.kv.RevisionsResponse;
import java.util.Optional;

/** A client for the revision history. Calls throw the same exceptions as {@link AgentClient}. */
public record RevisionsClient(AgentClient client) {
    private static final String PATH = "/admin/revisions";
    private static final int CHANGES_PER_PAGE = 10_000;

    /** Returns the history's extent and limits. It needs a quorum. */
    public RevisionsResponse status() {
        return client.get(PATH, RevisionsResponse.class);
    }

    /** Enables the history, or changes its limits if it is already enabled. */
    public void enable(RevisionSettings settings) {
        client.change("PUT", PATH, Json.bytes(settings));
    }

    /**
     * Returns a page of the changes to all keys.
     *
     * @param after empty to start after the oldest readable revision
     */
    public ChangesResponse changes(Optional<Long> after) {
        return client.get(
                "/changes?limit=" + CHANGES_PER_PAGE
                        + after.map(revision -> "&after=" + revision).orElse(""),
                ChangesResponse.class);
    }
}
