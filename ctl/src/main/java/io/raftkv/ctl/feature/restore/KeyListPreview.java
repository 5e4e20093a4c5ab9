package io.raftkv.ctl.feature.restore;

import java.util.ArrayList;
import java.util.List;

/**
 * A count of keys with a sample for display.
 *
 * @param shown the first keys, as text
 */
record KeyListPreview(long count, List<String> shown) {
    /** The maximum number of keys listed per kind. */
    private static final int SHOWN_MAX = 1_000;

    static final KeyListPreview NONE = new KeyListPreview(0, List.of());

    KeyListPreview {
        shown = List.copyOf(shown);
    }

    KeyListPreview with(String key) {
        List<String> more = shown;
        if (shown.size() < SHOWN_MAX) {
            more = new ArrayList<>(shown);
            more.add(key);
        }
        return new KeyListPreview(count + 1, more);
    }
}
