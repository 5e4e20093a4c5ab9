package io.raftkv.ctl.service.repository.catalog;

/** The depth to which a backup was verified. */
public enum VerificationLevel {
    /** The file is byte for byte identical to the cataloged file. */
    BYTES,
    /** The archive was unpacked, and every file and log entry matches its manifest. */
    CONTENTS,
    /** The backup's chain was restored: by a drill, which starts an agent, or by a replay. */
    RESTORED,
    /** Nothing was verified because of a read error. */
    UNREAD
}
