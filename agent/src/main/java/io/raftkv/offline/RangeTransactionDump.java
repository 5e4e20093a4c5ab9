package io.raftkv.offline;

import io.raftkv.command.Command;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyComparison;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeCondition;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Lists a transaction's conditions, followed by its {@code then} and {@code else} branches. */
final class RangeTransactionDump {
    private final List<DumpedChange> parts = new ArrayList<>();
    private final boolean values;

    private RangeTransactionDump(boolean values) {
        this.values = values;
    }

    static List<DumpedChange> of(Command.RangeTransaction transaction, boolean values) {
        RangeTransactionDump dump = new RangeTransactionDump(values);
        dump.addTransaction(transaction);
        return dump.parts;
    }

    private void addTransaction(Command.RangeTransaction transaction) {
        transaction.conditions().forEach(this::addCondition);
        addBranch("then", transaction.success());
        addBranch("else", transaction.failure());
    }

    private void addCondition(RangeCondition condition) {
        KeyComparison comparison = condition.comparison();
        addRange(
                ("compare_" + comparison.field() + "_" + comparison.operator()).toLowerCase(Locale.ROOT),
                condition.range());
        if (comparison.field() != KeyField.VALUE) {
            parts.add(DumpedChange.numbered("compare_with", comparison.number()));
        }
    }

    private void addBranch(String name, List<RangeStep> steps) {
        if (!steps.isEmpty()) {
            parts.add(DumpedChange.numbered(name, (long) steps.size()));
        }
        for (RangeStep step : steps) {
            if (step instanceof Command.RangeTransaction nested) {
                parts.add(DumpedChange.numbered("begin_nested", null));
                addTransaction(nested);
                parts.add(DumpedChange.numbered("end_nested", null));
            } else if (!(step instanceof RangeOperation.Put put)) {
                RangeOperation operation = (RangeOperation) step;
                addRange(operation.writes() ? "delete" : "get", operation.range());
            } else if (put.keepsValue()) {
                addRange("put_same_value", put.range());
            } else {
                ExpiryPolicy expiry = put.session() > 0 ? new ExpiryPolicy.Session(put.session()) : null;
                parts.add(DumpedChange.of(KeyNamespace.DATA, new Mutation.Put(put.key(), put.value(), expiry), values));
            }
        }
    }

    private void addRange(String what, KeyRange range) {
        parts.add(DumpedChange.ofKey(
                range.isSingleKey() ? what : what + "_from", KeyNamespace.DATA, range.start(), null));
        if (!range.isSingleKey() && range.end() != null) {
            parts.add(DumpedChange.ofKey("range_end", KeyNamespace.DATA, range.end(), null));
        }
    }
}
