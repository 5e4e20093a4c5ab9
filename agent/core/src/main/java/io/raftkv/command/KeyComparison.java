package io.raftkv.command;

/**
 * A condition on one field of a key.
 *
 * @param number the operand for a numeric field
 * @param bytes the operand for any other field
 */
public record KeyComparison(KeyField field, ComparisonOperator operator, long number, Bytes bytes) {
    public boolean holdsFor(KeyEntry entry) {
        return operator.accepts(field.compare(entry, new KeyEntry(bytes, bytes, 0, number, 0, number, number, number)));
    }

    /** An absent key has 0 in every numeric field, and no value to compare. */
    public boolean holdsForAbsentKey() {
        return field != KeyField.VALUE && holdsFor(KeyEntry.absent(Bytes.EMPTY));
    }

    boolean ordersValues() {
        return field == KeyField.VALUE
                && (operator == ComparisonOperator.GREATER || operator == ComparisonOperator.LESS);
    }
}
