package io.raftkv.ctl.base.output;

import java.io.PrintStream;
import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * How far a long step is: one moving line on a terminal, a plain line every few seconds elsewhere, nothing when quiet.
 * May be told from many threads.
 */
public final class ProgressBar implements AutoCloseable {
    private static final long REDRAW_NANOS = Duration.ofMillis(100).toNanos();
    private static final long PLAIN_LINE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int BAR_CELLS = 12;
    private static final String CUT = "…";
    /** What is left of the words when the figures need the rest of a narrow terminal. */
    private static final int WORDS_COLUMNS_MIN = 10;

    private static final String WHEEL = "|/-\\";
    private static final long WHEEL_MILLIS = 100;
    /** In place of a total: there are no bytes to count. */
    static final long NO_BYTES = -1;

    private final PrintStream err;
    private final IntSupplier columns;
    private final boolean moving;
    private final boolean silent;
    private final String what;
    private final long totalBytes;
    private final long startNanos = System.nanoTime();

    private long doneBytes;
    private String note = "";
    private long lastShownNanos = startNanos;
    private boolean lineOpen;
    private int shownColumns;
    /** 0 until the first line moves. */
    private int columnsMax;

    private boolean closed;

    ProgressBar(Console console, boolean silent, String what, long totalBytes) {
        this.err = console.err();
        this.columns = console.screen().columns();
        this.moving = console.errTerminal() && !console.screen().dumb();
        this.silent = silent;
        this.what = TerminalEscaper.ofLine(what);
        this.totalBytes = totalBytes;
    }

    /** Whether it is one line that moves, and not a new one now and then. */
    boolean isMoving() {
        return moving;
    }

    /** Counts {@code bytes} more as done. */
    public synchronized void advance(long bytes) {
        doneBytes += bytes;
        show();
    }

    /** So many bytes are done by now. */
    public synchronized void reach(long bytes) {
        doneBytes = bytes;
        show();
    }

    /** @param note a few words behind the figures, e.g. {@code 3120 of 5000 files} */
    public synchronized void note(String note) {
        this.note = TerminalEscaper.ofLine(note);
        show();
    }

    /** Time went by: draws again, with the wheel a notch further. */
    public synchronized void tick() {
        show();
    }

    private void show() {
        long now = System.nanoTime();
        if (silent || closed || now - lastShownNanos < (moving ? REDRAW_NANOS : PLAIN_LINE_NANOS)) {
            return;
        }
        lastShownNanos = now;
        String figures = figures(Duration.ofNanos(now - startNanos));
        if (moving) {
            moveTo(fitting(figures));
        } else {
            err.println(what + figures + remark());
        }
    }

    private String remark() {
        return note.isEmpty() ? "" : "  " + note;
    }

    /** A moving line that wraps would be left standing at every move. The note is cut first, then the words. */
    private String fitting(String figures) {
        if (columnsMax == 0) {
            columnsMax = Math.max(1, columns.getAsInt() - 1);
        }
        String sign = totalBytes == NO_BYTES ? wheel() : "";
        int room = columnsMax - DisplayWidth.of(sign + figures);
        String words = what;
        if (DisplayWidth.of(what) > room) {
            words = DisplayWidth.cut(what, Math.max(WORDS_COLUMNS_MIN, room) - 1) + CUT;
        }
        return DisplayWidth.cut(sign + words + figures + remark(), columnsMax);
    }

    private String wheel() {
        long elapsedMillis = (System.nanoTime() - startNanos) / 1_000_000;
        return WHEEL.charAt((int) (elapsedMillis / WHEEL_MILLIS % WHEEL.length())) + " ";
    }

    /** With blanks over what stood there, which needs no escape sequence. */
    private void moveTo(String line) {
        int width = DisplayWidth.of(line);
        err.print("\r" + line + " ".repeat(Math.max(0, shownColumns - width)));
        err.flush();
        shownColumns = width;
        lineOpen = true;
    }

    private String figures(Duration elapsed) {
        StringBuilder line = new StringBuilder();
        double seconds = Math.max(elapsed.toNanos() / 1e9, 1e-3);
        double rate = doneBytes / seconds;
        if (totalBytes == NO_BYTES) {
            return line.append("  ").append(HumanDuration.of(elapsed)).toString();
        }
        if (totalBytes > 0) {
            double share = Math.min(1, (double) doneBytes / totalBytes);
            int filled = (int) (share * BAR_CELLS);
            if (moving) {
                line.append(" [")
                        .append("#".repeat(filled))
                        .append("-".repeat(BAR_CELLS - filled))
                        .append(']');
            }
            line.append(String.format(" %3d%%", (int) (share * 100)));
            line.append("  ").append(HumanSize.of(doneBytes)).append('/').append(HumanSize.of(totalBytes));
        } else {
            line.append("  ").append(HumanSize.of(doneBytes));
        }
        line.append("  ").append(HumanSize.of((long) rate)).append("/s");
        if (totalBytes > doneBytes && rate > 0) {
            Duration left = Duration.ofSeconds((long) Math.ceil((totalBytes - doneBytes) / rate));
            line.append("  ETA ").append(HumanDuration.of(left));
        }
        return line.toString();
    }

    /** Takes the moving line away; what comes next says how it ended. */
    @Override
    public synchronized void close() {
        closed = true;
        if (lineOpen) {
            moveTo("");
            err.print("\r");
            err.flush();
            lineOpen = false;
        }
    }
}
