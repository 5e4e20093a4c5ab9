package io.raftkv.api.node;

import java.util.List;

/**
 * Files that a compaction had to keep, and that may hold deleted values.
 *
 * @param paths files or directories on the node's host
 * @param remedy how to remove the deleted values
 */
public record RetainedFiles(List<String> paths, String reason, String remedy) {
    private static final int NAMED_PATHS_MAX = 5;

    public RetainedFiles {
        paths = List.copyOf(paths);
    }

    public String describe() {
        int named = Math.min(paths.size(), NAMED_PATHS_MAX);
        return "deleted values may remain in " + String.join(", ", paths.subList(0, named))
                + (named < paths.size() ? " and " + (paths.size() - named) + " more" : "")
                + ", because " + reason + "; " + remedy;
    }
}
