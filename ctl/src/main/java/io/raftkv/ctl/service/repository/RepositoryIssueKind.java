package io.raftkv.ctl.service.repository;

/** The kinds of issue that a repository check reports. */
public enum RepositoryIssueKind {
    ARCHIVE_MISSING(true, "its archive is missing"),
    ENTRY_MISSING(true, "it is not in the catalog"),
    ENTRY_DAMAGED(true, "its catalog entry is corrupt"),
    SIZE_DIFFERS(true, "the size of its archive has changed"),
    PARENT_MISSING(true, "its parent backup is missing"),
    KNOWN_BAD(true, "its last verification failed"),
    UNLOCKED(true, "it can be deleted, though it should still be locked"),
    DELETION_UNFINISHED(false, "its deletion was interrupted; the next prune finishes it"),
    LEFTOVER(false, "it was left unfinished by a terminated process; the next backup cleans it up"),
    FOREIGN(false, "this file does not belong to the repository; ignored");

    private final boolean problem;
    private final String description;

    RepositoryIssueKind(boolean problem, String description) {
        this.problem = problem;
        this.description = description;
    }

    /** Returns whether the issue requires action, as opposed to being informational. */
    public boolean isProblem() {
        return problem;
    }

    public String description() {
        return description;
    }
}
