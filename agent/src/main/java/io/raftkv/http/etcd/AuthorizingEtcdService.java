package io.raftkv.http.etcd;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyRange;
import io.raftkv.command.RangeOperation;
import io.raftkv.http.ChunkedResponse;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.EtcdError;
import io.raftkv.http.codec.GrpcStatus;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.http.etcd.proto.Etcd;
import io.raftkv.metrics.StorageOperation;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.RevisionServices;
import io.raftkv.node.TransactionService;
import io.raftkv.node.revision.RevisionReaderCache;
import io.raftkv.node.watch.ProgressRequest;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RangeTransactionEvaluator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Authorizes every key access of the etcd API. Its endpoints have no other way to read or write keys, so they cannot omit
 * the check. A denied call throws {@link ApiException} FORBIDDEN.
 */
final class AuthorizingEtcdService {
    /** The key on which Kubernetes' API servers coordinate compaction. */
    private static final KeyRange COMPACTION_KEY = KeyRange.only(Bytes.utf8("compact_rev_key"));

    /** No session can have this ID, because session IDs are revisions. */
    private static final long UNKNOWN_LEASE = -1;

    private final RevisionServices services;
    private final TransactionService transactions;
    private final InstrumentedKvService metrics;
    private final Optional<WatchHub> watches;
    private final EtcdResponses responses;
    private final RangeCounter counter = new RangeCounter();
    private final RevisionReaderCache oldRevisions = new RevisionReaderCache();
    /** The revision of the last write whose response this node has relayed, possibly before applying it. */
    private final AtomicLong relayedRevision = new AtomicLong();

    AuthorizingEtcdService(EtcdBackend backend, EtcdResponses responses) {
        this.services = backend.revisions();
        this.transactions = services.transactions();
        this.metrics = backend.keyMetrics();
        this.watches = backend.watches();
        this.responses = responses;
    }

    /** Returns the highest revision that this node may have reported to a client. */
    long knownRevision() {
        return Math.max(services.header().get().revision(), relayedRevision.get());
    }

    /** Raises {@link #knownRevision} to the revision in the leader's ETag, if this write is forwarded. */
    void trackIfForwarded(Exchange exchange) {
        exchange.onRelayed(headers -> {
            String etag = headers.get(HttpHeader.ETAG);
            if (etag != null) {
                relayedRevision.accumulateAndGet(
                        Long.parseLong(etag, etag.indexOf('"') + 1, etag.length() - 1, 10), Math::max);
            }
        });
    }

    /** Even a serializable read must see the writes that this node has acknowledged. */
    private ReadConsistency consistency(boolean serializable) {
        return serializable && services.header().get().revision() >= relayedRevision.get()
                ? ReadConsistency.STALE
                : ReadConsistency.LINEARIZABLE;
    }

    /** Responds with a range of any size. If the future fails, nothing has been sent. */
    CompletableFuture<?> list(Exchange exchange, RangeOperation.Read read, long revision, boolean serializable) {
        require(exchange.caller(), Role.READ, read.range());
        RangeListing listing = new RangeListing(read, revision, oldRevisions);
        return metrics.recordList(() -> ChunkedResponse.fromView(
                exchange,
                transactions,
                consistency(serializable),
                state -> listing.first(state, responses, counter),
                listing::next,
                GrpcStatus.CONTENT_TYPE,
                state -> Exchange.NO_BUFFERING));
    }

    /** @param requests the request for each of the transaction's operations, all of which only read */
    CompletableFuture<CommandResult.Branched> read(
            Exchange exchange, Command.RangeTransaction transaction, List<Etcd.RangeRequest> requests) {
        require(exchange.caller(), transaction);
        IdentityHashMap<RangeOperation, Long> revisions = new IdentityHashMap<>();
        transaction
                .operations()
                .forEach(read ->
                        revisions.put(read, requests.get(revisions.size()).getRevision()));
        Function<KeySpaceReader, CommandResult.Branched> query = view -> outcome(RangeTransactionEvaluator.read(
                view,
                transaction,
                read -> RangeListing.stateAt(oldRevisions, view, revisions.get(read), read.range())));
        ReadConsistency consistency =
                consistency(!requests.isEmpty() && requests.stream().allMatch(Etcd.RangeRequest::getSerializable));
        boolean scans = requests.size() + transaction.allConditions().size() > 2
                || transaction.anyOperation(read -> !read.range().isSingleKey() || revisions.get(read) > 0)
                || transaction.allConditions().stream()
                        .anyMatch(condition -> !condition.range().isSingleKey());
        return scans
                ? metrics.recordList(() -> transactions.scan(exchange.memory(), consistency, query))
                : metrics.recordUncachedGet(() -> transactions.lookUp(consistency, query));
    }

