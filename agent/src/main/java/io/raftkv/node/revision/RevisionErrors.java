package io.raftkv.node.revision;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;

/** The errors of requests that need the revision history. */
public final class RevisionErrors {
    private RevisionErrors() {}

    public static ApiException notEnabled() {
        return new ApiException(
                ErrorCode.NOT_SUPPORTED,
                "the revision history is not enabled on this cluster. Remedy: raftkvctl revisions enable");
    }

    public static ApiException compacted(long revision, long floor) {
        return new ApiException(
                ErrorCode.COMPACTED,
                "revision " + revision + " has been compacted; the oldest readable revision is " + floor);
    }

    public static ApiException future(long revision, long current) {
        return new ApiException(
                ErrorCode.BAD_REQUEST,
                "revision " + revision + " is in the future; this node is at revision " + current);
    }
}
