package io.raftkv.ctl.client;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * A page of keys to ask for.
 *
 * @param start first key, included; @param end first key no longer included; empty for no bound
 * @param limit keys on the page
 * @param cursor from the page before
 */
public record KeyQuery(
        Optional<String> prefix,
        Optional<String> start,
        Optional<String> end,
        boolean reverse,
        boolean values,
        boolean stale,
        int limit,
        Optional<String> cursor) {
    public static KeyQuery ofPrefix(Optional<String> prefix, boolean values, int limit) {
        return new KeyQuery(prefix, Optional.empty(), Optional.empty(), false, values, false, limit, Optional.empty());
    }

    public KeyQuery after(String nextCursor, int nextLimit) {
        return new KeyQuery(prefix, start, end, reverse, values, stale, nextLimit, Optional.of(nextCursor));
    }

    String target() {
        StringBuilder target = new StringBuilder("/keys?limit=").append(limit);
        prefix.ifPresent(text -> target.append("&prefix=").append(KeyPath.query(text)));
        start.ifPresent(text -> target.append("&start=").append(KeyPath.query(text)));
        end.ifPresent(text -> target.append("&end=").append(KeyPath.query(text)));
        cursor.ifPresent(text -> target.append("&cursor=").append(KeyPath.query(text)));
        if (reverse) {
            target.append("&reverse=true");
        }
        if (values) {
            target.append("&values=true");
        }
        if (stale) {
            target.append("&consistency=stale");
        }
        return target.toString();
    }

    /** Keys in URLs: bytes that could mean something else on the way are percent-encoded. */
    static final class KeyPath {
        private static final String PLAIN_MARKS = "-_~!$&'()*+,;=:@";

        private KeyPath() {}

        /** Path of one key. Slashes stay; dots that make a whole segment do not, else a proxy would resolve them. */
        static String of(byte[] key) {
            StringBuilder path = new StringBuilder("/keys/");
            int segmentStart = 0;
            for (int i = 0; i <= key.length; i++) {
                if (i == key.length || key[i] == '/') {
                    appendSegment(path, key, segmentStart, i);
                    if (i < key.length) {
                        path.append('/');
                    }
                    segmentStart = i + 1;
                }
            }
            return path.toString();
        }

        private static void appendSegment(StringBuilder path, byte[] key, int from, int to) {
            boolean onlyDots = to - from <= 2;
            for (int i = from; i < to; i++) {
                onlyDots &= key[i] == '.';
            }
            for (int i = from; i < to; i++) {
                append(path, key[i], PLAIN_MARKS + (onlyDots ? "" : "."));
            }
        }

        /** For the value of a query parameter. */
        static String query(String text) {
            StringBuilder encoded = new StringBuilder();
            for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
                append(encoded, each, "-_.~/");
            }
            return encoded.toString();
        }

        private static void append(StringBuilder out, byte value, String plainMarks) {
            char character = (char) (value & 0xff);
            boolean alphanumeric = (character >= 'a' && character <= 'z')
                    || (character >= 'A' && character <= 'Z')
                    || (character >= '0' && character <= '9');
            if (alphanumeric || plainMarks.indexOf(character) >= 0) {
                out.append(character);
            } else {
                out.append('%')
                        .append(Character.toUpperCase(Character.forDigit(character >> 4, 16)))
                        .append(Character.toUpperCase(Character.forDigit(character & 0xf, 16)));
            }
        }
    }

    /** A key's value, the revision of its last change, and its time left to the second. */
    public record StoredEntry(byte[] value, long revision, KeyLife life) {}

    /** What must hold of a key for a write to happen. */
    public record WriteCondition(Map<String, String> headers) {
        public static final WriteCondition ALWAYS = new WriteCondition(Map.of());
        public static final WriteCondition IF_ABSENT = new WriteCondition(Map.of("If-None-Match", "*"));

        public static WriteCondition ifRevision(long revision) {
            return new WriteCondition(Map.of("If-Match", "\"" + revision + "\""));
        }
    }
}
