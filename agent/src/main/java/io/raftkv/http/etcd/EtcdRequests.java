package io.raftkv.http.etcd;

import com.google.protobuf.ByteString;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.ComparisonOperator;
import io.raftkv.command.KeyComparison;
import io.raftkv.command.KeyField;
import io.raftkv.command.KeyRange;
import io.raftkv.command.RangeCondition;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeStep;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.endpoint.KeySizeValidator;
import io.raftkv.http.etcd.proto.Etcd;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Validates etcd's key-value requests and converts them to transactions. Invalid requests throw {@link ApiException}. */
record EtcdRequests(int keySizeBytesMax) {
    private static final int OPERATIONS_MAX = 128;
    private static final Bytes NO_END = Bytes.wrap(new byte[1]);

    static ApiException unimplemented(String feature) {
        return new ApiException(ErrorCode.METHOD_NOT_ALLOWED, "RaftKV does not support " + feature);
    }

    /** An empty end selects one key, and a zero byte selects all keys from the start. */
    static KeyRange range(ByteString key, ByteString end) {
        if (key.isEmpty()) {
            throw EtcdError.EMPTY_KEY.exception();
        }
        if (end.isEmpty()) {
            return KeyRange.only(bytes(key));
        }
        Bytes bound = bytes(end);
        return new KeyRange(bytes(key), bound.equals(NO_END) ? null : bound);
    }

    static RangeOperation.Read read(Etcd.RangeRequest request) {
        KeyField sortBy = switch (request.getSortTarget()) {
            case KEY -> KeyField.KEY;
            case VERSION -> KeyField.VERSION;
            case CREATE -> KeyField.CREATE_REVISION;
            case MOD -> KeyField.REVISION;
            case VALUE -> KeyField.VALUE;
            case UNRECOGNIZED -> throw EtcdError.INVALID_SORT.exception();
        };
        if (request.getSortOrder() == Etcd.RangeRequest.Order.UNRECOGNIZED) {
            throw EtcdError.INVALID_SORT.exception();
        }
        List<KeyComparison> filters = new ArrayList<>();
        addBounds(filters, KeyField.REVISION, request.getMinModRevision(), request.getMaxModRevision());
        addBounds(filters, KeyField.CREATE_REVISION, request.getMinCreateRevision(), request.getMaxCreateRevision());
        long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        return new RangeOperation.Read(
                range(request.getKey(), request.getRangeEnd()),
                filters,
                sortBy,
                request.getSortOrder() == Etcd.RangeRequest.Order.DESCEND,
                request.getCountOnly() ? 0 : limit,
                !request.getKeysOnly());
    }

    private static void addBounds(List<KeyComparison> filters, KeyField field, long min, long max) {
        if (min > 0) {
            filters.add(new KeyComparison(field, ComparisonOperator.GREATER, min - 1, Bytes.EMPTY));
        }
        if (max != 0 && max != Long.MAX_VALUE) {
            filters.add(new KeyComparison(field, ComparisonOperator.LESS, max + 1, Bytes.EMPTY));
        }
    }

    RangeOperation.Put put(Etcd.PutRequest request) {
        require(!request.getKey().isEmpty(), EtcdError.EMPTY_KEY);
        require(!request.getIgnoreValue() || request.getValue().isEmpty(), EtcdError.VALUE_PROVIDED);
        require(!request.getIgnoreLease() || request.getLease() == 0, EtcdError.LEASE_PROVIDED);
        Bytes key = bytes(request.getKey());
        KeySizeValidator.check(key, keySizeBytesMax);
        return new RangeOperation.Put(
                key,
                bytes(request.getValue()),
                request.getLease(),
                request.getIgnoreValue(),
                request.getIgnoreLease(),
                request.getPrevKv());
    }

    Command.RangeTransaction transaction(Etcd.TxnRequest request) {
        Command.RangeTransaction transaction = transaction(request, 0);
        if (transaction.writes() && transaction.ordersValues()) {
            throw unimplemented("ordering by value in a transaction that writes");
        }
        if (transaction.writes()
                && operations(request)
                        .anyMatch(operation -> operation.getRequestRange().getRevision() > 0)) {
            throw unimplemented("reading at a revision in a transaction that writes");
        }
        return transaction;
    }

