package io.raftkv.ctl.base.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.disk.OutputFile;
import io.raftkv.disk.OutputMode;
import io.raftkv.disk.UserPath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;

/** Handles all command output. Results go to stdout in the selected format, and everything else goes to stderr. */
public final class Output {
    private static final String CLEAR_SCREEN = "\033[H\033[2J";
    /** Matches what shells and scripting languages treat as the end of a line, or drop from it. */
    private static final Pattern BREAKS_LINE = Pattern.compile("[\\v\\x00\\x1c-\\x1e]");

    private final Console console;
    private final OutputFormat format;
    private final Verbosity verbosity;
    private final Palette outPalette;
    private final Palette errPalette;
    private volatile boolean stdoutIsFile;
    private volatile boolean namesOmitted;

    /** @param colors whether colors are allowed; they are used only on streams that are terminals */
    public Output(Console console, OutputFormat format, Verbosity verbosity, boolean colors) {
        this.console = console;
        this.format = format;
        this.verbosity = verbosity;
        boolean allowed = colors && !console.screen().dumb();
        this.outPalette = allowed && console.outTerminal() ? Palette.COLORS : Palette.NONE;
        this.errPalette = allowed && console.errTerminal() ? Palette.COLORS : Palette.NONE;
    }

    public Console console() {
        return console;
    }

    public OutputFormat format() {
        return format;
    }

    /** Returns an output that prints reports as text on stderr, for information shown before a prompt. */
    public Output toStderr() {
        Console swapped = new Console(
                console.in(),
                console.err(),
                console.err(),
                console.inTerminal(),
                console.errTerminal(),
                console.errTerminal(),
                console.screen());
        return new Output(swapped, OutputFormat.TABLE, verbosity, errPalette.hasColors());
    }

    public boolean isQuiet() {
        return verbosity == Verbosity.QUIET;
    }

    public boolean isVerbose() {
        return verbosity == Verbosity.VERBOSE;
    }

    /** Opens a file that the user has named. If it is stdout, later results go to stderr, apart from the data. */
    public OutputFile openFile(Path path, OutputMode mode) throws IOException {
        if (!UserPath.isStandardOutput(path)) {
            return OutputFile.open(path, mode);
        }
        stdoutIsFile = true;
        return OutputFile.of(path, console.out());
    }

    /** Prints a result, and then calls {@link #requireAllNames}. */
    public void print(CommandReport report) {
        if (stdoutIsFile) {
            if (!isQuiet()) {
                toStderr().print(report);
            }
            return;
        }
        switch (format) {
            case JSON -> console.out().println(ResultSerializer.json(report.kind(), report.data(), false));
            case YAML -> console.out().print(forStdout(ResultSerializer.yaml(report.kind(), report.data())));
            case NAME -> printNames(report);
            case MARKDOWN -> printLines(report.markdown());
            case TABLE, WIDE -> printText(report);
        }
        console.out().flush();
        requireAllNames();
    }

    /**
     * Prints like {@link #printStreamed}, but replaces the previous result on a terminal, as {@code --watch} requires.
     */
    public void printRefreshed(CommandReport report) {
        boolean humanReadable = format == OutputFormat.TABLE || format == OutputFormat.WIDE;
        if (humanReadable && console.outTerminal() && !console.screen().dumb()) {
            console.out().print(CLEAR_SCREEN);
        }
        printStreamed(report);
    }

    /** Prints one of a stream of results: JSON on one line each, YAML as documents. */
    public void printStreamed(CommandReport report) {
        switch (format) {
            case JSON -> console.out().println(ResultSerializer.json(report.kind(), report.data(), true));
            case YAML -> console.out().print("---\n" + forStdout(ResultSerializer.yaml(report.kind(), report.data())));
            case NAME -> printNames(report);
            case MARKDOWN -> console.out().println(String.join("\n", report.markdown()) + "\n");
            case TABLE, WIDE -> printText(report);
        }
        console.out().flush();
    }

    /** Prints one JSON or YAML result that consists of a list and its {@code count}, without holding the list in memory. */
    public void printList(String kind, String field, Iterator<JsonNode> items) throws IOException {
        if (format == OutputFormat.JSON) {
            ResultSerializer.jsonList(kind, field, items, console.out()::print);
        } else {
            ResultSerializer.yamlList(kind, field, items, part -> console.out().print(forStdout(part)));
        }
        console.out().flush();
    }

