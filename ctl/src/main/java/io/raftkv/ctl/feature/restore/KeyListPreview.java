package io.raftkv.ctl.feature.restore;

import java.util.ArrayList;
import java.util.List;

/**
 * A count of keys with a sample for display.
 *
 * @param shown the first keys, as text
 */
record KeyListPreview(long count, List<String> shown) {
    static final KeyListPreview NONE = new KeyListPreview(0, List.of());

    KeyListPreview {
        shown = List.copyOf(shown);
    }

    KeyListPreview with(String key) {
        List<String> more = shown;
        if (shown.size() < KeyRestoreDiff.SHOWN_MAX) {
            more = new ArrayList<>(shown);
            more.add(key);
        }
        return new KeyListPreview(count + 1, more);
    }
}
