package io.raftkv.api;

/**
 * How {@code raftkv-agent} ends, as a node and as {@code raftkv-agent offline}. The numbers are a stable interface: new
 * ones are added, none is changed. {@code agent/docs/exit-codes.md} says what each command means by them.
 */
public enum AgentExitCode {
    /** Done, or stopped in an orderly way. */
    OK(0),
    /** The configuration is invalid, the node did not start, or a file cannot be read or written. */
    FAILURE(1),
    /** The command line is wrong. */
    USAGE(2),
    /** There is no such directory, it is not a data directory, or the requested index cannot be reached. */
    NOT_FOUND(4),
    /** Nothing was changed. */
    REFUSED(6),
    /** A process is using the directory. */
    IN_USE(9),
    /** Something is damaged, but the node can start without it. */
    DEGRADED(10),
    /** Something is damaged that the node needs. */
    DAMAGED(11),
    /** Failed half way; everything is as it was. */
    ROLLED_BACK(12),
    CONFIRMATION_NEEDED(13),
    /** Two states that should be equal are not. */
    DIFFERENT(14),
    /** A broken invariant, or a disk that failed while the node ran: {@code EX_SOFTWARE} of {@code sysexits.h}. */
    FATAL(70),
    /** The node hung, and another start is all it takes: {@code EX_TEMPFAIL} of {@code sysexits.h}. */
    HUNG(75),
    /** Its terminal was closed: SIGHUP, as shells count it. */
    TERMINAL_CLOSED(129),
    /** Ended at once by Ctrl-C: SIGINT, as shells count it. */
    INTERRUPTED(130),
    /** The program that started it has ended. The same as after SIGKILL, because nobody is there to read it. */
    ABANDONED(137),
    /** Ended by force, or by SIGTERM before it could stop in an orderly way: SIGTERM, as shells count it. */
    TERMINATED(143);

    private final int value;

    AgentExitCode(int value) {
        this.value = value;
    }

    public int value() {
        return value;
    }
}
