package io.raftkv.ctl.base.host;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.util.Check;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prevents a node's service from starting while its data is not in place, because the agent could bootstrap an empty
 * cluster. See {@code agent/docs/start-rules.md}.
 *
 * @param operation the ID of the operation that set the guard
 */
public record StartGuard(Purpose purpose, String operation) {
    /** The name of the systemd drop-in, and of the file in a playground node's directory. */
    public static final String FILE_NAME = "start-guard.conf";

    private static final String OPERATION_ID = "\\w[\\w.-]{0,79}";
    private static final Pattern DESCRIPTION =
            Pattern.compile("waiting for ([a-z ]+) \\(operation (" + OPERATION_ID + ")\\)");

    /** The kind of operation that a host is waiting for. The labels are stored on the hosts. */
    public enum Purpose {
        RESTORE("a restore"),
        RECOVERY("a recovery"),
        JOIN("a join"),
        CREATE("cluster creation");

        private final String label;

        Purpose(String label) {
            this.label = label;
        }
    }

    public StartGuard {
        // The ID becomes part of a systemd unit, and may come from an untrusted record.
        Check.argument(operation.matches(OPERATION_ID), "'%s' is not an operation ID", operation);
    }

    /**
     * Reads the guard from a file's text, which contains its {@link #description}.
     *
     * @throws HostException if the text describes no guard
     */
    public static StartGuard parse(String node, String file, String text) {
        Matcher description = DESCRIPTION.matcher(text);
        if (description.find()) {
            for (Purpose purpose : Purpose.values()) {
                if (purpose.label.equals(description.group(1))) {
                    return new StartGuard(purpose, description.group(2));
                }
            }
        }
        throw new HostException(
                HostProblem.START_GUARDED,
                node + ": the start guard in " + file + " names no operation",
                "if the node's data is in place, delete that file on the host");
    }

    /** Returns a phrase such as {@code waiting for a restore (operation ID)}. */
    public String description() {
        return "waiting for " + purpose.label + " (operation " + operation + ")";
    }

    /** Returns the command that gives the node its data if the operation cannot be resumed. */
    public String remedyAfterAbort(String node) {
        return switch (purpose) {
            case JOIN -> command("raftkvctl replace %s", node);
            case CREATE -> "run raftkvctl cluster create again";
            case RESTORE, RECOVERY ->
                command("raftkvctl replace %s if the cluster is running, or else repeat the ", node)
                        + (purpose == Purpose.RESTORE ? "restore" : "recovery");
        };
    }

    /** Returns the error for an attempt to start the node. */
    public HostException refusal(String node) {
        return new HostException(
                HostProblem.START_GUARDED,
                node + " was not started, because it is " + description(),
                command("raftkvctl op resume %s; if that operation was aborted: ", operation) + remedyAfterAbort(node));
    }
}
