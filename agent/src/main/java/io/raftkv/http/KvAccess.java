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
    private final KvService kv;

    KvAccess(KvService kv) {
        this.kv = kv;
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

        /** Never filtered: a list that silently lacks keys would be taken for whole. */
        @Override
        public CompletableFuture<Page> list(ListQuery query, Consistency consistency) {
            List<String> prefixes = caller.prefixesOf(Role.READ);
            KeyRange asked = query.range();
            if (prefixes.stream()
                    .noneMatch(prefix -> asked.equals(asked.intersect(KeyRange.prefix(Bytes.utf8(prefix)))))) {
                throw refusal("", Role.READ, "list", prefixes.isEmpty() ? "" : ": add prefix=" + prefixes.get(0));
            }
            return kv.list(query, consistency);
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
