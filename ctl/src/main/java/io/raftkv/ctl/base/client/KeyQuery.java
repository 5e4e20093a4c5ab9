package io.raftkv.ctl.base.client;

import java.util.Optional;

/**
 * A request for one page of keys.
 *
 * @param start the inclusive lower bound, if any
 * @param end the exclusive upper bound, if any
 * @param limit the maximum number of keys
 * @param cursor the cursor from the previous page
 */
public record KeyQuery(
        Optional<String> prefix,
        Optional<String> start,
        Optional<String> end,
        boolean reverse,
        boolean values,
        boolean stale,
        int limit,
        Optional<String> cursor,
        ReadRevision revision) {
    public static KeyQuery ofPrefix(Optional<String> prefix, boolean values, int limit) {
        return new KeyQuery(
                prefix,
                Optional.empty(),
                Optional.empty(),
                false,
                values,
                false,
                limit,
                Optional.empty(),
                ReadRevision.LATEST);
    }

    public KeyQuery after(String nextCursor, int nextLimit) {
        return new KeyQuery(prefix, start, end, reverse, values, stale, nextLimit, Optional.of(nextCursor), revision);
    }

    public KeyQuery from(Optional<String> key) {
        return new KeyQuery(prefix, key, end, reverse, values, stale, limit, cursor, revision);
    }

    public KeyQuery reversed() {
        return new KeyQuery(prefix, start, end, !reverse, values, stale, limit, cursor, revision);
    }

    public KeyQuery atRevision(long exact) {
        return new KeyQuery(prefix, start, end, reverse, values, stale, limit, cursor, new ReadRevision.Exact(exact));
    }

    String target() {
        StringBuilder target = new StringBuilder("/keys?limit=").append(limit);
        prefix.ifPresent(text -> target.append("&prefix=").append(PercentEncoder.encodeQuery(text)));
        start.ifPresent(text -> target.append("&start=").append(PercentEncoder.encodeQuery(text)));
        end.ifPresent(text -> target.append("&end=").append(PercentEncoder.encodeQuery(text)));
        cursor.ifPresent(text -> target.append("&cursor=").append(PercentEncoder.encodeQuery(text)));
        if (reverse) {
            target.append("&reverse=true");
        }
        if (values) {
            target.append("&values=true");
        }
        if (stale) {
            target.append("&consistency=stale");
        }
        return target.append(revision.parameter()).toString();
    }
}
