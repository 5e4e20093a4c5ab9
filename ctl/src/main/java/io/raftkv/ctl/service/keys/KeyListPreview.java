package io.raftkv.ctl.service.keys;

import io.raftkv.ctl.base.output.Cell;
import java.util.ArrayList;
import java.util.List;

/**
 * A count of keys with a sample for display.
 *
 * @param shown the first keys, as text
 */
public record KeyListPreview(long count, List<String> shown) {
    /** The maximum number of keys listed per kind. */
    private static final int SHOWN_MAX = 1_000;

    private static final int NAMED_MAX = 20;

    public static final KeyListPreview NONE = new KeyListPreview(0, List.of());

    public KeyListPreview {
        shown = List.copyOf(shown);
    }

    /** Formats the first keys on one line, with control characters escaped. */
    public String names() {
        List<String> named = shown.subList(0, Math.min(NAMED_MAX, shown.size()));
        long more = count - named.size();
        return Cell.of(String.join(", ", named)).text() + (more > 0 ? " and " + more + " more" : "");
    }

    /** Formats the count and the first keys, such as {@code 2 deleted keys: app/a, app/b}. */
    public String describe(String adjective) {
        return count + " " + adjective + (count == 1 ? " key: " : " keys: ") + names();
    }

    /** Adds a line with the label and the {@link #describe description}, unless there are no keys. */
    public void addLine(List<String> lines, String label, String adjective) {
        if (count > 0) {
            lines.add(label + describe(adjective));
        }
    }

    public KeyListPreview with(byte[] key) {
        List<String> more = shown;
        if (shown.size() < SHOWN_MAX) {
            more = new ArrayList<>(shown);
            more.add(KeyRecord.text(key));
        }
        return new KeyListPreview(count + 1, more);
    }
}
