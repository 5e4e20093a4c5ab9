package io.raftkv.offline;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.OfflineException;
import io.raftkv.disk.Disk;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import io.raftkv.util.ErrorMessages;
import io.raftkv.wal.WalReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Base class for offline commands. Prints results and errors, and maps errors to exit codes. */
@Command(mixinStandardHelpOptions = true)
abstract class OfflineSubcommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table (default) or json.")
    private Format format;

    final Disk disk = new LocalDisk();

    /** The output format. */
    enum Format {
        table,
        json
    }

    /** Runs the command and prints its result. */
    abstract AgentExitCode run() throws IOException;

    @Override
    public final Integer call() {
        try {
            return run().value();
        } catch (OfflineException e) {
            return reportFailure(e.exitCode(), e.getMessage(), e.remedy().orElse(null));
        } catch (AccessDeniedException e) {
            return reportFailure(
                    AgentExitCode.FAILURE,
                    "cannot read " + e.getFile() + ": permission denied",
                    "run it as the agent's user, for example sudo -u raftkv raftkv-agent offline …");
        } catch (IOException e) {
            return reportFailure(
                    AgentExitCode.FAILURE,
                    ErrorMessages.of(e),
                    "if the disk is failing, first copy everything that can still be read");
        } finally {
            command.commandLine().getOut().flush();
        }
    }

    /** @param example a valid value to suggest */
    static void requireNotNegative(String option, int value, int example) throws OfflineException {
        if (value < 0) {
            throw new OfflineException(AgentExitCode.USAGE, option + " is negative: " + value, option + " " + example);
        }
    }

    /** Prints the result to standard output. */
    void print(String kind, Object data, TextOutputBuilder textOutputBuilder) {
        PrintWriter out = command.commandLine().getOut();
        out.println(format == Format.json ? json(kind, data, true) : textOutputBuilder.toString());
        out.flush();
    }

    /** Prints one of many results, as one object per line in JSON. Output may be buffered until the command ends. */
    void printLine(String kind, Object data, TextOutputBuilder textOutputBuilder) {
        // Avoid println, which would flush each of potentially millions of lines.
        command.commandLine()
                .getOut()
                .print((format == Format.json ? json(kind, data, false) : textOutputBuilder) + System.lineSeparator());
    }

    /** Warns if the state can only be rebuilt up to a fault in the log. */
    void warnIfCorrupt(DataDirectoryReport report) {
        report.log()
                .map(WalReport::verdict)
                .filter(verdict -> !verdict.usable())
                .ifPresent(verdict -> printError("raftkv-agent: warning: the log is corrupt and is only used up to the"
                        + " corruption: "
                        + verdict.describe()));
    }

    /** Prints the details of a rejection in table mode. Scripts get them from {@code --dry-run}. */
    void explain(TextOutputBuilder textOutputBuilder) {
        if (format == Format.table) {
            printError(textOutputBuilder.toString());
        }
    }

    /** Prints a diagnostic message to standard error. */
    void printError(String text) {
        command.commandLine().getErr().println(text);
    }

    private int reportFailure(AgentExitCode exitCode, String reason, String remedy) {
        if (format == Format.json) {
            ObjectNode error = Json.mapper().createObjectNode();
            error.put("error", reason).put("exit_code", exitCode.value()).put("remedy", remedy);
            printError(json("Error", error, false));
        } else {
            printError("raftkv-agent: " + reason);
            printError("  try: " + remedy);
        }
        return exitCode.value();
    }

    private static String json(String kind, Object data, boolean pretty) {
        ObjectNode document = Json.mapper().createObjectNode();
        document.put("kind", kind);
        document.setAll((ObjectNode) Json.mapper().valueToTree(data));
        return pretty ? document.toPrettyString() : Json.text(document);
    }
}
