package io.raftkv.linearizability;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result that a client observed. A history omits requests that definitely had no effect and returned no data. */
public sealed interface Outcome {
    /** A key's value and revision. */
    record Version(String value, long revision) {
        @Override
        public String toString() {
            return value + " (" + revision + ")";
        }
    }

    /** @param versions the keys that the read returned; a requested key that is missing here was absent */
    record Seen(Map<String, Version> versions) implements Outcome {
        @Override
        public String toString() {
            return versions.isEmpty() ? "absent" : new TreeMap<>(versions).toString();
        }
    }

    /** @param revisions the revision of each change, or 0 if none was reported, as for a delete */
    record Written(List<Long> revisions) implements Outcome {
        @Override
        public String toString() {
            return "written " + revisions;
        }
    }

    /** The condition on {@code key} failed. The key had {@code revision}, which is 0 if it was absent. */
    record Refused(String key, long revision) implements Outcome {
        /** The Consul API does not report the revision that the key had. */
        public static final long UNREPORTED = -1;

        @Override
        public String toString() {
            return "refused, " + key
                    + (revision == 0 ? " is absent" : " has " + (revision == UNREPORTED ? "changed" : revision));
        }
    }

    /** The write may take effect once, at any time after it was sent, or never. */
    record Unknown() implements Outcome {
        @Override
        public String toString() {
            return "unknown";
        }
    }
}
