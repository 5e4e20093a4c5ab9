package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.command.CommandFormatException;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.offline.DumpedEntry.DumpedChange;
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
                return List.of(new DumpedChange("open_session", null, null, null, null, null, open.ttlMillis(), null));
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
                return List.of(DumpedChange.numbered("enable_consul", null));
            }

            @Override
            public List<DumpedChange> transaction(Command.Transaction transaction) {
                return transaction.steps().stream()
                        .map(step -> DumpedChange.ofKey(
                                step.type().name().toLowerCase(Locale.ROOT), KeyNamespace.DATA, step.key(), null))
                        .toList();
            }

            @Override
            public List<DumpedChange> prune(Command.Prune prune) {
                return List.of(DumpedChange.numbered("prune", prune.floor()));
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

    /**
     * One part of a logged command.
     *
     * @param what {@code put}, {@code delete}, {@code if_revision}, {@code if_exists}, {@code open_epoch},
     *     {@code open_session}, {@code close_session}, {@code expire_session}, {@code expire} or {@code tick}
     * @param space {@code data}, or {@code system} for the cluster's own records
     * @param sizeBytes the size of a put's value
     * @param value the value, or {@code null} unless values were requested
     * @param number the revision of a condition or expiring key, the epoch, or the ID of the ending session
     * @param ttlMs the TTL of the written key or opened session
     * @param session the session to which a put attaches its key
     */
    record DumpedChange(
            String what,
            String space,
            PrintableBytes key,
            Integer sizeBytes,
            PrintableBytes value,
            Long number,
            Long ttlMs,
            Long session) {

        static DumpedChange of(KeyNamespace keyNamespace, Condition condition) {
            return condition instanceof Condition.RevisionIs revision
                    ? ofKey("if_revision", keyNamespace, condition.key(), revision.revision())
                    : ofKey("if_exists", keyNamespace, condition.key(), null);
        }

        static DumpedChange of(KeyNamespace keyNamespace, Mutation mutation, boolean values) {
            if (!(mutation instanceof Mutation.Put put)) {
                return ofKey("delete", keyNamespace, mutation.key(), null);
            }
            return new DumpedChange(
                    "put",
                    PrintableBytes.spaceName(keyNamespace),
                    PrintableBytes.of(put.key()),
                    put.value().length(),
                    // Cluster records may contain secrets, even if only as hashes.
                    values && keyNamespace == KeyNamespace.DATA ? PrintableBytes.of(put.value()) : null,
                    null,
                    put.expiry() instanceof ExpiryPolicy.Ttl ttl ? ttl.millis() : null,
                    put.expiry() instanceof ExpiryPolicy.Session bound ? bound.id() : null);
        }

        static DumpedChange ofKey(String what, KeyNamespace keyNamespace, Bytes key, Long revision) {
            return new DumpedChange(
                    what,
                    PrintableBytes.spaceName(keyNamespace),
                    PrintableBytes.of(key),
                    null,
                    null,
                    revision,
                    null,
                    null);
        }

        static DumpedChange numbered(String what, Long number) {
            return new DumpedChange(what, null, null, null, null, number, null, null);
        }

        String text() {
            String place =
                    (space == null || space.equals("data") ? "" : " " + space) + (key == null ? "" : " " + key.text());
            return switch (what) {
                case "put" ->
                    "put" + place + "  " + sizeBytes + " bytes" + (ttlMs == null ? "" : "  ttl " + ttlMs + " ms")
                            + (session == null ? "" : "  session " + session)
                            + (value == null ? "" : "  " + value.text());
                case "if_revision" -> "if" + place + " has revision " + number;
                case "if_exists" -> "if" + place + " exists";
                case "open_epoch" -> "opens epoch " + number;
                case "open_session" -> "opens a session with a TTL of " + ttlMs + " ms";
                case "close_session" -> "closes session " + number;
                case "expire_session" -> "session " + number + " expires";
                case "expire" -> "expire" + place + " if it has revision " + number;
                case "tick" -> "records the service clock";
                default -> what + place;
            };
        }
    }
}
