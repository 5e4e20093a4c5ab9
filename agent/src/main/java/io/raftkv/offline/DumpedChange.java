package io.raftkv.offline;

import io.raftkv.api.kv.KeyFlags;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Condition;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.command.SessionOptions;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import java.util.Locale;

/**
 * One part of a logged command.
 *
 * @param what {@code put}, {@code delete}, {@code if_revision}, {@code if_exists}, {@code open_epoch},
 *     {@code open_session}, {@code close_session}, {@code expire_session}, {@code expire}, {@code tick},
 *     {@code enable_consul}, {@code raise_floor}, {@code prune}, or {@code transaction}, which precedes its steps.
 *     A step is named after its {@link StepType}.
 *     The revision history adds {@code enable_history}, {@code prune_history} and a {@link RangeTransactionDump}
 * @param space {@code data}, or {@code system} for the cluster's own records
 * @param sizeBytes the size of a put's value
 * @param value the value, or {@code null} unless values were requested
 * @param number the revision of a condition or expiring key, the epoch, the ID of the ending session, the floor, or
 *     the number of a transaction's steps
 * @param ttlMs the TTL of the written key or opened session
 * @param session the session to which a put attaches its key, or that a step requires
 * @param flags the flags that are written, unless they are 0
 * @param options the options of a session that is opened through the Consul API
 */
record DumpedChange(
        String what,
        String space,
        PrintableBytes key,
        Integer sizeBytes,
        PrintableBytes value,
        Long number,
        Long ttlMs,
        Long session,
        String flags,
        DumpedChange.Options options,
        String datacenter) {
    /** @param behavior {@code release} or {@code delete} */
    record Options(String behavior, long lockDelayMs, String node) {
        static Options of(SessionOptions options) {
            return new Options(
                    options.releasesKeys() ? "release" : "delete",
                    options.effectiveLockDelayMillis(),
                    PrintableBytes.of(options.nodeLabel()).text());
        }

        String text() {
            return "  behavior " + behavior + "  lock delay " + lockDelayMs + " ms  node " + node;
        }
    }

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
                put.expiry() instanceof ExpiryPolicy.Session bound ? bound.id() : null,
                KeyFlags.format(put.flags()),
                null,
                null);
    }

    static DumpedChange of(TransactionStep step, boolean values) {
        StepType type = step.type();
        boolean checksRevision = type == StepType.SET_IF_REVISION
                || type == StepType.DELETE_IF_REVISION
                || type == StepType.CHECK_REVISION;
        return new DumpedChange(
                type.name().toLowerCase(Locale.ROOT),
                PrintableBytes.spaceName(KeyNamespace.DATA),
                PrintableBytes.of(step.key()),
                type.setsValue() ? step.value().length() : null,
                type.setsValue() && values ? PrintableBytes.of(step.value()) : null,
                checksRevision ? step.revision() : null,
                null,
                step.session() == TransactionStep.NO_SESSION ? null : step.session(),
                type.setsValue() ? KeyFlags.format(step.flags()) : null,
                null,
                null);
    }

    static DumpedChange of(Command.OpenSession open) {
        Long ttlMillis = open.ttlMillis() == 0 ? null : open.ttlMillis();
        Options options = open.options() == null ? null : Options.of(open.options());
        return new DumpedChange("open_session", null, null, null, null, null, ttlMillis, null, null, options, null);
    }

    static DumpedChange of(Command.EnableConsul enable) {
        String datacenter = PrintableBytes.of(enable.datacenter()).text();
        return new DumpedChange("enable_consul", null, null, null, null, null, null, null, null, null, datacenter);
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
                null,
                null,
                null,
                null);
    }

    static DumpedChange numbered(String what, Long number) {
        return new DumpedChange(what, null, null, null, null, number, null, null, null, null, null);
    }

    String text() {
        String place =
                (space == null || space.equals("data") ? "" : " " + space) + (key == null ? "" : " " + key.text());
        return switch (what) {
            case "if_revision" -> "if" + place + " has revision " + number;
            case "if_exists" -> "if" + place + " exists";
            case "open_epoch" -> "opens epoch " + number;
            case "open_session" ->
                "opens a session " + (ttlMs == null ? "without a TTL" : "with a TTL of " + ttlMs + " ms")
                        + (options == null ? "" : options.text());
            case "close_session" -> "closes session " + number;
            case "expire_session" -> "session " + number + " expires";
            case "expire" -> "expire" + place + " if it has revision " + number;
            case "tick" -> "records the service clock";
            case "enable_consul" -> "enables the Consul API for datacenter " + datacenter;
            case "transaction" -> "transaction with " + number + (number == 1 ? " step:" : " steps:");
            case "raise_floor" -> "raises the revision floor to at least " + number;
            case "enable_history" -> "enables the revision history, or changes its limits";
            case "prune_history" -> "prunes the revision history below revision " + number;
            case "then", "else" -> what + " " + number + (number == 1 ? " operation:" : " operations:");
            case "compare_with" -> "  with " + number;
            default -> what + place + operands();
        };
    }

    private String operands() {
        return (sizeBytes == null ? "" : "  " + sizeBytes + " bytes")
                + (number == null ? "" : "  revision " + number)
                + (ttlMs == null ? "" : "  ttl " + ttlMs + " ms")
                + (session == null ? "" : "  session " + session)
                + (flags == null ? "" : "  flags " + flags)
                + (value == null ? "" : "  " + value.text());
    }
}
