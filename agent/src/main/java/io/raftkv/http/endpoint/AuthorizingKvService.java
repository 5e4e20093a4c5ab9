package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.kv.ChangesResponse;
import io.raftkv.api.kv.KeysResponse;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.http.ChunkedResponse;
import io.raftkv.http.Exchange;
import io.raftkv.http.codec.QueryParameters;
import io.raftkv.http.codec.ResponseChunk;
import io.raftkv.node.ListPage;
import io.raftkv.node.ListQuery;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.node.revision.RevisionReader;
import io.raftkv.node.revision.RevisionReaderCache;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.HistoryGrowth;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.StoredValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpField;

/**
 * Authorizes every key access by an endpoint. Permissions are checked before a key is looked up, so a denial reveals
 * nothing about the key. A denied call throws {@link ApiException} FORBIDDEN.
 */
public final class AuthorizingKvService {
    public static final String WATCHES_DISABLED =
            "watches and waiting requests are disabled on this node: watch.history is 0";
    /** The range for watches that only wait for a timeout. It contains no key, so any caller may watch it. */
    static final KeyRange NO_KEY = KeyRange.only(Bytes.EMPTY);

    private final InstrumentedKvService kv;
    private final TransactionService views;
    private final SessionService sessions;
    private final Optional<WatchHub> watches;
    private final RevisionReaderCache oldRevisions = new RevisionReaderCache();

    /** @param watches empty if watches are disabled */
    public AuthorizingKvService(
            InstrumentedKvService kv, TransactionService views, SessionService sessions, Optional<WatchHub> watches) {
        this.kv = kv;
        this.views = views;
        this.sessions = sessions;
        this.watches = watches;
    }

    CompletableFuture<Optional<StoredValue>> get(
            Caller caller, Bytes key, ReadConsistency consistency, RequestTrace trace) {
        requireReadable(caller, key);
        return kv.get(key, consistency, trace);
    }

    /** Runs a query on one view. The query must read only the given keys. */
    <T> CompletableFuture<T> getAll(
            Exchange exchange, List<Bytes> keys, ReadConsistency consistency, Function<KeySpaceReader, T> query) {
        Caller caller = exchange.caller();
        for (int i = 0; i < keys.size(); i++) {
            if (!permits(caller, Role.READ, keys.get(i))) {
                throw forbidden(caller, "keys[" + i + "]: ", Role.READ, "read");
            }
        }
        return kv.scan(exchange.memory(), consistency, query);
    }

    /** Reads a key as of a revision. The future fails as {@link RevisionReader#at} does. */
    CompletableFuture<Optional<StoredValue>> getAt(
            Exchange exchange, Bytes key, long revision, ReadConsistency consistency) {
        requireReadable(exchange.caller(), key);
        return kv.scan(
                exchange.memory(),
                consistency,
                view -> Optional.ofNullable(
                        RevisionReader.at(view, revision, KeyRange.only(key)).get(KeyNamespace.DATA, key)));
    }

    /** @return a write that took effect, or a condition that failed */
    CompletableFuture<CommandResult> write(
            Caller caller, List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
        requireWritable(caller, conditions, mutations);
        if (!Mutation.anyTimed(mutations)) {
            return kv.write(conditions, mutations, trace);
        }
        return sessions.admit(caller, mutations)
                .thenCompose(admitted -> kv.write(conditions, mutations, trace))
                .thenApply(result -> {
                    if (result instanceof CommandResult.SessionGone gone) {
                        throw SessionService.lost(gone.id());
                    }
                    return result;
                });
    }

    /**
     * Requires write access for the mutations and read access for the conditions, which reveal whether a key exists.
     */
    void requireWritable(Caller caller, List<Condition> conditions, List<Mutation> mutations) {
        if (caller.hasRole(Role.WRITE)) {
            return;
        }
        for (int i = 0; i < mutations.size(); i++) {
            if (!permits(caller, Role.WRITE, mutations.get(i).key())) {
                throw forbidden(caller, mutations.size() > 1 ? "operations[" + i + "]: " : "", Role.WRITE, "write");
            }
        }
        for (int i = 0; i < conditions.size(); i++) {
            if (!permits(caller, Role.READ, conditions.get(i).key())) {
                throw forbidden(caller, "conditions[" + i + "]: ", Role.READ, "read");
            }
        }
    }

    /** Returns false if the mutations replace so much stored data that they risk erasing the revision history. */
    CompletableFuture<Boolean> fitsInHistory(Exchange exchange, List<Mutation> mutations) {
        requireWritable(exchange.caller(), List.of(), mutations);
        Command write = new Command.Write(KeyNamespace.DATA, List.of(), mutations);
        return kv.scan(
                exchange.memory(),
                ReadConsistency.STALE,
                view -> RevisionsRecord.read(view).isEmpty()
                        || new HistoryGrowth(view).of(write) <= HistoryGrowth.BATCH_BYTES_MAX);
    }

