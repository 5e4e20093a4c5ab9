package io.raftkv.http.consul;

import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.http.endpoint.AuthorizingKvService;
import io.raftkv.statemachine.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import io.raftkv.statemachine.Tombstones;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the entries or key names below a prefix from one view, together with the prefix's index. */
final class PrefixListing {
    private final Bytes prefix;
    private final Optional<String> separator;
    private final ConsulResponses responses;
    private long index;
    private String lastName;

    /** @param separator present to list only names, which end at the separator unless it is an empty string */
    PrefixListing(Bytes prefix, Optional<String> separator, ConsulResponses responses) {
        this.prefix = prefix;
        this.separator = separator;
        this.responses = responses;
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

    IndexedRead read(KeySpaceReader view, List<Bytes> parts, long knownIndex) {
        index = IndexedRead.floor(view);
        try (ListEncoder list = new ListEncoder()) {
            for (Bytes part : parts) {
                index = Math.max(index, Tombstones.lastDeletionBelow(view, part));
                view.scan(KeyNamespace.DATA, KeyRange.prefix(part), false, (key, value) -> {
                    index = Math.max(index, value.revision());
                    if (ConsulResponses.isListable(key)) {
                        add(list, key, value);
                    }
                    return true;
                });
            }
            boolean found = !list.isEmpty() || (separator.isPresent() && prefix.isEmpty());
            return IndexedRead.of(view, index, knownIndex, found ? Optional.of(list.finish()) : Optional.empty());
        }
    }

    private void add(ListEncoder list, Bytes key, StoredValue value) {
        if (separator.isEmpty()) {
            list.add(json -> responses.write(json, value.toEntry(key)));
            return;
        }
        // Keys arrive in order, so equal names are adjacent.
        String name = cut(key.toUtf8(), separator.get());
        if (!name.equals(lastName)) {
            list.add(json -> json.writeString(name));
            lastName = name;
        }
    }

    private String cut(String key, String at) {
        int found = at.isEmpty() ? -1 : key.indexOf(at, prefix.toUtf8().length());
        return found < 0 ? key : key.substring(0, found + at.length());
    }
}