    /** Proposes a transaction. A lease of another token is treated as a lease that does not exist. */
    CompletableFuture<CommandResult.Branched> write(
            Exchange exchange, Command.RangeTransaction transaction, StorageOperation kind) {
        require(exchange.caller(), transaction);
        trackIfForwarded(exchange);
        Set<Long> leases = new HashSet<>();
        for (RangeOperation operation : transaction.operations()) {
            if (operation instanceof RangeOperation.Put put && put.session() != 0) {
                leases.add(put.session());
            }
        }
        if (leases.isEmpty()) {
            return propose(transaction, kind, exchange.trace());
        }
        return services.sessions()
                .usable(exchange.caller(), leases)
                .thenCompose(usable -> propose(
                        transaction.map(condition -> condition, operation -> restrictLease(operation, usable)),
                        kind,
                        exchange.trace()));
    }

    /** Replaces an unusable lease, so that the state machine rejects the put only if its branch runs. */
    private static RangeOperation restrictLease(RangeOperation operation, Set<Long> usable) {
        return operation instanceof RangeOperation.Put put && put.session() != 0 && !usable.contains(put.session())
                ? new RangeOperation.Put(put.key(), Bytes.EMPTY, UNKNOWN_LEASE, put.keepsValue(), false, false)
                : operation;
    }

    private CompletableFuture<CommandResult.Branched> propose(
            Command.RangeTransaction transaction, StorageOperation kind, RequestTrace trace) {
        boolean grows = transaction.anyOperation(RangeOperation.Put.class::isInstance);
        return metrics.recordWrite(kind, List.of(), trace, () -> transactions.propose(transaction, grows, trace))
                .thenApply(AuthorizingEtcdService::outcome);
    }

    CompletableFuture<CommandResult> compact(Exchange exchange, long revision) {
        require(exchange.caller(), Role.WRITE, COMPACTION_KEY);
        trackIfForwarded(exchange);
        return services.current().thenCompose(history -> {
            if (revision <= history.orElseThrow().floor()) {
                throw EtcdError.COMPACTED.exception();
            }
            if (revision > services.header().get().revision()) {
                throw EtcdError.FUTURE_REVISION.exception();
            }
            return transactions.propose(new Command.PruneHistory(revision), false, exchange.trace());
        });
    }

    WatchSubscription watch(Caller caller, WatchRequest request, WatchSink sink) {
        require(caller, Role.READ, request.subject().range());
        return watches.orElseThrow(() -> QueryParameters.badRequest(AuthorizingKvService.WATCHES_DISABLED))
                .open(request, sink);
    }

    void requestProgress(ProgressRequest request) {
        watches.orElseThrow().requestProgress(request);
    }

    private static CommandResult.Branched outcome(CommandResult result) {
        if (result instanceof CommandResult.Aborted aborted) {
            throw switch (aborted.failures().get(aborted.failures().firstKey())) {
                case KEY_ABSENT -> EtcdError.KEY_NOT_FOUND.exception();
                case SESSION_GONE -> EtcdError.LEASE_NOT_FOUND.exception();
                default ->
                    new ApiException(
                            ErrorCode.TOO_LARGE,
                            "this request would hold more than 8 MiB or change too many keys at once: use smaller ranges, a Range in key order, or a DeleteRange without prev_kv");
            };
        }
        CommandResult.Branched branched = (CommandResult.Branched) result;
        if (branched.results().isEmpty()) {
            throw new ApiException(
                    branched.puts() + branched.deletes() == 0 ? ErrorCode.OVERLOADED : ErrorCode.OUTCOME_UNKNOWN,
                    "too many transactions are returning large values at once");
        }
        return branched;
    }

    private static void require(Caller caller, Command.RangeTransaction transaction) {
        if (!caller.hasRole(Role.WRITE)) {
            transaction.allConditions().forEach(condition -> require(caller, Role.READ, condition.range()));
            transaction
                    .operations()
                    .forEach(operation ->
                            require(caller, operation.writes() ? Role.WRITE : Role.READ, operation.range()));
        }
    }

    private static void require(Caller caller, Role role, KeyRange range) {
        if (!AuthorizingKvService.permits(caller, role, range)) {
            throw EtcdError.PERMISSION_DENIED.exception();
        }
    }
}
