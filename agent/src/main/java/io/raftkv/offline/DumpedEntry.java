package io.raftkv.offline;

import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandFormatException;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A log entry as printed by {@code offline wal-dump}.
 *
 * @param stampMillis the leader's timestamp in Unix milliseconds, or {@code null} if the entry has none
 * @param voters the voters in a configuration entry
 * @param nonvoters the nonvoters in a configuration entry
 * @param problem the decoding error, or {@code null} if the entry was decoded
 */
record DumpedEntry(
        long index,
        long term,
        String type,
        Long stampMillis,
        String file,
        long offset,
        long lengthBytes,
        List<DumpedChange> changes,
        List<String> voters,
        List<String> nonvoters,
        String problem) {
    static DumpedEntry of(WalEntry entry, Path file, long offset, long lengthBytes, boolean values) {
        List<DumpedChange> changes = new ArrayList<>();
        List<String> voters = List.of();
        List<String> nonvoters = List.of();
        String problem = null;
        try {
            if (entry.type() == WalEntryType.DATA) {
                for (Command command : CommandCodec.decode(entry.payload()).commands()) {
                    changes.addAll(changes(command, values));
                }
            } else if (entry.type() == WalEntryType.CONFIGURATION) {
                GroupConfiguration members = GroupConfiguration.decode(entry.payload());
                voters = members.voters().stream().map(Object::toString).toList();
                nonvoters = members.nonvoters().stream().map(Object::toString).toList();
            }
        } catch (CommandFormatException | IllegalArgumentException e) {
            problem = e.getMessage();
        }
        return new DumpedEntry(
                entry.index(),
                entry.term(),
                entry.type().name().toLowerCase(Locale.ROOT),
                entry.type() == WalEntryType.DATA ? entry.stampMillis() : null,
                file.getFileName().toString(),
                offset,
                lengthBytes,
                changes,
                voters,
                nonvoters,
                problem);
    }

    private static List<DumpedChange> changes(Command command, boolean values) {
        return command.accept(new Command.Visitor<>() {
            @Override
            public List<DumpedChange> write(Command.Write write) {
                List<DumpedChange> changes = new ArrayList<>();
                for (Condition condition : write.conditions()) {
                    changes.add(DumpedChange.of(write.space(), condition));
                }
                for (Mutation mutation : write.mutations()) {
                    changes.add(DumpedChange.of(write.space(), mutation, values));
                }
                return changes;
            }

            @Override
            public List<DumpedChange> openEpoch(Command.OpenEpoch open) {
                return List.of(DumpedChange.numbered("open_epoch", open.epoch()));
            }

            @Override
            public List<DumpedChange> openSession(Command.OpenSession open) {
                return List.of(DumpedChange.of(open));
            }

            @Override
            public List<DumpedChange> endSession(Command.EndSession end) {
                return List.of(
                        DumpedChange.numbered(end.expiredInTerm() == 0 ? "close_session" : "expire_session", end.id()));
            }

            @Override
            public List<DumpedChange> expire(Command.Expire expire) {
                return expire.keys().isEmpty()
                        ? List.of(DumpedChange.numbered("tick", null))
                        : expire.keys().stream()
                                .map(due -> DumpedChange.ofKey("expire", KeyNamespace.DATA, due.key(), due.revision()))
                                .toList();
            }

            @Override
            public List<DumpedChange> enableConsul(Command.EnableConsul enable) {
                return List.of(DumpedChange.of(enable));
            }

            @Override
            public List<DumpedChange> transaction(Command.Transaction transaction) {
                List<DumpedChange> changes = new ArrayList<>();
                changes.add(DumpedChange.numbered(
                        "transaction", (long) transaction.steps().size()));
                transaction.steps().forEach(step -> changes.add(DumpedChange.of(step, values)));
                return changes;
            }

            @Override
            public List<DumpedChange> enableHistory(Command.EnableHistory enable) {
                return List.of(DumpedChange.numbered("enable_history", null));
            }

            @Override
            public List<DumpedChange> pruneHistory(Command.PruneHistory prune) {
                return List.of(DumpedChange.numbered("prune_history", prune.floor()));
            }

            @Override
            public List<DumpedChange> rangeTransaction(Command.RangeTransaction transaction) {
                return RangeTransactionDump.of(transaction, values);
            }

            @Override
            public List<DumpedChange> prune(Command.Prune prune) {
                List<DumpedChange> changes = new ArrayList<>();
                changes.add(DumpedChange.numbered("raise_floor", prune.floor()));
                prune.records()
                        .forEach(key -> changes.add(DumpedChange.ofKey("prune", KeyNamespace.SYSTEM, key, null)));
                return changes;
            }
        });
    }

    TextOutputBuilder lines() {
        TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                .line(index + "  term " + term + "  " + type + "  "
                        + (stampMillis == null ? "" : TextOutputBuilder.time(stampMillis) + "  ") + file + " at byte "
                        + offset
                        + ", "
                        + lengthBytes + " bytes");
        changes.forEach(change -> textOutputBuilder.line("    " + change.text()));
        if (type.equals("configuration") && problem == null) {
            textOutputBuilder.line("    voters " + String.join(", ", voters)
                    + (nonvoters.isEmpty() ? "" : "  nonvoters " + String.join(", ", nonvoters)));
        }
        if (problem != null) {
            textOutputBuilder.line("    cannot be decoded: " + problem);
        }
        return textOutputBuilder;
    }
}