    private void printText(CommandReport report) {
        if (report.isNameList()) {
            printNames(report);
            return;
        }
        IntSupplier columns = console.outTerminal() ? console.screen().columns() : () -> Integer.MAX_VALUE;
        printLines(report.text(format == OutputFormat.WIDE, outPalette, columns));
    }

    /**
     * Prints one name per line, escaped on a terminal. Elsewhere, a name that cannot be one exact line is omitted,
     * because a script could not distinguish any escaped form from another name.
     */
    private void printNames(CommandReport report) {
        for (CommandReport.Name name : report.names()) {
            if (console.outTerminal()) {
                console.out().println(TerminalEscaper.escapeLine(name.text()));
            } else if (name.encoded() || BREAKS_LINE.matcher(name.text()).find()) {
                namesOmitted = true;
                warn("omitted a name that is not one line of text: " + TerminalEscaper.escapeLine(name.text()));
            } else {
                console.out().println(name.text());
            }
        }
    }

    /** Ends the command with exit code 3 if a name was omitted. */
    public void requireAllNames() {
        if (namesOmitted) {
            throw new CtlException(ExitCode.PARTIAL, "the list of names is incomplete", "use -o json");
        }
    }

    /** Prints a user's value. It is exact in a pipe or file. On a terminal, it is escaped and ends with a newline. */
    public void printValue(byte[] value) {
        if (!console.outTerminal()) {
            writeRaw(value);
        } else if (value.length > 0) {
            String text = new String(value, StandardCharsets.UTF_8);
            printLine(text.endsWith("\n") ? text.substring(0, text.length() - 1) : text);
        }
    }

    private String forStdout(String text) {
        return console.outTerminal() ? TerminalEscaper.escapeMessage(text) : text;
    }

    private void printLines(List<String> lines) {
        lines.forEach(console.out()::println);
    }

    /** Prints and flushes a line of another program's output. */
    public void printLine(String line) {
        console.out().println(TerminalEscaper.escapeMessage(line));
        console.out().flush();
    }

    /** Writes bytes unmodified. */
    public void writeRaw(byte[] bytes) {
        console.out().write(bytes, 0, bytes.length);
        console.out().flush();
    }

    /** Prints an informational message, unless {@code --quiet} is set. */
    public void info(String line) {
        info("", line);
    }

    /** @param prefix a prefix that is printed unescaped, including its color codes */
    private void info(String prefix, String line) {
        if (!isQuiet()) {
            console.err().println(prefix + TerminalEscaper.escapeMessage(line));
        }
    }

    /** Prints a prompt without a trailing newline. */
    public void prompt(String question) {
        console.err().print(TerminalEscaper.escapeMessage(question));
        console.err().flush();
    }

    /** Reports a successful step. */
    public void done(String line) {
        info(errPalette.paint("✓", TextStyle.GOOD) + " ", line);
    }

    /** Reports a failed step. The error is printed separately. */
    public void failed(String line) {
        info(errPalette.paint("✗", TextStyle.BAD) + " ", line);
    }

    /** Prints a warning, even with {@code --quiet}. */
    public void warn(String line) {
        console.err()
                .println(errPalette.paint("warning:", TextStyle.WARNING) + " " + TerminalEscaper.escapeMessage(line));
    }

    /**
     * Prints a warning that needs no action, because the problem was fixed or the error also mentions it. Suppressed by
     * {@code --quiet}.
     */
    public void warnUnlessQuiet(String line) {
        if (!isQuiet()) {
            warn(line);
        }
    }

    /** Prints a message only with {@code --verbose}. */
    public void verbose(String line) {
        if (isVerbose()) {
            console.err().println(errPalette.paint(TerminalEscaper.escapeMessage(line), TextStyle.FAINT));
        }
    }

    /** @param totalBytes the total size, or 0 if unknown */
    public ProgressBar progress(String label, long totalBytes) {
        return new ProgressBar(console, isQuiet(), label, totalBytes);
    }

    /** Starts an indeterminate progress display that shows the label, the elapsed time and the latest note. */
    public ProgressBar waiting(String label) {
        return new ProgressBar(console, isQuiet(), label, ProgressBar.INDETERMINATE);
    }
}
