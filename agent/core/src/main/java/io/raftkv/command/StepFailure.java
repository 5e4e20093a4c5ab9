package io.raftkv.command;

/** The reasons for which a transaction step can fail. */
public enum StepFailure {
    KEY_ABSENT,
    KEY_EXISTS,
    OTHER_REVISION,
    SESSION_GONE,
    HELD_BY_OTHER,
    NOT_HOLDER,
    LOCK_DELAYED,
    TOO_LARGE
}
