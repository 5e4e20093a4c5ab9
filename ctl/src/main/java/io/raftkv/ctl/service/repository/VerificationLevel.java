package io.raftkv.ctl.service.repository;

/** What was checked. */
public enum VerificationLevel {
    /** The file is, byte for byte, the one that was catalogued. */
    BYTES,
    /** It was unpacked: every file and every entry of the log is what its manifest says. */
    CONTENTS,
    /** An agent was started with it. */
    RESTORED,
    /** Nothing: the disk could not read it. */
    UNREAD
}
