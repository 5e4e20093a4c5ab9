package io.raftkv.ctl.base.output;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntSupplier;

/**
 * Holds the three standard streams and records which of them are terminals.
 *
 * @param out a buffered UTF-8 stream that {@link Output} flushes
 * @param err a UTF-8 stream that is flushed after each line
 */
public record Console(
        InputStream in,
        PrintStream out,
        PrintStream err,
        boolean inTerminal,
        boolean outTerminal,
        boolean errTerminal,
        Console.Screen screen) {
    /**
     * Lists the streams that are terminals, as any of {@code i}, {@code o} and {@code e}. Set by the launcher, which
     * can test each stream separately.
     */
    public static final String TERMINALS_PROPERTY = "raftkvctl.terminals";

    private static final int DEFAULT_COLUMNS = 80;

    public Console(
            InputStream in,
            PrintStream out,
            PrintStream err,
            boolean inTerminal,
            boolean outTerminal,
            boolean errTerminal) {
        this(in, out, err, inTerminal, outTerminal, errTerminal, new Screen(false, () -> DEFAULT_COLUMNS));
    }

    /**
     * The capabilities of the terminal, if there is one.
     *
     * @param dumb whether the terminal lacks colors and cursor movement ({@code TERM=dumb})
     * @param columns supplies the width lazily, because querying it is slow
     */
    public record Screen(boolean dumb, IntSupplier columns) {}

    /** Returns a copy of this console for a dumb terminal. */
    public Console onDumbTerminal() {
        return new Console(in, out, err, inTerminal, outTerminal, errTerminal, new Screen(true, screen.columns()));
    }

    public static Console system() {
        String terminals = System.getProperty(TERMINALS_PROPERTY, System.console() == null ? "" : "ioe");
        return new Console(
                new BufferedInputStream(
                        // An unwrapped FileInputStream would seek, which fails on a pipe.
                        new FileInputStream(FileDescriptor.in)),
                new PrintStream(new BufferedOutputStream(new StandardOutput(), 1 << 16), false, StandardCharsets.UTF_8),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                terminals.contains("i"),
                terminals.contains("o"),
                terminals.contains("e"),
                new Screen(false, Console::terminalWidth));
    }

    /**
     * Returns the terminal width. Java has no API for it, so this runs {@code stty}, which queries its standard input.
     */
    private static int terminalWidth() {
        try {
            Process stty = new ProcessBuilder("sh", "-c", "stty size <&2 2>/dev/null")
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String size = new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
            int columns = Integer.parseInt(size.substring(size.indexOf(' ') + 1));
            return columns > 0 ? columns : DEFAULT_COLUMNS;
        } catch (IOException | NumberFormatException unavailable) {
            return DEFAULT_COLUMNS;
        }
    }

    /**
     * Writes to stdout and reports failed writes. A {@link java.io.PrintStream} would swallow them, so a full disk
     * would look like success and a command would keep running after its reader had exited.
     */
    static final class StandardOutput extends OutputStream {
        private static final Path DESCRIPTOR = Path.of("/proc/self/fd/1");

        private final OutputStream out = new FileOutputStream(FileDescriptor.out);

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        /** @throws StdoutWriteException if the write fails; unchecked so that it propagates through wrapping streams */
        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                throw new StdoutWriteException(isPipe(e), e);
            }
        }

        /**
         * Detects a broken pipe from the descriptor's type, because the error message may be localized and a pipe has
         * no other failure mode.
         */
        private static boolean isPipe(IOException problem) {
            try {
                String target = Files.readSymbolicLink(DESCRIPTOR).toString();
                return target.startsWith("pipe:") || target.startsWith("socket:");
            } catch (IOException notLinux) {
                return String.valueOf(problem.getMessage()).contains("Broken pipe");
            }
        }
    }
}
