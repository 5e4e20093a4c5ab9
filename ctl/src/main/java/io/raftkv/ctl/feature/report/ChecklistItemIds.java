package io.raftkv.ctl.feature.report;

import java.util.Iterator;

/** Lists the checklist item IDs for help and shell completion. */
final class ChecklistItemIds implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
        return ChecklistItem.ids().iterator();
    }
}