    CompletableFuture<ListPage> list(Exchange exchange, ListQuery query, ReadConsistency consistency) {
        requireReadable(exchange.caller(), query.range(), "list");
        return kv.list(exchange.memory(), query, consistency);
    }

    /**
     * Lists keys as of a revision. The future fails as {@link RevisionReader#at} does.
     *
     * @param revision empty for the current revision, which also requires the revision history
     */
    CompletableFuture<ListPage> listAt(
            Exchange exchange, ListQuery query, Optional<Long> revision, ReadConsistency consistency) {
        requireReadable(exchange.caller(), query.range(), "list");
        return kv.scan(exchange.memory(), consistency, view -> {
            long pinned = revision.orElse(view.header().revision());
            return ListPage.read(oldRevisions.at(view, pinned, query.range()), pinned, query);
        });
    }

    /** Responds with a range of any size at one revision. If the future fails, nothing has been sent. */
    CompletableFuture<?> export(
            Exchange exchange,
            KeyRange range,
            ReadConsistency consistency,
            BiFunction<KeySpaceReader, Bytes, ResponseChunk> chunks) {
        requireReadable(exchange.caller(), range, "list");
        return kv.recordList(() -> ChunkedResponse.fromView(
                exchange,
                views,
                consistency,
                view -> chunks.apply(view, Bytes.EMPTY),
                chunks,
                Exchange.JSON,
                view -> new HttpField(
                        KeysResponse.REVISION_HEADER,
                        Long.toString(view.header().revision()))));
    }

    /** See {@link ChangePageScan#read}. */
    CompletableFuture<ChangesResponse> changes(Exchange exchange, KeyRange range, Optional<Long> after, int limit) {
        requireReadable(exchange.caller(), range, "list");
        return kv.scan(
                exchange.memory(),
                ReadConsistency.LINEARIZABLE,
                view -> new ChangePageScan(range, limit).read(view, after));
    }

    /** See {@link SessionService#millisUntil}. */
    long millisUntil(long deadline) {
        return sessions.millisUntil(deadline);
    }

    /**
     * See {@link WatchHub#revision}.
     *
     * @throws ApiException BAD_REQUEST if watches are disabled
     */
    long watchedRevision() {
        return watchHub().revision();
    }

    WatchHub watchHub() {
        return watches.orElseThrow(() -> QueryParameters.badRequest(WATCHES_DISABLED));
    }

    /** @throws ApiException UNKNOWN_PATH if watches are disabled */
    WatchSubscription watch(Caller caller, WatchRequest request, WatchSink watchSink) {
        if (!request.subject().range().equals(NO_KEY)) {
            requireReadable(caller, request.subject().range(), "watch");
        }
        return watches.orElseThrow(() -> new ApiException(ErrorCode.UNKNOWN_PATH, WATCHES_DISABLED))
                .open(request, watchSink);
    }

    public static boolean permits(Caller caller, Role role, Bytes key) {
        for (String prefix : caller.prefixesOf(role)) {
            if (key.startsWith(Bytes.utf8(prefix))) {
                return true;
            }
        }
        return false;
    }

    public static boolean permits(Caller caller, Role role, KeyRange range) {
        return caller.hasRole(role)
                || caller.prefixesOf(role).stream()
                        .anyMatch(prefix -> range.equals(range.intersect(KeyRange.prefix(Bytes.utf8(prefix)))));
    }

    private static void requireReadable(Caller caller, Bytes key) {
        if (!permits(caller, Role.READ, key)) {
            throw forbidden(caller, "", Role.READ, "read");
        }
    }

    /**
     * Requires read access to the entire range. Ranges are never filtered, because a partial result would appear
     * complete.
     */
    private static void requireReadable(Caller caller, KeyRange range, String verb) {
        if (!permits(caller, Role.READ, range)) {
            ApiException denied = forbidden(caller, "", Role.READ, verb);
            throw caller.prefixesOf(Role.READ).stream()
                    .findFirst()
                    .map(prefix -> new ApiException(
                            ErrorCode.FORBIDDEN,
                            denied.getMessage() + ": add prefix=" + prefix,
                            Map.of("denial", denied.getMessage(), "verb", verb, "prefix", prefix)))
                    .orElse(denied);
        }
    }

    private static ApiException forbidden(Caller caller, String location, Role role, String verb) {
        List<String> prefixes = caller.prefixesOf(role);
        String permits = prefixes.isEmpty() ? "not " + verb : verb + " only below " + String.join(" or ", prefixes);
        return new ApiException(ErrorCode.FORBIDDEN, location + "this token may " + permits);
    }
}
