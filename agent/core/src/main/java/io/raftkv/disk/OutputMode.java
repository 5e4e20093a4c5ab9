package io.raftkv.disk;

/** Selects the permissions of an {@link OutputFile}. */
public enum OutputMode {
    /** A new file gets the permissions that the umask allows, and an existing file keeps its permissions. */
    DEFAULT,

    /** A new file gets mode 0600, and an existing file keeps its permissions. Use this for values and secrets. */
    PRIVATE_IF_NEW,

    /** The file gets mode 0600, even if it replaces a file with another mode. */
    PRIVATE
}
