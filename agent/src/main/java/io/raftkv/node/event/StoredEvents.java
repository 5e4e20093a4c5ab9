package io.raftkv.node.event;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.raftkv.api.Json;
import io.raftkv.api.event.EventLogGap;
import io.raftkv.api.event.EventRecord;
import io.raftkv.api.event.EventSection;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.util.Checksum;
import io.raftkv.util.InvariantViolation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Lays out the event log in the system key space and enforces its limits. A key is derived from the record, so storing a
 * record twice has no effect. The limits are computed from the keys, so they hold across restarts and elections.
 */
record StoredEvents(KeySpaceReader state, UUID clusterId) {
    static final int SECTION_RECORDS_MAX = 2048;
    static final int HOURLY_RECORDS_MAX = 300;
    static final int RECORD_BYTES_MAX = 4096;

    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final ObjectWriter CANONICAL_JSON =
            Json.mapper().writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    /** The unit of rate limiting within a section. */
    private record NodeHour(String node, long startMillis) {
        static NodeHour of(String key) {
            long millis = millisOf(key);
            return new NodeHour(key.split("/", 5)[4], millis - millis % HOUR_MILLIS);
        }
    }

    /** Returns the mutations that store the new records and delete the oldest records of full sections. */
    List<Mutation> mutationsFor(List<EventRecord> records) {
        List<Mutation> mutations = new ArrayList<>();
        for (EventSection section : EventSection.values()) {
            List<EventRecord> candidates = records.stream()
                    .filter(record -> record.clusterId().equals(clusterId)
                            && record.section().equals(Optional.of(section)))
                    .toList();
            if (!candidates.isEmpty()) {
                mutations.addAll(mutationsFor(section, candidates));
            }
        }
        return mutations;
    }

    private List<Mutation> mutationsFor(EventSection section, List<EventRecord> candidates) {
        NavigableSet<String> keys = keys(section);
        Map<NodeHour, Integer> counts = countByHour(keys);
        Map<String, Mutation> mutations = new TreeMap<>();
        for (EventRecord record : candidates) {
            byte[] value = encode(record);
            String key = key(section, record, value);
            if (value.length <= RECORD_BYTES_MAX
                    && !keys.contains(key)
                    && counts.merge(NodeHour.of(key), 1, Integer::sum) <= HOURLY_RECORDS_MAX) {
                keys.add(key);
                mutations.put(key, new Mutation.Put(Bytes.utf8(key), Bytes.wrap(value)));
            }
        }
        while (keys.size() > SECTION_RECORDS_MAX) {
            String oldest = keys.pollFirst();
            if (mutations.remove(oldest) == null) {
                mutations.put(oldest, new Mutation.Delete(Bytes.utf8(oldest)));
            }
        }
        return List.copyOf(mutations.values());
    }

    /** Returns whether the record belongs in the event log and is not stored. */
    boolean lacks(EventRecord record) {
        return record.clusterId().equals(clusterId)
                && record.section()
                        .filter(section ->
                                state.get(KeyNamespace.SYSTEM, Bytes.utf8(key(section, record, encode(record))))
                                        == null)
                        .isPresent();
    }

    /** Returns this cluster's records, in no particular order. */
    List<EventRecord> since(Instant time) {
        List<EventRecord> records = new ArrayList<>();
        for (EventSection section : EventSection.values()) {
            state.scan(KeyNamespace.SYSTEM, range(section), false, (key, stored) -> {
                if (!Instant.ofEpochMilli(millisOf(key.toUtf8())).isBefore(time)) {
                    decode(stored.value())
                            .filter(record -> record.clusterId().equals(clusterId))
                            .ifPresent(records::add);
                }
                return true;
            });
        }
        return records;
    }

    List<EventLogGap> gaps() {
        List<EventLogGap> gaps = new ArrayList<>();
        for (EventSection section : EventSection.values()) {
            NavigableSet<String> keys = keys(section);
            if (keys.size() >= SECTION_RECORDS_MAX) {
                gaps.add(new EventLogGap(
                        0,
                        millisOf(keys.first()),
                        "only the newest " + SECTION_RECORDS_MAX + " " + section.contents() + " are kept"));
            }
            countByHour(keys).forEach((hour, count) -> {
                if (count >= HOURLY_RECORDS_MAX) {
                    gaps.add(new EventLogGap(
                            hour.startMillis(),
                            hour.startMillis() + HOUR_MILLIS,
                            hour.node() + " reached the limit of " + HOURLY_RECORDS_MAX + " " + section.contents()
                                    + " per hour"));
                }
            });
        }
        return gaps;
    }

    private NavigableSet<String> keys(EventSection section) {
        NavigableSet<String> keys = new TreeSet<>();
        state.scan(KeyNamespace.SYSTEM, range(section), false, (key, stored) -> {
            keys.add(key.toUtf8());
            return true;
        });
        return keys;
    }

    private static Map<NodeHour, Integer> countByHour(Set<String> keys) {
        Map<NodeHour, Integer> counts = new LinkedHashMap<>();
        keys.forEach(key -> counts.merge(NodeHour.of(key), 1, Integer::sum));
        return counts;
    }

    private static String prefix(EventSection section) {
        return "event/" + section.name().toLowerCase(Locale.ROOT) + "/";
    }

    private static KeyRange range(EventSection section) {
        return KeyRange.prefix(Bytes.utf8(prefix(section)));
    }

    private static String key(EventSection section, EventRecord record, byte[] value) {
        return String.format(
                Locale.ROOT,
                "%s%019d/%s/%s",
                prefix(section),
                record.time().toEpochMilli(),
                Checksum.of(value),
                record.node());
    }

    private static long millisOf(String key) {
        return Long.parseLong(key.split("/", 4)[2]);
    }

    private static byte[] encode(EventRecord record) {
        try {
            return CANONICAL_JSON.writeValueAsBytes(record);
        } catch (JsonProcessingException e) {
            throw new InvariantViolation("cannot serialize an event record", e);
        }
    }

    private static Optional<EventRecord> decode(Bytes value) {
        try {
            return Optional.of(Json.mapper().readValue(value.unsafeArray(), EventRecord.class));
        } catch (IOException fromLaterVersion) {
            return Optional.empty();
        }
    }
}
