package io.raftkv.http.consul;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.http.codec.ListEncoder;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.Tombstones;
import java.util.List;
import java.util.Optional;

/**
 * Lists the entries or key names below a prefix. Equal listings have equal results on the same view.
 *
 * @param parts the disjoint prefixes, in key order, that the caller may read
 * @param separator present to list only names, which end at the separator unless it is an empty string
 */
record PrefixListing(Bytes prefix, List<Bytes> parts, Optional<String> separator, ConsulResponses responses)
        implements Listing {

    @Override
    public long index(KeySpaceReader view) {
        long index = ConsulIndex.floorOf(view);
        for (Bytes part : parts) {
            index = Math.max(index, Tombstones.lastDeletionBelow(view, part));
            index = Math.max(index, view.maxRevision(KeyNamespace.DATA, KeyRange.prefix(part)));
        }
        return index;
    }

    @Override
    public boolean allowsEmpty() {
        return separator.isPresent() && prefix.isEmpty();
    }

    @Override
    public void fill(KeySpaceReader view, ListEncoder list) {
        for (int i = 0; i < parts.size() && !list.isFull(); i++) {
            KeyRange range = list.remaining(KeyRange.prefix(parts.get(i)));
            if (separator.isPresent()) {
                addNames(view, range, separator.get(), list);
            } else {
                addEntries(view, range, list);
            }
        }
    }

    private void addEntries(KeySpaceReader view, KeyRange range, ListEncoder list) {
        view.scan(KeyNamespace.DATA, range, false, (key, value) -> {
            if (ConsulResponses.isListable(key)) {
                list.add(json -> responses.write(json, value.toEntry(key)), key.successor());
            }
            return !list.isFull();
        });
    }

    /** Visits only the first listable key of each folder. */
    private void addNames(KeySpaceReader view, KeyRange range, String cutAt, ListEncoder list) {
        int prefixLength = prefix.toUtf8().length();
        view.scanKeys(KeyNamespace.DATA, range, key -> {
            if (!ConsulResponses.isListable(key)) {
                return Optional.of(key.successor());
            }
            String text = key.toUtf8();
            int cut = cutAt.isEmpty() ? -1 : text.indexOf(cutAt, prefixLength);
            String name = cut < 0 ? text : text.substring(0, cut + cutAt.length());
            Bytes next = cut < 0 ? key.successor() : Bytes.utf8(name).endOfPrefix();
            list.add(json -> json.writeString(name), next);
            return list.isFull() ? Optional.empty() : Optional.of(next);
        });
    }
}
