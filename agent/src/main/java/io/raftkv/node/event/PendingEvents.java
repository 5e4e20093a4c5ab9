package io.raftkv.node.event;

import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventSection;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The records that a node has not yet replicated, in the order of their arrival. Thread-safe. */
final class PendingEvents {
    private final Map<EventSection, Set<EventRecord>> sections = new EnumMap<>(EventSection.class);

    /** Adds a record that belongs in the event log. A full section drops its oldest record, as the event log would. */
    synchronized void add(EventRecord record) {
        record.section().ifPresent(section -> {
            Set<EventRecord> records = sections.computeIfAbsent(section, unused -> new LinkedHashSet<>());
            if (records.add(record) && records.size() > StoredEvents.SECTION_RECORDS_MAX) {
                records.remove(records.iterator().next());
            }
        });
    }

    synchronized List<EventRecord> peek(int limit) {
        return sections.values().stream().flatMap(Set::stream).limit(limit).toList();
    }

    synchronized void remove(List<EventRecord> replicated) {
        sections.values().forEach(records -> replicated.forEach(records::remove));
    }
}
