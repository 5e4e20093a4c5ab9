package io.raftkv.datadir;

/** An action on a data directory, performed under the directory's lock and synced to disk on completion. */
public enum DataMove {
    /** Moves nothing, and fails if an agent is using the directory. */
    REQUIRE_UNUSED,
    /** Creates a private directory next to the data for unpacking an archive. */
    BEGIN_UNPACKING,
    /** Applies the data directory's ownership to the unpacked files and renames their directory to its staging name. */
    END_UNPACKING,
    /** Deletes fully or partially unpacked data that was never used. */
    DISCARD,
    /** Sets the old data aside and installs the unpacked directory. */
    PUT_IN_PLACE,
    /** Reverts {@link #PUT_IN_PLACE}, preserving a directory that an agent has used. */
    TAKE_OUT,
    /** Sets the data aside, so that the node starts as a new one. */
    SET_ASIDE,
    /** Reverts {@link #SET_ASIDE}. */
    PUT_BACK,
    /** Sets the data of a removed member aside, and deletes it. */
    DELETE,
    /**
     * Preserves under another name any data that an agent wrote after the old data was set aside, because it may
     * contain client writes. Installed data that was never used stays in place.
     */
    KEEP,
    /** Creates the data directory if it is missing, owned by the previous owner or else by the service account. */
    PROVIDE,
    /** Removes the empty staging directory, which was needed only to check progress. */
    TIDY
}
