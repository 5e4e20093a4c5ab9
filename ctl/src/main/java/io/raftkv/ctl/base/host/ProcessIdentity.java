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
 * One process, told apart from a later one that was given the same pid.
 *
 * @param startTicks clock ticks from boot to the start of the process ({@code proc(5)}, field 22 of {@code stat})
 * @param bootId the boot of this machine that the ticks count from
 */
public record ProcessIdentity(long pid, long startTicks, String bootId) {
    private static final Path PROCESSES = Path.of("/proc");
    private static final Path BOOT_ID = PROCESSES.resolve("sys/kernel/random/boot_id");

    /** @return the process that has this pid now, empty when there is none */
    public static Optional<ProcessIdentity> of(long pid) throws IOException {
        Optional<Stat> stat = Stat.read(pid);
        if (stat.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new ProcessIdentity(pid, stat.get().startTicks(), currentBootId()));
    }

    /**
     * A running process with these words one after the other in its command line; paths in them make it unmistakable.
     *
     * @return empty when there is none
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

    /** @throws IllegalArgumentException when the line was not made by {@link #format} */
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

    /** @return the state of this very process, empty when it has ended, whoever has its pid now */
    public Optional<LiveProcessState> state() throws IOException {
        if (!bootId.equals(currentBootId())) {
            return Optional.empty();
        }
        return Stat.read(pid).filter(stat -> stat.startTicks() == startTicks).map(Stat::state);
    }

    /** @throws IOException where there is no {@code proc(5)} */
    public static ProcessIdentity ofThisProcess() throws IOException {
        return of(ProcessHandle.current().pid()).orElseThrow(() -> new IOException("/proc does not show this process"));
    }

    private static String currentBootId() throws IOException {
        return Files.readString(BOOT_ID).strip();
    }

    private record Stat(LiveProcessState state, long startTicks) {
        /** Field 20, counted from field 3, the first after the command's name. */
        private static final int THREADS_AFTER_NAME = 17;

        /** Field 22, likewise. */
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
            // The name stands in parentheses and may itself contain blanks and parentheses: the last one closes it.
            String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ");
            char letter = fields[0].charAt(0);
            // Of a process with several threads, the first one may end before those that still hold its files and
            // locks.
            boolean threadsLeft = letter == 'Z' && Integer.parseInt(fields[THREADS_AFTER_NAME]) > 1;
            if (letter == 'X' || letter == 'Z' && !threadsLeft) {
                return Optional.empty();
            }
            LiveProcessState state = letter == 'T' ? LiveProcessState.STOPPED_BY_SIGNAL : LiveProcessState.RUNNING;
            return Optional.of(new Stat(state, Long.parseLong(fields[START_TICKS_AFTER_NAME])));
        }
    }
}
