package io.raftkv.http.consul;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyEntry;
import io.raftkv.command.KeyNamespace;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.statemachine.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.statemachine.Tombstones;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects the entries or key names below a prefix from one view, together with the prefix's index. */
final class PrefixListing {
    /** A list is never truncated, so a longer one fails. It exists in memory three times while it is encoded. */
    private static final long BYTES_MAX =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final int ENTRY_OVERHEAD_BYTES = 128;

    private final Bytes prefix;
    private final Optional<String> separator;
    private final List<KeyEntry> entries = new ArrayList<>();
    private final Set<String> names = new LinkedHashSet<>();
    private long index;
    private long bytes;

    /** @param separator present to list only names, which end at the separator unless it is an empty string */
    PrefixListing(Bytes prefix, Optional<String> separator) {
        this.prefix = prefix;
        this.separator = separator;
    }

    /** Returns the disjoint prefixes, in key order, that cover the part of a prefix that the caller may read. */
    static List<Bytes> readableParts(Caller caller, Bytes prefix) {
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

    IndexedRead read(KeySpaceReader view, List<Bytes> parts, long knownIndex, ConsulResponses responses) {
        index = IndexedRead.floor(view);
        for (Bytes part : parts) {
            index = Math.max(index, Tombstones.lastDeletionBelow(view, part));
            view.scan(KeyNamespace.DATA, KeyRange.prefix(part), false, this::add);
        }
        Optional<byte[]> body = Optional.empty();
        if (!entries.isEmpty()) {
            body = Optional.of(responses.entries(entries));
        } else if (!names.isEmpty() || (separator.isPresent() && prefix.isEmpty())) {
            body = Optional.of(Json.bytes(names));
        }
        return IndexedRead.of(view, index, knownIndex, body);
    }

    private boolean add(Bytes key, StoredValue value) {
        index = Math.max(index, value.revision());
        if (!ConsulResponses.isListable(key)) {
            return true;
        }
        if (separator.isEmpty()) {
            entries.add(value.toEntry(key));
            bytes += ENTRY_OVERHEAD_BYTES + key.length() + value.value().length() / 3L * 4;
        } else if (names.add(cut(key.toUtf8(), separator.get()))) {
            bytes += ENTRY_OVERHEAD_BYTES / 4 + key.length();
        }
        if (bytes > BYTES_MAX) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "the list is larger than " + (BYTES_MAX >> 20)
                            + " MiB: use a longer prefix, or raftkvctl kv export");
        }
        return true;
    }

    private String cut(String key, String at) {
        int found = at.isEmpty() ? -1 : key.indexOf(at, prefix.toUtf8().length());
        return found < 0 ? key : key.substring(0, found + at.length());
    }
}
