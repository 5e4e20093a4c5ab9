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
 * The three standard streams, and which of them a person looks at.
 *
 * @param out UTF-8, buffered: {@link Output} flushes it
 * @param err UTF-8, flushed at each line
 */
public record Console(
        InputStream in,
        PrintStream out,
        PrintStream err,
        boolean inTerminal,
        boolean outTerminal,
        boolean errTerminal,
        Console.Screen screen) {
    /** Set by the launcher, which can ask for each stream: any of {@code i}, {@code o}, {@code e}. */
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
     * What the terminal can do, if there is one.
     *
     * @param dumb it only adds text at the end: no colours, no moving lines ({@code TERM=dumb})
     * @param columns asked only when needed, because it takes a moment
     */
    public record Screen(boolean dumb, IntSupplier columns) {}

    /** The same, on a terminal that only adds text at the end. */
    public Console onDumbTerminal() {
        return new Console(in, out, err, inTerminal, outTerminal, errTerminal, new Screen(true, screen.columns()));
    }

    public static Console system() {
        String terminals = System.getProperty(TERMINALS_PROPERTY, System.console() == null ? "" : "ioe");
        return new Console(
                new BufferedInputStream(
                        new FileInputStream(FileDescriptor.in)), // bare, it would seek, which no pipe can
                new PrintStream(new BufferedOutputStream(new StandardOutput(), 1 << 16), false, StandardCharsets.UTF_8),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                terminals.contains("i"),
                terminals.contains("o"),
                terminals.contains("e"),
                new Screen(false, Console::terminalWidth));
    }

    /** Java cannot ask for it; {@code stty} looks at its standard input. */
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
     * The process's stdout, which reports failed writes. A {@link java.io.PrintStream} would hide them: a full disk
     * would look like success, and a command whose reader has gone would keep working for nobody.
     */
    static final class StandardOutput extends OutputStream {
        private static final Path DESCRIPTOR = Path.of("/proc/self/fd/1");

        private final OutputStream out = new FileOutputStream(FileDescriptor.out);

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        /** @throws StdoutWriteException unchecked, so that it passes through the streams around this one */
        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                out.write(bytes, offset, length);
            } catch (IOException e) {
                throw new StdoutWriteException(isPipe(e), e);
            }
        }

        /** The system's message may be in any language; but a pipe can fail in one way only. */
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
