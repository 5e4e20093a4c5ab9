package io.raftkv.raft;

import io.raftkv.command.Command;
import java.util.List;

/** A limit on group commits that depends on the stored data. */
@FunctionalInterface
public interface BatchLimit {
    BatchLimit NONE = (commands, unappliedBytes) -> commands.size();

    /**
     * Returns how many of the first commands may share a log entry, which is at least one. May read from the disk.
     *
     * @param unappliedBytes the encoded size of the entries in flight, plus the stored data that they may rewrite
     */
    int commandsMax(List<Command> commands, long unappliedBytes);
}
