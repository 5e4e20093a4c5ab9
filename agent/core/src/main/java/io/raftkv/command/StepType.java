package io.raftkv.command;

/** The actions and checks that a transaction can contain. The codes are part of the log format. */
public enum StepType {
    /** Sets the value and flags. Keeps the lock holder, because locks are advisory, and clears a TTL. */
    SET(1),
    /** Sets the key if it has the step's revision. Revision 0 requires an absent key. */
    SET_IF_REVISION(2),
    /** Sets the key and makes the session its holder, unless another session holds it or a lock delay is active. */
    LOCK(3),
    /** Sets the key and removes its holder, if the session holds it. */
    UNLOCK(4),
    DELETE(5),
    /** Deletes the key. Fails only if the key exists with another revision. */
    DELETE_IF_REVISION(6),
    /** Deletes all keys with the prefix, or fails if there are too many. */
    DELETE_PREFIX(7),
    /** Deletes as many keys with the prefix as one transaction may delete. */
    DELETE_PREFIX_PART(8),
    GET(9),
    GET_OR_EMPTY(10),
    GET_PREFIX(11),
    CHECK_REVISION(12),
    CHECK_HOLDER(13),
    CHECK_ABSENT(14);

    private static final StepType[] ALL = values();

    private final byte code;

    StepType(int code) {
        this.code = (byte) code;
    }

    public boolean setsValue() {
        return this == SET || this == SET_IF_REVISION || this == LOCK || this == UNLOCK;
    }

    public boolean writes() {
        return setsValue()
                || this == DELETE
                || this == DELETE_IF_REVISION
                || this == DELETE_PREFIX
                || this == DELETE_PREFIX_PART;
    }

    /** Returns whether the step's key is a prefix, which may be empty. */
    public boolean coversPrefix() {
        return this == DELETE_PREFIX || this == DELETE_PREFIX_PART || this == GET_PREFIX;
    }

    /** Returns whether the memory that the step needs depends on the stored data. */
    boolean loadsData() {
        return this == GET || this == GET_OR_EMPTY || coversPrefix();
    }

    byte code() {
        return code;
    }

    static StepType ofCode(byte code) {
        for (StepType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IllegalArgumentException("unknown step type " + code);
    }
}
