package io.raftkv.ctl.base.output;

import java.util.List;
import java.util.function.IntSupplier;

/** The one way for a command to speak: results to stdout in the chosen format, everything else to stderr. */
public final class Output {
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    private final Console console;
    private final OutputFormat format;
    private final Verbosity verbosity;
    private final Palette outPalette;
    private final Palette errPalette;

    /** @param colors whether colours are allowed at all; a stream that is no terminal stays without them */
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

    /** The same listener, with reports as text on stderr: for what a person reads before answering a question. */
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

    /** Prints a result. */
    public void print(CommandReport report) {
        switch (format) {
            case JSON -> console.out().println(ResultSerializer.json(report.kind(), report.data(), false));
            case YAML -> console.out().print(ResultSerializer.yaml(report.kind(), report.data()));
            case NAME -> printNames(report);
            case MARKDOWN -> printLines(report.markdown());
            case TABLE, WIDE -> printLines(text(report));
        }
        console.out().flush();
    }

    /** As {@link #printStreamed}, but on a terminal it takes the place of the last one, as {@code --watch} does. */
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
            case YAML -> console.out().print("---\n" + ResultSerializer.yaml(report.kind(), report.data()));
            case NAME -> printNames(report);
            case MARKDOWN -> console.out().println(String.join("\n", report.markdown()) + "\n");
            case TABLE, WIDE -> printLines(text(report));
        }
        console.out().flush();
    }

    private List<String> text(CommandReport report) {
        IntSupplier columns = console.outTerminal() ? console.screen().columns() : () -> Integer.MAX_VALUE;
        return report.text(format == OutputFormat.WIDE, outPalette, columns);
    }

    /** Programs get them as they are. */
    private void printNames(CommandReport report) {
        for (String name : report.names()) {
            console.out().println(console.outTerminal() ? TerminalEscaper.escapeLine(name) : name);
        }
    }

    private void printLines(List<String> lines) {
        lines.forEach(console.out()::println);
    }

    /** Prints a line of another program's result as soon as it comes. */
    public void printLine(String line) {
        console.out().println(TerminalEscaper.escapeMessage(line));
        console.out().flush();
    }

    /** Writes bytes as they are: a value, an exported stream. */
    public void writeRaw(byte[] bytes) {
        console.out().write(bytes, 0, bytes.length);
        console.out().flush();
    }

    /** Tells the person what is going on; silent with {@code --quiet}. */
    public void info(String line) {
        info("", line);
    }

    /** @param prefix is printed as it is, with its colour */
    private void info(String prefix, String line) {
        if (!isQuiet()) {
            console.err().println(prefix + TerminalEscaper.escapeMessage(line));
        }
    }

    /** Asks something; the answer is read from the same line. */
    public void prompt(String question) {
        console.err().print(TerminalEscaper.escapeMessage(question));
        console.err().flush();
    }

    /** A step that succeeded. */
    public void done(String line) {
        info(errPalette.paint("✓", TextStyle.GOOD) + " ", line);
    }

    /** A step that failed; the error follows. */
    public void failed(String line) {
        info(errPalette.paint("✗", TextStyle.BAD) + " ", line);
    }

    /** Something the person should know though the command goes on; also with {@code --quiet}. */
    public void warn(String line) {
        console.err()
                .println(errPalette.paint("warning:", TextStyle.WARNING) + " " + TerminalEscaper.escapeMessage(line));
    }

    /**
     * A problem that needs no action, because it was fixed or the error mentions it, too; silent with {@code --quiet}.
     */
    public void warnUnlessQuiet(String line) {
        if (!isQuiet()) {
            warn(line);
        }
    }

    /** Detail for {@code --verbose}. */
    public void verbose(String line) {
        if (verbosity == Verbosity.VERBOSE) {
            console.err().println(errPalette.paint(TerminalEscaper.escapeMessage(line), TextStyle.FAINT));
        }
    }

    /** @param totalBytes 0 when not known */
    public ProgressBar progress(String label, long totalBytes) {
        return new ProgressBar(console, isQuiet(), label, totalBytes);
    }

    /** For a step without a measure: shows the words, the time gone by, and the latest note. */
    public ProgressBar waiting(String label) {
        return new ProgressBar(console, isQuiet(), label, ProgressBar.INDETERMINATE);
    }
}
