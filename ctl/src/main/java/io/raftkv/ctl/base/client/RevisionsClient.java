package io.raftkv.ctl.base.client;

import io.raftkv.api.Json;
import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.RevisionSettings;
import io.raftkv.api.kv.RevisionsResponse;
import io.raftkv.command.KeyRange;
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
     * Returns a page of the changes to a range of keys.
     *
     * @param after empty to start after the oldest readable revision
     */
    public ChangesResponse changes(KeyRange range, Optional<Long> after) {
        return client.get(
                "/changes?limit=" + CHANGES_PER_PAGE
                        + "&start=" + PercentEncoder.encode(range.start().unsafeArray())
                        + (range.end() == null
                                ? ""
                                : "&end=" + PercentEncoder.encode(range.end().unsafeArray()))
                        + after.map(revision -> "&after=" + revision).orElse(""),
                ChangesResponse.class);
    }
}
