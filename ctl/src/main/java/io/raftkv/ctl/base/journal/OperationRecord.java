package io.raftkv.ctl.base.journal;

import io.raftkv.api.Json;
import io.raftkv.ctl.base.host.HostOutputRedactor;
import io.raftkv.ctl.base.journal.JournalRecord.Begun;
import io.raftkv.ctl.base.journal.JournalRecord.Ended;
import io.raftkv.ctl.base.journal.JournalRecord.Failed;
import io.raftkv.ctl.base.journal.JournalRecord.Undone;
import io.raftkv.ctl.base.output.TerminalEscaper;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The copy of an operation's journal that other administrators can read, from the cluster or from a node's host
 * ({@code agent/docs/formats/operation.md}). Its content is untrusted.
 *
 * @param cluster the ID and epoch of the cluster to which the record was written, or {@code null} on a host
 */
public record OperationRecord(int v, String cluster, List<JournalRecord> journal) {
    private static final int VERSION = 1;
    private static final int TEXT_CHARS_MAX = 400;

    /** Returns an operation's record. An operation that was completed or rolled back keeps only what is needed to show it. */
    public static OperationRecord of(Operation operation, String cluster) {
        return new OperationRecord(
                VERSION,
                cluster,
                sanitize(
                        operation.toRecords(),
                        operation
                                .ended()
                                .filter(end -> end.as() != OperationOutcome.FAILED)
                                .isEmpty()));
    }

    /** Returns a host's record, which keeps the parameters, so that any administrator can complete the closing work. */
    public static OperationRecord forHost(Operation operation) {
        return new OperationRecord(VERSION, null, sanitize(operation.toRecords(), true));
    }

    /** Returns a smaller record, from which the operation can be shown and abandoned, but not taken over. */
    public OperationRecord summary() {
        return new OperationRecord(v, cluster, sanitize(journal, false));
    }

    /** Returns the operation, or empty if the record is malformed or has an unknown version. */
    public Optional<Operation> toOperation() {
        if (v != VERSION || journal == null || !journal.stream().allMatch(OperationRecord::isComplete)) {
            return Optional.empty();
        }
        try {
            return Optional.of(Operation.of(sanitize(journal, true)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static boolean isComplete(JournalRecord record) {
        if (record instanceof Begun begun) {
            return Stream.of(
                                    begun.id(),
                                    begun.kind(),
                                    begun.title(),
                                    begun.subject(),
                                    begun.context(),
                                    begun.operator(),
                                    begun.parameters())
                            .allMatch(Objects::nonNull)
                    && Operation.ID.matcher(begun.id()).matches()
                    && !begun.steps().isEmpty();
        } else if (record instanceof Failed failed) {
            return failed.error() != null;
        }
        return record instanceof Ended ended ? ended.as() != null : record != null;
    }

    private static List<JournalRecord> sanitize(List<JournalRecord> records, boolean resumable) {
        return records.stream().map(record -> sanitize(record, resumable)).toList();
    }

    /** Makes each text one bounded line, and removes secrets from the errors of other programs. */
    private static JournalRecord sanitize(JournalRecord record, boolean resumable) {
        if (record instanceof Begun begun) {
            return sanitize(begun, resumable);
        } else if (record instanceof Failed failed) {
            return new Failed(failed.step(), redacted(failed.error()), failed.exitCode(), failed.atMillis());
        } else if (record instanceof Undone undone) {
            return new Undone(undone.step(), undone.undone(), redacted(undone.remark()), undone.atMillis());
        } else if (record instanceof Ended ended) {
            return new Ended(ended.as(), redacted(ended.remark()), ended.atMillis());
        }
        return record;
    }

    private static Begun sanitize(Begun begun, boolean resumable) {
        OperatorIdentity operator = begun.operator();
        List<String> descriptions = IntStream.rangeClosed(1, begun.steps().size())
                .mapToObj(step -> line(begun.description(step)))
                .toList();
        return new Begun(
                begun.formatVersion(),
                begun.id(),
                line(begun.kind()),
                line(begun.title()),
                line(begun.subject()),
                line(begun.context()),
                line(begun.clusterId()),
                new OperatorIdentity(
                        line(operator.user()), line(operator.sudoUser()), line(operator.host()), line(operator.from())),
                line(begun.program()),
                begun.atMillis(),
                resumable ? begun.parameters() : Json.mapper().createObjectNode(),
                resumable ? begun.steps().stream().map(OperationRecord::line).toList() : descriptions,
                resumable ? descriptions : List.of(),
                null, // The parent command would be printed as advice.
                begun.epoch());
    }

    private static String redacted(String text) {
        return text == null ? null : line(HostOutputRedactor.of(line(text)));
    }

    private static String line(String text) {
        if (text == null) {
            return null;
        }
        String escaped = TerminalEscaper.escapeLine(text);
        return escaped.codePointCount(0, escaped.length()) <= TEXT_CHARS_MAX
                ? escaped
                : escaped.substring(0, escaped.offsetByCodePoints(0, TEXT_CHARS_MAX - 1)) + "…";
    }
}
