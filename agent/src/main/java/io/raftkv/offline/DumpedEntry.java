package io.raftkv.offline;

import io.raftkv.command.Command;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandCodec.CommandFormatException;
import io.raftkv.command.Space;
import io.raftkv.offline.DumpedEntry.DumpedChange;
import io.raftkv.offline.OfflineSubcommand.Lines;
import io.raftkv.offline.StateDiff.ShownBytes;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntry.EntryType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One entry of a log, for {@code offline wal-dump}.
 *
 * @param stampMillis leader's time, milliseconds since 1970; {@code null} for an entry without one
 * @param voters and {@code nonvoters} of a configuration
 * @param problem why this program cannot decode the content, {@code null} if it can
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
            if (entry.type() == EntryType.DATA) {
                for (Command command : CommandCodec.decode(entry.payload()).commands()) {
                    changes.addAll(changes(command, values));
                }
            } else if (entry.type() == EntryType.CONFIGURATION) {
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
                entry.type() == EntryType.DATA ? entry.stampMillis() : null,
                file.getFileName().toString(),
                offset,
                lengthBytes,
                changes,
                voters,
                nonvoters,
                problem);
    }

    private static List<DumpedChange> changes(Command command, boolean values) {
        return command.accept(new Command.Cases<>() {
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
                return List.of(DumpedChange.ofEpoch(open.epoch()));
            }
        });
    }

    Lines lines() {
        Lines lines = new Lines()
                .line(index + "  term " + term + "  " + type + "  "
                        + (stampMillis == null ? "" : Lines.time(stampMillis) + "  ") + file + " at byte " + offset
                        + ", "
                        + lengthBytes + " bytes");
        changes.forEach(change -> lines.line("    " + change.text()));
        if (type.equals("configuration") && problem == null) {
            lines.line("    voters " + String.join(", ", voters)
                    + (nonvoters.isEmpty() ? "" : "  nonvoters " + String.join(", ", nonvoters)));
        }
        if (problem != null) {
            lines.line("    cannot be decoded: " + problem);
        }
        return lines;
    }

    /**
     * One part of a command in a log.
     *
     * @param what {@code put}, {@code delete}, {@code if_revision}, {@code if_exists} or {@code open_epoch}
     * @param space {@code data}, or {@code system} for the cluster's own records
     * @param sizeBytes of the value that is put
     * @param value {@code null} unless values were asked for
     * @param number the revision of a condition, or the epoch
     */
    record DumpedChange(String what, String space, ShownBytes key, Integer sizeBytes, ShownBytes value, Long number) {
        static DumpedChange of(Space space, Condition condition) {
            ShownBytes key = ShownBytes.of(condition.key());
            return condition instanceof Condition.RevisionIs revision
                    ? new DumpedChange("if_revision", ShownBytes.name(space), key, null, null, revision.revision())
                    : new DumpedChange("if_exists", ShownBytes.name(space), key, null, null, null);
        }

        static DumpedChange of(Space space, Mutation mutation, boolean values) {
            ShownBytes key = ShownBytes.of(mutation.key());
            if (mutation instanceof Mutation.Put put) {
                // Cluster records may contain secrets, even if only as hashes.
                ShownBytes value = values && space == Space.DATA ? ShownBytes.of(put.value()) : null;
                return new DumpedChange(
                        "put", ShownBytes.name(space), key, put.value().length(), value, null);
            }
            return new DumpedChange("delete", ShownBytes.name(space), key, null, null, null);
        }

        static DumpedChange ofEpoch(long epoch) {
            return new DumpedChange("open_epoch", null, null, null, null, epoch);
        }

        String text() {
            String place =
                    (space == null || space.equals("data") ? "" : " " + space) + (key == null ? "" : " " + key.text());
            return switch (what) {
                case "put" -> "put" + place + "  " + sizeBytes + " bytes" + (value == null ? "" : "  " + value.text());
                case "if_revision" -> "if" + place + " has revision " + number;
                case "if_exists" -> "if" + place + " exists";
                case "open_epoch" -> "opens epoch " + number;
                default -> what + place;
            };
        }
    }
}
