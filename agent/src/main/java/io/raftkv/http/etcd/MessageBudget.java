package io.raftkv.http.etcd;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.QueryParameters;

/**
 * Bounds the fields and the depth of one request before it is built in memory. Two bytes can encode a field that takes a
 * hundred bytes of heap, or another level of the stack.
 */
final class MessageBudget {
    /** The largest valid transaction has about 5,000. */
    private static final int FIELDS_MAX = 8192;

    /** Each transaction takes two levels of messages, and so does the innermost operation. */
    private static final int DEPTH_MAX = 2 * Command.RangeTransaction.NESTING_MAX + 2;

    private int fields;

    /** @param depth 0 for a field of the request itself */
    void countField(int depth) {
        if (depth > DEPTH_MAX) {
            throw nestedTooDeeply();
        }
        if (++fields > FIELDS_MAX) {
            throw EtcdError.TOO_MANY_OPERATIONS.exception();
        }
    }

    static ApiException nestedTooDeeply() {
        return QueryParameters.badRequest(
                "transactions can be nested only " + Command.RangeTransaction.NESTING_MAX + " levels deep");
    }
}