    /** Returns the operations in the order of {@link Command.RangeTransaction#operations}. */
    static Stream<Etcd.RequestOp> operations(Etcd.TxnRequest request) {
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
                .flatMap(step -> step.hasRequestTxn() ? operations(step.getRequestTxn()) : Stream.of(step));
    }

    private Command.RangeTransaction transaction(Etcd.TxnRequest request, int level) {
        if (level > Command.RangeTransaction.NESTING_MAX) {
            throw MessageBudget.nestedTooDeeply();
        }
        Command.RangeTransaction transaction = new Command.RangeTransaction(
                request.getCompareList().stream().map(EtcdRequests::condition).toList(),
                branch(request.getSuccessList(), level),
                branch(request.getFailureList(), level));
        require(transaction.allConditions().size() <= OPERATIONS_MAX, EtcdError.TOO_MANY_OPERATIONS);
        return transaction;
    }

    /** The two branches of a nested transaction may write the same key, because only one of them runs. */
    private List<RangeStep> branch(List<Etcd.RequestOp> requested, int level) {
        require(requested.size() <= OPERATIONS_MAX, EtcdError.TOO_MANY_OPERATIONS);
        List<RangeStep> branch =
                requested.stream().map(step -> step(step, level)).toList();
        List<RangeOperation> earlier = new ArrayList<>();
        for (RangeStep step : branch) {
            List<RangeOperation> operations = step.operations();
            require(earlier.size() + operations.size() <= OPERATIONS_MAX, EtcdError.TOO_MANY_OPERATIONS);
            for (RangeOperation operation : operations) {
                earlier.forEach(other -> require(
                        !overwrites(operation, other) && !overwrites(other, operation), EtcdError.DUPLICATE_KEY));
            }
            earlier.addAll(operations);
        }
        return branch;
    }

    private static boolean overwrites(RangeOperation operation, RangeOperation other) {
        return other instanceof RangeOperation.Put put
                && operation.writes()
                && operation.range().contains(put.key());
    }

    private RangeStep step(Etcd.RequestOp step, int level) {
        return switch (step.getRequestCase()) {
            case REQUEST_RANGE -> read(step.getRequestRange());
            case REQUEST_PUT -> put(step.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(step.getRequestDeleteRange(), false);
            case REQUEST_TXN -> transaction(step.getRequestTxn(), level + 1);
            case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
        };
    }

    static RangeOperation.Delete delete(Etcd.DeleteRequest request, boolean partial) {
        return new RangeOperation.Delete(range(request.getKey(), request.getRangeEnd()), request.getPrevKv(), partial);
    }

    private static RangeCondition condition(Etcd.Compare compare) {
        ComparisonOperator operator = switch (compare.getResult()) {
            case EQUAL -> ComparisonOperator.EQUAL;
            case GREATER -> ComparisonOperator.GREATER;
            case LESS -> ComparisonOperator.LESS;
            case NOT_EQUAL -> ComparisonOperator.NOT_EQUAL;
            case UNRECOGNIZED -> throw unimplemented("this comparison operator");
        };
        KeyComparison comparison = switch (compare.getTarget()) {
            case VERSION -> new KeyComparison(KeyField.VERSION, operator, compare.getVersion(), Bytes.EMPTY);
            case CREATE ->
                new KeyComparison(KeyField.CREATE_REVISION, operator, compare.getCreateRevision(), Bytes.EMPTY);
            case MOD -> new KeyComparison(KeyField.REVISION, operator, compare.getModRevision(), Bytes.EMPTY);
            case LEASE -> new KeyComparison(KeyField.SESSION, operator, compare.getLease(), Bytes.EMPTY);
            case VALUE -> new KeyComparison(KeyField.VALUE, operator, 0, bytes(compare.getValue()));
            case UNRECOGNIZED -> throw unimplemented("this comparison target");
        };
        return new RangeCondition(range(compare.getKey(), compare.getRangeEnd()), comparison);
    }

    private static Bytes bytes(ByteString string) {
        return Bytes.wrap(string.toByteArray());
    }

    private static void require(boolean condition, EtcdError otherwise) {
        if (!condition) {
            throw otherwise.exception();
        }
    }
}
