package io.raftkv.ctl.base.output;

import java.io.PrintStream;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Displays the progress of a long-running step. It redraws one line on a terminal, prints a line every few seconds
 * elsewhere, and prints nothing in quiet mode. This class is thread-safe.
 */
public final class ProgressBar implements AutoCloseable {
    private static final long REDRAW_NANOS = Duration.ofMillis(100).toNanos();
    private static final long PLAIN_LINE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int BAR_CELLS = 12;
    private static final String ELLIPSIS = "…";
    /** The minimum label width when the statistics take up the rest of a narrow terminal. */
    private static final int MIN_LABEL_COLUMNS = 10;

    private static final String SPINNER = "|/-\\";
    private static final long SPINNER_MILLIS = 100;
    /** The total for a step that does not count bytes. */
    static final long INDETERMINATE = -1;

    private final PrintStream err;
    private final IntSupplier columns;
    private final boolean animated;
    private final boolean silent;
    private final String label;
    private final long totalBytes;
    private final long startNanos = System.nanoTime();

    private long doneBytes;
    private String note = "";
    private long lastShownNanos = startNanos;
    private boolean lineOpen;
    private int shownColumns;
    /** The usable terminal width, or 0 before the first redraw. */
    private int columnsMax;

    private boolean closed;

    ProgressBar(Console console, boolean silent, String label, long totalBytes) {
        this.err = console.err();
        this.columns = console.screen().columns();
        this.animated = console.errTerminal() && !console.screen().dumb();
        this.silent = silent;
        this.label = TerminalEscaper.escapeLine(label);
        this.totalBytes = totalBytes;
    }

    /** Returns whether a single line is redrawn in place. */
    boolean isAnimated() {
        return animated;
    }

    /** Adds {@code bytes} to the completed count. */
    public synchronized void advance(long bytes) {
        doneBytes += bytes;
        show();
    }

    /** Sets the number of completed bytes. */
    public synchronized void advanceTo(long bytes) {
        doneBytes = bytes;
        show();
    }

    /** @param note a short text to show after the statistics, such as {@code 3120 of 5000 files} */
    public synchronized void note(String note) {
        this.note = TerminalEscaper.escapeLine(note);
        show();
    }

    /** Refreshes the elapsed time and the spinner. */
    public synchronized void tick() {
        show();
    }

    private void show() {
        long now = System.nanoTime();
        if (silent || closed || now - lastShownNanos < (animated ? REDRAW_NANOS : PLAIN_LINE_NANOS)) {
            return;
        }
        lastShownNanos = now;
        String stats = stats(Duration.ofNanos(now - startNanos));
        if (animated) {
            redraw(fitToWidth(stats));
        } else {
            err.println(label + stats + noteSuffix());
        }
    }

    private String noteSuffix() {
        return note.isEmpty() ? "" : "  " + note;
    }

    /**
     * Truncates the line to the terminal width, because a wrapped line cannot be overwritten. The note is shortened
     * first, then the label.
     */
    private String fitToWidth(String stats) {
        if (columnsMax == 0) {
            columnsMax = Math.max(1, columns.getAsInt() - 1);
        }
        String prefix = totalBytes == INDETERMINATE ? spinnerFrame() : "";
        int availableColumns = columnsMax - DisplayWidth.of(prefix + stats);
        String shownLabel = label;
        if (DisplayWidth.of(label) > availableColumns) {
            shownLabel = DisplayWidth.truncate(label, Math.max(MIN_LABEL_COLUMNS, availableColumns) - 1) + ELLIPSIS;
        }
        return DisplayWidth.truncate(prefix + shownLabel + stats + noteSuffix(), columnsMax);
    }

    private String spinnerFrame() {
        long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
        return SPINNER.charAt((int) (elapsedMillis / SPINNER_MILLIS % SPINNER.length())) + " ";
    }

    /** Overwrites the current line, padding with spaces to avoid escape sequences. */
    private void redraw(String line) {
        int width = DisplayWidth.of(line);
        err.print("\r" + line + " ".repeat(Math.max(0, shownColumns - width)));
        err.flush();
        shownColumns = width;
        lineOpen = true;
    }

    private String stats(Duration elapsed) {
        StringBuilder line = new StringBuilder();
        double seconds = Math.max(elapsed.toNanos() / 1e9, 1e-3);
        double rate = doneBytes / seconds;
        if (totalBytes == INDETERMINATE) {
            return line.append("  ").append(HumanDuration.format(elapsed)).toString();
        }
        if (totalBytes > 0) {
            double fraction = Math.min(1, (double) doneBytes / totalBytes);
            int filled = (int) (fraction * BAR_CELLS);
            if (animated) {
                line.append(" [")
                        .append("#".repeat(filled))
                        .append("-".repeat(BAR_CELLS - filled))
                        .append(']');
            }
            line.append(String.format(" %3d%%", (int) (fraction * 100)));
            line.append("  ").append(HumanSize.format(doneBytes)).append('/').append(HumanSize.format(totalBytes));
        } else {
            line.append("  ").append(HumanSize.format(doneBytes));
        }
        line.append("  ").append(HumanSize.format((long) rate)).append("/s");
        if (totalBytes > doneBytes && rate > 0) {
            Duration left = Duration.ofSeconds((long) Math.ceil((totalBytes - doneBytes) / rate));
            line.append("  ETA ").append(HumanDuration.format(left));
        }
        return line.toString();
    }

    /** Clears the progress line. The caller reports the outcome. */
    @Override
    public synchronized void close() {
        closed = true;
        if (lineOpen) {
            redraw("");
            err.print("\r");
            err.flush();
            lineOpen = false;
        }
    }
}
