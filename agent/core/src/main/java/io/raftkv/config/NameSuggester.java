package io.raftkv.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests corrections for misspelled names. */
public final class NameSuggester {
    private static final int DISTANCE_MAX = 3;
    private static final int LENGTH_MAX = 64;

    private NameSuggester() {}

    /**
     * Returns the valid name with the smallest edit distance. A wrong section counts as one edit, so
     * {@code server.data_dir} yields {@code storage.data_dir}.
     */
    private static String to(String input, Collection<String> valid) {
        return valid.stream()
                .min(Comparator.<String>comparingInt(name -> distance(input, name))
                        .thenComparing(name -> name))
                .orElseThrow();
    }

    /** Returns a message clause that suggests the nearest valid name, or lists all names if none is close. */
    public static String hint(String input, Collection<String> valid) {
        // The input is untrusted and could be very long.
        if (input.length() <= LENGTH_MAX) {
            String nearest = to(input, valid);
            if (distance(input, nearest) <= DISTANCE_MAX) {
                return "did you mean '" + nearest + "'?";
            }
        }
        return "expected one of " + String.join(", ", valid);
    }

    /** Returns a clause that suggests a configuration key or section, or says where a setting that has no key is made. */
    static String forSetting(String input, Collection<String> valid) {
        return switch (input) {
            case "raft.zone", "raft.spare" -> "set zones and spares with raftkvctl cluster placement";
            case "etcd.enabled" -> "etcd.addr enables the etcd API; run raftkvctl etcd enable";
            default ->
                closeTo(input, valid)
                        .map(nearest -> "nearest: " + nearest)
                        .orElse("the manual's configuration.md lists all keys");
        };
    }

    /** Returns the nearest name, unless more than half of the written characters would have to change. */
    public static Optional<String> closeTo(String input, Collection<String> valid) {
        if (valid.isEmpty() || input.length() > LENGTH_MAX) {
            return Optional.empty();
        }
        int limit = Math.min(DISTANCE_MAX, input.length() / 2);
        return Optional.of(to(input, valid)).filter(name -> distance(input, name) <= limit);
    }

    private static int distance(String input, String name) {
        return Math.min(editDistance(input, name), editDistance(lastPart(input), lastPart(name)) + 1);
    }

    private static String lastPart(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    /** Counts insertions, deletions, substitutions and swaps of adjacent characters (optimal string alignment). */
    private static int editDistance(String from, String to) {
        int[] beforePrevious = new int[0];
        int[] previous = new int[to.length() + 1];
        for (int column = 0; column <= to.length(); column++) {
            previous[column] = column;
        }
        for (int row = 1; row <= from.length(); row++) {
            int[] current = new int[to.length() + 1];
            current[0] = row;
            for (int column = 1; column <= to.length(); column++) {
                int replaced = previous[column - 1] + (from.charAt(row - 1) == to.charAt(column - 1) ? 0 : 1);
                current[column] = Math.min(replaced, Math.min(previous[column], current[column - 1]) + 1);
                if (row > 1
                        && column > 1
                        && from.charAt(row - 1) == to.charAt(column - 2)
                        && from.charAt(row - 2) == to.charAt(column - 1)) {
                    current[column] = Math.min(current[column], beforePrevious[column - 2] + 1);
                }
            }
            beforePrevious = previous;
            previous = current;
        }
        return previous[to.length()];
    }
}
