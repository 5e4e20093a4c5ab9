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

    /** @param colours whether colours are allowed at all; a stream that is no terminal stays without them */
    public Output(Console console, OutputFormat format, Verbosity verbosity, boolean colours) {
        this.console = console;
        this.format = format;
        this.verbosity = verbosity;
        boolean allowed = colours && !console.screen().dumb();
        this.outPalette = allowed && console.outTerminal() ? Palette.COLOURS : Palette.NONE;
        this.errPalette = allowed && console.errTerminal() ? Palette.COLOURS : Palette.NONE;
    }

    public Console console() {
        return console;
    }

    public OutputFormat format() {
        return format;
    }

    /** The same listener, with reports as text on stderr: for what a person reads before answering a question. */
    public Output asConversation() {
        Console swapped = new Console(
                console.in(),
                console.err(),
                console.err(),
                console.inTerminal(),
                console.errTerminal(),
                console.errTerminal(),
                console.screen());
        return new Output(swapped, OutputFormat.TABLE, verbosity, errPalette.hasColours());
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

    /** As {@link #printMore}, but on a terminal it takes the place of the last one, as {@code --watch} does. */
    public void printNext(CommandReport report) {
        boolean forPeople = format == OutputFormat.TABLE || format == OutputFormat.WIDE;
        if (forPeople && console.outTerminal() && !console.screen().dumb()) {
            console.out().print(CLEAR_SCREEN);
        }
        printMore(report);
    }

    /** Prints one of a stream of results: JSON on one line each, YAML as documents. */
    public void printMore(CommandReport report) {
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
            console.out().println(console.outTerminal() ? TerminalEscaper.ofLine(name) : name);
        }
    }

    private void printLines(List<String> lines) {
        lines.forEach(console.out()::println);
    }

    /** Prints a line of another program's result as soon as it comes. */
    public void printLine(String line) {
        console.out().println(TerminalEscaper.ofMessage(line));
        console.out().flush();
    }

    /** Writes bytes as they are: a value, an exported stream. */
    public void raw(byte[] bytes) {
        console.out().write(bytes, 0, bytes.length);
        console.out().flush();
    }

    /** Tells the person what is going on; silent with {@code --quiet}. */
    public void say(String line) {
        say("", line);
    }

    /** @param sign is printed as it is, with its colour */
    private void say(String sign, String line) {
        if (!isQuiet()) {
            console.err().println(sign + TerminalEscaper.ofMessage(line));
        }
    }

    /** Asks something; the answer is read from the same line. */
    public void ask(String question) {
        console.err().print(TerminalEscaper.ofMessage(question));
        console.err().flush();
    }

    /** A step that succeeded. */
    public void done(String line) {
        say(errPalette.paint("✓", TextStyle.GOOD) + " ", line);
    }

    /** A step that failed; the error follows. */
    public void failed(String line) {
        say(errPalette.paint("✗", TextStyle.BAD) + " ", line);
    }

    /** Something the person should know though the command goes on; also with {@code --quiet}. */
    public void warn(String line) {
        console.err().println(errPalette.paint("warning:", TextStyle.WARNING) + " " + TerminalEscaper.ofMessage(line));
    }

    /**
     * A problem that needs no action, because it was fixed or the error mentions it, too; silent with {@code --quiet}.
     */
    public void remark(String line) {
        if (!isQuiet()) {
            warn(line);
        }
    }

    /** Detail for {@code --verbose}. */
    public void detail(String line) {
        if (verbosity == Verbosity.VERBOSE) {
            console.err().println(errPalette.paint(TerminalEscaper.ofMessage(line), TextStyle.FAINT));
        }
    }

    /** @param totalBytes 0 when not known */
    public ProgressBar progress(String what, long totalBytes) {
        return new ProgressBar(console, isQuiet(), what, totalBytes);
    }

    /** For a step without a measure: shows the words, the time gone by, and the latest note. */
    public ProgressBar waiting(String what) {
        return new ProgressBar(console, isQuiet(), what, ProgressBar.NO_BYTES);
    }
}
