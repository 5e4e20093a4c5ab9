package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/**
 * The content of one log entry: the commands of one group commit. They are applied in order, and each is individually
 * atomic.
 *
 * @param stampMillis the leader's wall-clock time at proposal, in epoch milliseconds. If the clock moved backward, the
 *     previous entry's timestamp is applied instead, so that timestamps never decrease
 * @param clock the leader's service clock at proposal; {@code null} in format version 1
 */
public record CommandGroup(long stampMillis, ClockReading clock, List<Command> commands) {
    public CommandGroup {
        Check.argument(stampMillis >= 0, "stamp is negative: %s", stampMillis);
        commands = List.copyOf(commands);
        Check.argument(!commands.isEmpty(), "a group carries at least one command");
        Check.argument(
                (clock != null) == needClock(commands), "a group has the service clock only with a timed command");
    }

    public CommandGroup(long stampMillis, List<Command> commands) {
        this(stampMillis, null, commands);
    }

    public static boolean needClock(List<Command> commands) {
        for (Command command : commands) {
            if (command.formatVersion() > FormatVersions.INITIAL) {
                return true;
            }
        }
        return false;
    }

    /** Returns the oldest format version that can encode all commands. */
    public int formatVersion() {
        int version = FormatVersions.INITIAL;
        for (Command command : commands) {
            version = Math.max(version, command.formatVersion());
        }
        return version;
    }

    /** Returns the sum of the commands' {@link Command#loadedBytesMax estimates}. */
    public long loadedBytesMax() {
        long bytes = 0;
        for (Command command : commands) {
            bytes += command.loadedBytesMax();
        }
        return bytes;
    }
}
