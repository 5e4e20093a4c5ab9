package io.raftkv.command;

/** The relation that a {@link KeyComparison} requires. The log stores the ordinal. */
public enum ComparisonOperator {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL;

    /** @param order the result of a {@code compareTo} */
    boolean accepts(int order) {
        return switch (this) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }
}
