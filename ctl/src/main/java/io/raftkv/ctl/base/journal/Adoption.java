package io.raftkv.ctl.base.journal;

import static io.raftkv.ctl.base.remedy.ActionKind.REPEAT;
import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.TerminalEscaper;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.util.ShellCommand;
import java.io.IOException;
import java.util.Optional;

/**
 * Turns the record of another administrator's operation into parameters that this machine may act on. Steps run as
 * root, and any client can write an unsecured cluster's records. Hosts, paths, packages, edits and keys must therefore
 * come from this user's inventory and command line, or be checked against them.
 */
public interface Adoption {
    /**
     * Returns the parameters, as the record type that the operation's kind journals.
     *
     * @throws CtlException if the record does not match the inventory or the command line
     */
    Object parameters(Operation recorded) throws IOException;

    /**
     * Returns what the administrator has to do instead, if the operation needs an input that was not named. Sends no
     * requests. Text from the record may appear only as an {@link #argument}.
     */
    default Optional<Remedy> missingInput(Operation recorded) {
        return Optional.empty();
    }

    /** Quotes a recorded value for a shell, or returns the placeholder if the value could be an option or hide other text. */
    static String argument(String value, String placeholder) {
        return value != null && value.matches("(?!-)[ -~]{0,200}") ? ShellCommand.quote(value) : placeholder;
    }

    /** Returns the advice to repeat a command. */
    static Optional<Remedy> repeat(String quotedArguments, Operation recorded) {
        return Optional.of(REPEAT.run("raftkvctl " + quotedArguments)
                .labeled("repeat the command if these recorded arguments are right")
                .or(command("for its other parameters: raftkvctl op show %s -o json", recorded.id())));
    }

    /**
     * Checks one value of a record.
     *
     * @param what names the value for the error
     */
    static void require(boolean valid, Operation recorded, String what) {
        if (!valid) {
            throw mismatch(recorded, what);
        }
    }

    static CtlException mismatch(Operation recorded, String what) {
        return CtlException.refused(
                "operation " + recorded.id() + " (" + recorded.begun().title()
                        + ") is not finished, and its record does not match this command or this context: "
                        + TerminalEscaper.escapeLine(what) + "; nothing was changed",
                command("compare them with raftkvctl op show %s -o json", recorded.id())
                        + command("; to abandon the operation: raftkvctl op abort --as-it-stands %s", recorded.id()));
    }
}
