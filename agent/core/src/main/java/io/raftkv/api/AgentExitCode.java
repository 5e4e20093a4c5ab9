package io.raftkv.api;

/**
 * The exit codes of {@code raftkv-agent}, both as a node and as {@code raftkv-agent offline}. The values are a stable
 * interface: codes may be added but never changed. {@code agent/docs/exit-codes.md} gives their meaning for each
 * command.
 */
public enum AgentExitCode {
    /** The command succeeded, or the node shut down gracefully. */
    OK(0),
    /** The configuration is invalid, the node did not start, or a file cannot be read or written. */
    FAILURE(1),
    /** The command line is invalid. */
    USAGE(2),
    /** There is no such directory, it is not a data directory, or the requested index cannot be reached. */
    NOT_FOUND(4),
    /** The command was rejected and changed nothing. */
    REFUSED(6),
    /** Another process is using the directory. */
    IN_USE(9),
    /** Some data is corrupt, but the node can start without it. */
    DEGRADED(10),
    /** Data that the node needs is corrupt. */
    DAMAGED(11),
    /** The command failed partway and was rolled back. */
    ROLLED_BACK(12),
    CONFIRMATION_NEEDED(13),
    /** Two states that should be equal differ. */
    DIFFERENT(14),
    /** An invariant was violated, or the disk failed at runtime ({@code EX_SOFTWARE} in {@code sysexits.h}). */
    FATAL(70),
    /** The node only needs a restart, after a hang or a lifted fence ({@code EX_TEMPFAIL} in {@code sysexits.h}). */
    HUNG(75),
    /** The terminal was closed (128 + SIGHUP). */
    TERMINAL_CLOSED(129),
    /** The process exited immediately on Ctrl-C (128 + SIGINT). */
    INTERRUPTED(130),
    /** The parent process exited. The value is the same as for SIGKILL, because no parent remains to read it. */
    ABANDONED(137),
    /** The process was stopped forcibly, or by SIGTERM before it could shut down gracefully (128 + SIGTERM). */
    TERMINATED(143);

    private final int value;

    AgentExitCode(int value) {
        this.value = value;
    }

    public int value() {
        return value;
    }
}
