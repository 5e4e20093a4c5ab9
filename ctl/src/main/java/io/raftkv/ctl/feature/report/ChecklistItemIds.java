package io.raftkv.ctl.feature.report;

import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** Lists the checklist item IDs for help and shell completion. */
final class ChecklistItemIds implements Iterable<String> {
    List<String> all() {
        return Stream.of(ChecklistItem.values()).map(ChecklistItem::toString).toList();
    }

    @Override
    public Iterator<String> iterator() {
        return all().iterator();
    }
}
