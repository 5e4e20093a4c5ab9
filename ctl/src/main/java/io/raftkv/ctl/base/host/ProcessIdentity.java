package io.raftkv.ctl.base.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Identifies a process in a way that is safe against PID reuse.
 *
 * @param startTicks the process's start time in clock ticks since boot ({@code proc(5)}, field 22 of {@code stat})
 * @param bootId the ID of the machine boot from which the ticks are counted
 */
public record ProcessIdentity(long pid, long startTicks, String bootId) {
    private static final Path PROCESSES = Path.of("/proc");
    private static final Path BOOT_ID = PROCESSES.resolve("sys/kernel/random/boot_id");

    /** Returns the process that currently has this PID, if any. */
    public static Optional<ProcessIdentity> of(long pid) throws IOException {
        Optional<Stat> stat = Stat.read(pid);
        if (stat.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new ProcessIdentity(pid, stat.get().startTicks(), currentBootId()));
    }

    /**
     * Finds a running process whose command line contains these consecutive arguments. Paths among the arguments make
     * the match unambiguous.
     *
     * @return empty if there is no such process
     */
    public static Optional<ProcessIdentity> findByArguments(List<String> arguments) throws IOException {
        byte[] bytes = ('\0' + String.join("\0", arguments) + '\0').getBytes(StandardCharsets.UTF_8);
        String wanted = new String(bytes, StandardCharsets.ISO_8859_1);
        try (Stream<Path> processes = Files.list(PROCESSES)) {
            for (Path process : (Iterable<Path>) processes::iterator) {
                String name = process.getFileName().toString();
                if (!name.isEmpty()
                        && name.chars().allMatch(Character::isDigit)
                        && commandLine(process).contains(wanted)) {
                    Optional<ProcessIdentity> found = of(Long.parseLong(name));
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static String commandLine(Path process) {
        try {
            return Files.readString(process.resolve("cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException exited) {
            return "";
        }
    }

    /** @throws IllegalArgumentException if the line was not produced by {@link #format} */
    public static ProcessIdentity parse(String line) {
        String[] fields = line.strip().split(" ");
        if (fields.length != 3) {
            throw new IllegalArgumentException("not the identity of a process: " + line);
        }
        return new ProcessIdentity(Long.parseLong(fields[0]), Long.parseLong(fields[1]), fields[2]);
    }

    public String format() {
        return pid + " " + startTicks + " " + bootId;
    }

    /** Returns the process's state, or empty if it has exited, even if its PID has been reused. */
    public Optional<LiveProcessState> state() throws IOException {
        if (!bootId.equals(currentBootId())) {
            return Optional.empty();
        }
        return Stat.read(pid).filter(stat -> stat.startTicks() == startTicks).map(Stat::state);
    }

    /** @throws IOException if {@code proc(5)} is unavailable */
    public static ProcessIdentity ofThisProcess() throws IOException {
        return of(ProcessHandle.current().pid()).orElseThrow(() -> new IOException("/proc does not show this process"));
    }

    private static String currentBootId() throws IOException {
        return Files.readString(BOOT_ID).strip();
    }

    private record Stat(LiveProcessState state, long startTicks) {
        /** The offset of field 20 from field 3, which is the first field after the command name. */
        private static final int THREADS_AFTER_NAME = 17;

        /** The offset of field 22 from field 3. */
        private static final int START_TICKS_AFTER_NAME = 19;

        static Optional<Stat> read(long pid) throws IOException {
            String line;
            try {
                line = Files.readString(PROCESSES.resolve(pid + "/stat"));
            } catch (NoSuchFileException gone) {
                return Optional.empty();
            } catch (IOException readFailure) {
                if (Files.exists(PROCESSES.resolve(Long.toString(pid)))) {
                    throw readFailure;
                }
                return Optional.empty();
            }
            // The name is in parentheses and may itself contain spaces and parentheses, so find the last closing
            // parenthesis.
            String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
            char letter = fields[0].charAt(0);
            // The main thread may exit while other threads still hold the process's files and locks.
            boolean threadsLeft = letter == 'Z' && Integer.parseInt(fields[THREADS_AFTER_NAME]) > 1;
            if (letter == 'X' || letter == 'Z' && !threadsLeft) {
                return Optional.empty();
            }
            LiveProcessState state = letter == 'T' ? LiveProcessState.STOPPED_BY_SIGNAL : LiveProcessState.RUNNING;
            return Optional.of(new Stat(state, Long.parseLong(fields[START_TICKS_AFTER_NAME])));
        }
    }
}
