package io.raftkv.datadir;

/** What can be done with a data directory, under its lock and forced to the disk when it is over. */
public enum DataMove {
    /** Moves nothing, and fails if an agent is using the directory. */
    REQUIRE_UNUSED,
    /** Makes a private place beside the data, where an archive can be unpacked. */
    BEGIN_UNPACKING,
    /** Gives what was unpacked to whom the data directory belongs, and its name. */
    END_UNPACKING,
    /** Deletes what was unpacked, or is half unpacked, and was never used. */
    DISCARD,
    /** Sets the old data aside and puts the unpacked directory into its place. */
    PUT_IN_PLACE,
    /** Takes that back; a directory that an agent has worked with is kept. */
    TAKE_OUT,
    /** Sets the data aside, so that the node starts as a new one. */
    SET_ASIDE,
    /** Takes that back. */
    PUT_BACK,
    /** Sets the data of a removed member aside, and deletes it. */
    DELETE,
    /**
     * Clears the name of the data directory of what an agent wrote there since the data was set aside: it may hold what
     * clients have stored, so it is kept under another name. What was put in place and never used stays.
     */
    KEEP,
    /** Creates the data directory if there is none, for whom the old one belonged to, else for the service. */
    PROVIDE,
    /** Removes the empty directory that only the proofs needed. */
    TIDY
}
