package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command.Condition;
import io.raftkv.command.Command.Mutation;
import io.raftkv.command.CommandResult;
import io.raftkv.node.KvService;
import io.raftkv.node.watch.Receiver;
import io.raftkv.node.watch.Receiver.Subscription;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.Watches;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.store.KeyRange;
import io.raftkv.store.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The only way from an endpoint to the keys: nothing reaches one without naming who asks. Rights are checked before a key is
 * looked up, so a refusal says nothing about it.
 */
final class KvAccess {
    static final String WATCHES_OFF = "watches and waiting are switched off on this node: watch.history is 0";

    private final KvService kv;
    private final Optional<Watches> watches;

    /** @param watches empty if they are switched off */
    KvAccess(KvService kv, Optional<Watches> watches) {
        this.kv = kv;
        this.watches = watches;
    }

    /** See {@link Watches#revision}; empty if watches are switched off. */
    Optional<Long> watchedRevision() {
        return watches.map(Watches::revision);
    }

    /** @throws ApiException FORBIDDEN unless the caller may read the whole range; UNKNOWN_PATH if watches are off */
    Subscription watch(Caller caller, WatchRequest request, Receiver receiver) {
        new Restricted(kv, caller).requireReadable(request.subject().range(), "watch");
        return watches.orElseThrow(() -> new ApiException(ErrorCode.UNKNOWN_PATH, WATCHES_OFF))
                .open(request, receiver);
    }

    /** The keys as this caller may use them. Its calls throw {@link ApiException} FORBIDDEN for all others. */
    KvService as(Caller caller) {
        return caller.has(Role.WRITE) ? kv : new Restricted(kv, caller);
    }

    private record Restricted(KvService kv, Caller caller) implements KvService {
        @Override
        public CompletableFuture<Optional<StoredValue>> get(Bytes key, Consistency consistency, RequestTrace trace) {
            if (!may(Role.READ, key)) {
                throw refusal("", Role.READ, "read", "");
            }
            return kv.get(key, consistency, trace);
        }

        /** A condition tells whether its key exists, so it is a read. */
        @Override
        public CompletableFuture<CommandResult> write(
                List<Condition> conditions, List<Mutation> mutations, RequestTrace trace) {
            for (int i = 0; i < mutations.size(); i++) {
                if (!may(Role.WRITE, mutations.get(i).key())) {
                    throw refusal(mutations.size() > 1 ? "operations[" + i + "]: " : "", Role.WRITE, "write", "");
                }
            }
            for (int i = 0; i < conditions.size(); i++) {
                if (!may(Role.READ, conditions.get(i).key())) {
                    throw refusal("conditions[" + i + "]: ", Role.READ, "read", "");
                }
            }
            return kv.write(conditions, mutations, trace);
        }

        @Override
        public CompletableFuture<Page> list(ListQuery query, Consistency consistency) {
            requireReadable(query.range(), "list");
            return kv.list(query, consistency);
        }

        /** A range is never filtered: one that silently lacks keys would be taken for whole. */
        void requireReadable(KeyRange asked, String verb) {
            List<String> prefixes = caller.prefixesOf(Role.READ);
            if (prefixes.stream()
                    .noneMatch(prefix -> asked.equals(asked.intersect(KeyRange.prefix(Bytes.utf8(prefix)))))) {
                throw refusal("", Role.READ, verb, prefixes.isEmpty() ? "" : ": add prefix=" + prefixes.get(0));
            }
        }

        private boolean may(Role role, Bytes key) {
            return caller.has(role)
                    || caller.prefixesOf(role).stream().anyMatch(prefix -> key.startsWith(Bytes.utf8(prefix)));
        }

        private ApiException refusal(String where, Role role, String verb, String advice) {
            List<String> prefixes = caller.prefixesOf(role);
            String may = prefixes.isEmpty() ? "not " + verb : verb + " only below " + String.join(" or ", prefixes);
            return new ApiException(ErrorCode.FORBIDDEN, where + "this token may " + may + advice);
        }
    }
}
