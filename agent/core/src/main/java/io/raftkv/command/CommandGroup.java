package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/**
 * The content of one log entry: the commands of one group commit, applied in order, each atomic by itself.
 *
 * @param stampMillis the leader's clock when it proposed the entry, milliseconds since 1970; apply raises it to the
 *     previous entry's stamp where the clock went back, so that stamps never decrease along the log
 * @param clock the leader's service clock at that moment; {@code null} unless a command {@link Command#isTimed is timed}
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
            if (command.isTimed()) {
                return true;
            }
        }
        return false;
    }
}
