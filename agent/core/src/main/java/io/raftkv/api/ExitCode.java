package io.raftkv.api;

/** The exit codes of {@code raftkvctl}. The values are a stable interface: codes may be added but never changed. */
public enum ExitCode {
    OK(0, "done"),
    FAILURE(1, "general failure with no more specific exit code"),
    USAGE(2, "invalid command line or input; nothing was sent"),
    PARTIAL(3, "partially completed; the message says what is missing"),
    NOT_FOUND(4, "the requested item does not exist"),
    ACCESS_DENIED(5, "not authenticated, or not permitted by the role"),
    REFUSED(6, "a precondition or the quorum check failed; nothing was changed"),
    NO_LEADER(7, "the cluster has no leader; nothing was changed"),
    TIMEOUT(8, "timed out; unless the error is TIMEOUT, a change may have been applied"),
    LOCKED(9, "locked by another operation or process"),
    UNHEALTHY(10, "the cluster or a node is not healthy"),
    DAMAGED(11, "an integrity check failed"),
    ROLLED_BACK(12, "failed partway and was rolled back"),
    CONFIRMATION_NEEDED(13, "confirmation is required but was not given"),
    UNREACHABLE(14, "a host is unreachable over SSH"),
    HOST_NOT_TRUSTED(15, "a host's SSH key is unknown or has changed"),
    SUDO_REFUSED(16, "root access is required on a host, but sudo denies it"),
    KEY_NEEDED(17, "the key of an encrypted archive is missing, wrong, or readable by others"),
    NO_ROOM(18, "not enough disk space; nothing was changed"),
    NOT_WRITABLE(19, "the destination is not writable; nothing was changed"),
    NOT_COVERED(20, "no backup covers that index or time; nothing was changed"),
    DIFFERENT(21, "a dry run with --exit-code found changes to make"),
    INTERRUPTED(130, "interrupted by Ctrl-C");

    private final int value;
    private final String meaning;

    ExitCode(int value, String meaning) {
        this.value = value;
        this.meaning = meaning;
    }

    public int value() {
        return value;
    }

    public String meaning() {
        return meaning;
    }

    /**
     * Returns the exit code for an agent error. The switch is exhaustive so that an unmapped error code fails to
     * compile.
     */
    public static ExitCode of(ErrorCode code) {
        return switch (code) {
            case BAD_REQUEST, TOO_LARGE, UNSUPPORTED_BODY -> USAGE;
            case UNAUTHENTICATED, FORBIDDEN -> ACCESS_DENIED;
            case KEY_NOT_FOUND, NODE_NOT_FOUND, TOKEN_NOT_FOUND -> NOT_FOUND;
            case CONFLICT,
                    QUORUM_AT_RISK,
                    NO_CONTINUATION,
                    COMPACTED,
                    CONDITION_FAILED,
                    SUPERSEDED,
                    NO_SPACE,
                    NOT_SUPPORTED -> REFUSED;
            case LEASE_HELD, LEASE_LOST, SESSION_LOST -> LOCKED;
            case NO_LEADER -> NO_LEADER;
            case OUTCOME_UNKNOWN, TIMEOUT -> TIMEOUT;
            case UNKNOWN_PATH, METHOD_NOT_ALLOWED, RATE_LIMITED, INTERNAL, OVERLOADED, NOT_READY, DRAINING -> FAILURE;
        };
    }
}
