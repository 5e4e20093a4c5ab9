package io.raftkv.offline;

import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandFormatException;
import io.raftkv.command.CommandGroup;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.KvStateMachine;
import io.raftkv.util.Check;
import io.raftkv.wal.WalCorruptException;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalEntryVisitor;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/** Applies WAL entries to a state in batches, as a running node does. */
final class WalReplayer implements WalEntryVisitor {
    private static final int MAX_BATCH_ENTRIES = 256;
    private static final long MAX_BATCH_BYTES = 8L << 20;

    private static final long PROGRESS_INTERVAL_ENTRIES = 10_000;

    private final KvStateMachine machine;
    private final UnaryOperator<Command> rewrite;
    private final long appliedBefore;
    private final List<CommittedEntry> run = new ArrayList<>();
    private long batchBytes;
    private LogPosition last;

    private WalReplayer(KvStateMachine machine, UnaryOperator<Command> rewrite) {
        this.machine = machine;
        this.rewrite = rewrite;
        this.last = machine.keySpace().header().applied();
        this.appliedBefore = last.index();
    }

    /**
     * Applies the entries after the state's applied index.
     *
     * @param upTo the last entry to apply; the log must be contiguous from the applied index to this entry
     */
    static StateHeader run(Disk disk, Path directory, long upTo, KvStateMachine machine) throws IOException {
        return run(disk, directory, upTo, machine, UnaryOperator.identity());
    }

    /** @param rewrite transforms each command before it is applied */
    static StateHeader run(Disk disk, Path directory, long upTo, KvStateMachine machine, UnaryOperator<Command> rewrite)
            throws IOException {
        WalReplayer replay = new WalReplayer(machine, rewrite);
        if (replay.last.index() < upTo) {
            new WalScanner(disk, directory).from(replay.last.index()).upTo(upTo).run(replay);
            replay.applyBatch();
        }
        StateHeader header = machine.skip(replay.last);
        Check.invariant(header.applied().index() == upTo, "replayed to %s, expected %s", header.applied(), upTo);
        return header;
    }

    /**
     * Applies the entries up to the last of the indexes, and returns the state hash at each. The state must not
     * be past the first.
     *
     * @param progress occasionally receives the index that the replay has reached
     */
    static Map<Long, String> hashesAt(
            Disk disk, Path directory, NavigableSet<Long> indexes, KvStateMachine machine, LongConsumer progress)
            throws IOException {
        WalReplayer replay = new WalReplayer(machine, UnaryOperator.identity());
        Map<Long, String> hashes = new TreeMap<>();
        if (indexes.first() == replay.appliedBefore) {
            hashes.put(indexes.first(), machine.keySpace().header().hash().toHex());
        }
        if (indexes.last() > replay.appliedBefore) {
            new WalScanner(disk, directory)
                    .from(replay.appliedBefore)
                    .upTo(indexes.last())
                    .run((entry, file, offset, length) -> {
                        if (entry.index() % PROGRESS_INTERVAL_ENTRIES == 0) {
                            progress.accept(entry.index());
                        }
                        replay.entry(entry, file, offset, length);
                        if (indexes.contains(entry.index())) {
                            replay.applyBatch();
                            hashes.put(
                                    entry.index(),
                                    machine.skip(replay.last).hash().toHex());
                        }
                    });
        }
        Check.invariant(hashes.size() == indexes.size(), "replayed to %s, expected %s", replay.last, indexes.last());
        return hashes;
    }

    @Override
    public void entry(WalEntry entry, Path file, long offset, long length) throws IOException {
        if (entry.index() <= appliedBefore) {
            return;
        }
        Check.invariant(entry.index() == last.index() + 1, "entry %s follows %s", entry.index(), last);
        last = new LogPosition(entry.term(), entry.index());
        if (entry.type() != WalEntryType.DATA) {
            return;
        }
        CommandGroup group;
        try {
            group = CommandCodec.decode(entry.payload());
        } catch (CommandFormatException e) {
            throw new WalCorruptException(file, offset, "entry " + entry.index() + ": " + e.getMessage());
        }
        List<Command> commands = group.commands().stream().map(rewrite).toList();
        run.add(new CommittedEntry(last, new CommandGroup(group.stampMillis(), group.clock(), commands)));
        batchBytes += length + group.loadedBytesMax();
        if (run.size() >= MAX_BATCH_ENTRIES || batchBytes >= MAX_BATCH_BYTES) {
            applyBatch();
        }
    }

    private void applyBatch() {
        if (!run.isEmpty()) {
            machine.apply(run);
            run.clear();
            batchBytes = 0;
        }
    }
}
