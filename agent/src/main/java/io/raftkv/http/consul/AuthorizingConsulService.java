package io.raftkv.http.consul;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.CommandResult;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.TransactionStep;
import io.raftkv.http.Exchange;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.http.endpoint.InstrumentedKvService;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.TransactionService;
import io.raftkv.node.expiry.SessionService;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.statemachine.Tombstones;
import io.raftkv.statemachine.TransactionEvaluator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Authorizes every key access of the Consul API. Its key endpoints have no other way to read or write keys, so they
 * cannot omit the check. A denied call throws {@link ApiException} FORBIDDEN.
 */
final class AuthorizingConsulService {
    private final InstrumentedKvService keys;
    private final TransactionService views;
    private final TransactionSubmitter submitter;
    private final ConsulResponses responses;

    AuthorizingConsulService(
            InstrumentedKvService keys, TransactionService views, SessionService sessions, ConsulResponses responses) {
        this.keys = keys;
        this.views = views;
        this.submitter = new TransactionSubmitter(views, sessions, keys);
        this.responses = responses;
    }

    /** Returns a reader of one key, which a blocking query calls repeatedly. */
    Function<ReadConsistency, CompletableFuture<IndexedRead>> reader(
            Exchange exchange, Bytes key, Function<StoredValue, byte[]> encoder) {
        if (!AuthorizingKvService.permits(exchange.caller(), Role.READ, key)) {
            throw new ApiException(ErrorCode.FORBIDDEN, "this token may not read this key");
        }
        long knownIndex = ConsulRequests.knownIndex(exchange);
        return consistency -> keys.get(key, consistency, exchange.trace())
                .thenCompose(found -> withIndex(key, found, knownIndex, encoder));
    }

    /** Returns a listing of the keys below a prefix that the caller may read. Consul filters a list instead of denying it. */
    PrefixListing listing(Caller caller, Bytes prefix, Optional<String> separator) {
        return new PrefixListing(prefix, readableParts(caller, prefix), separator, responses);
    }

    /** Runs a listing and records its metrics. */
    <T> CompletableFuture<T> recordList(Supplier<CompletableFuture<T>> listing) {
        return keys.recordList(listing);
    }

    /** Evaluates steps that only read, and passes the result and the state's revision to {@code mapper}. */
    <T> CompletableFuture<T> read(
            Exchange exchange,
            List<TransactionStep> steps,
            ReadConsistency consistency,
            BiFunction<CommandResult, Long, T> mapper) {
        requirePermitted(exchange.caller(), steps);
        Function<KeySpaceReader, T> query = view -> mapper.apply(
                TransactionEvaluator.read(view, steps), view.header().revision());
        return steps.size() > 1 || steps.stream().anyMatch(step -> step.type().coversPrefix())
                ? views.scan(exchange.memory(), consistency, query)
                : views.lookUp(consistency, query);
    }

    CompletableFuture<CommandResult> submit(Exchange exchange, List<TransactionStep> steps) {
        requirePermitted(exchange.caller(), steps);
        return submitter.submit(exchange, steps);
    }

    static boolean permits(Caller caller, TransactionStep step) {
        return AuthorizingKvService.permits(caller, step.type().writes() ? Role.WRITE : Role.READ, step.key());
    }

    private static void requirePermitted(Caller caller, List<TransactionStep> steps) {
        for (TransactionStep step : steps) {
            if (!permits(caller, step)) {
                throw new ApiException(
                        ErrorCode.FORBIDDEN,
                        "this token may not " + (step.type().writes() ? "write" : "read") + " this "
                                + (step.type().coversPrefix() ? "prefix" : "key"));
            }
        }
    }

    /** Returns the disjoint prefixes, in key order, that cover the part of a prefix that the caller may read. */
    private static List<Bytes> readableParts(Caller caller, Bytes prefix) {
        if (AuthorizingKvService.permits(caller, Role.READ, prefix)) {
            return List.of(prefix);
        }
        List<Bytes> parts = new ArrayList<>();
        for (Bytes granted :
                caller.prefixesOf(Role.READ).stream().map(Bytes::utf8).sorted().toList()) {
            if (granted.startsWith(prefix) && parts.stream().noneMatch(granted::startsWith)) {
                parts.add(granted);
            }
        }
        return parts;
    }

    /** Uses the value, which usually comes from the cache, if it determines the index. Otherwise reads a view. */
    private CompletableFuture<IndexedRead> withIndex(
            Bytes key, Optional<StoredValue> found, long knownIndex, Function<StoredValue, byte[]> encoder) {
        if (found.isPresent() && found.get().revision() >= knownIndex) {
            long index = found.get().revision();
            return CompletableFuture.completedFuture(new IndexedRead(index, index == knownIndex, found.map(encoder)));
        }
        // The first read has already waited for the requested consistency.
        return views.lookUp(ReadConsistency.STALE, view -> {
            Optional<StoredValue> value = Optional.ofNullable(view.get(KeyNamespace.DATA, key));
            long index = value.map(StoredValue::revision)
                    .orElseGet(() -> Math.max(ConsulIndex.floorOf(view), Tombstones.lastDeletion(view, key)));
            return new IndexedRead(index, ConsulIndex.of(view, index).isUnchangedSince(knownIndex), value.map(encoder));
        });
    }
}
