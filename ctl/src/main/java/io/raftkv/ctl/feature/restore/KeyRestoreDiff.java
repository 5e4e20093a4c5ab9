package io.raftkv.ctl.feature.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.StoredEntry;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.service.keys.KeyPager;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The writes needed to return keys to their state at a restore point. Both sides list keys in the same order and the
 * changes are spooled to a file, so only the displayed keys are held in memory. Each write is conditional on the key's
 * revision at comparison time, and is skipped if the key has changed since.
 *
 * <p>Keys attached to a session on either side are excluded. Restoring such a key would represent an owner that may be
 * gone, and overwriting or deleting it could give a lock two holders. A key that outlives its session is excluded
 * only while it is held. Otherwise, it is restored without its former holder.
 */
final class KeyRestoreDiff {
    private static final int BATCH_MAX = 200;
    /** Well below the agent's {@code limits.max_request_size} of 1 MiB. */
    private static final int BATCH_BYTES_MAX = 400 << 10;

    private final Path file;
    private final Map<KeyDiffKind, KeyListPreview> changed = new EnumMap<>(KeyDiffKind.class);
    private final List<AbsentKey> absent = new ArrayList<>();
    private KeyListPreview sessionKeys = KeyListPreview.NONE;
    private final Map<KeyDiffKind, byte[]> firstKeyWithTtl = new EnumMap<>(KeyDiffKind.class);
    private final Set<KeyDiffKind> kindsWithFlags = EnumSet.noneOf(KeyDiffKind.class);

    private KeyRestoreDiff(Path file) {
        this.file = file;
    }

    /**
     * Compares the keys at the restore point with the live keys.
     *
     * @param file an empty file that receives the changes, one per line
     */
    static KeyRestoreDiff compare(
            AgentClient restored, AgentClient live, List<String> prefixes, List<String> keys, Path file)
            throws IOException {
        KeyRestoreDiff changes = new KeyRestoreDiff(file);
        try (BufferedWriter writer = Files.newBufferedWriter(file)) {
            for (String prefix : prefixes) {
                if (!changes.compare(listed(restored, prefix), listed(live, prefix), writer)) {
                    changes.absent.add(AbsentKey.of(
                            prefix, each -> listed(restored, each).get().isPresent()));
                }
            }
            for (String key : keys) {
                if (!changes.compare(single(restored, key), single(live, key), writer)) {
                    changes.absent.add(AbsentKey.of(
                            key, each -> single(restored, each).get().isPresent()));
                }
            }
        }
        return changes;
    }

    private static Supplier<Optional<KeyRecord>> listed(AgentClient client, String prefix) {
        KeyPager pages =
                new KeyPager(client, KeyQuery.ofPrefix(Optional.of(prefix), true, KeyPager.firstPageSize(true)), 0);
        return () -> pages.next().map(KeyRecord::parse);
    }

    private static Supplier<Optional<KeyRecord>> single(AgentClient client, String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        Iterator<KeyRecord> changed = read(client, bytes).iterator();
        return () -> changed.hasNext() ? Optional.of(changed.next()) : Optional.empty();
    }

    private static List<KeyRecord> read(AgentClient client, byte[] key) {
        try {
            StoredEntry entry = client.read(key, false);
            return List.of(new KeyRecord(key, entry.value(), entry.revision(), entry.life(), entry.flags()));
        } catch (AgentException e) {
            if (e.errorCode() == ErrorCode.KEY_NOT_FOUND) {
                return List.of();
            }
            throw e;
        }
    }

    /**
     * Compares two sorted key sequences.
     *
     * @param restored supplies keys in order and then empty, as does {@code live}
     * @return whether either side has any key
     */
    private boolean compare(
            Supplier<Optional<KeyRecord>> restored, Supplier<Optional<KeyRecord>> live, BufferedWriter writer)
            throws IOException {
        Optional<KeyRecord> before = restored.get();
        Optional<KeyRecord> after = live.get();
        boolean any = before.isPresent() || after.isPresent();
        while (before.isPresent() || after.isPresent()) {
            int order = before.isEmpty()
                    ? 1
                    : after.isEmpty()
                            ? -1
                            : Arrays.compareUnsigned(
                                    before.get().key(), after.get().key());
            if (order <= 0 && before.get().isOfSession()) {
                sessionKeys = sessionKeys.with(text(before.get().key()));
            } else if (order >= 0 && (after.get().isOfSession() || after.get().life() instanceof KeyTtl.Held)) {
                sessionKeys = sessionKeys.with(text(after.get().key()));
            } else if (order < 0) {
                add(KeyDiffKind.DELETED, before.get(), 0, writer);
            } else if (order > 0) {
                add(KeyDiffKind.CREATED, after.get(), after.get().revision(), writer);
            } else if (differ(before.get(), after.get())) {
                add(KeyDiffKind.CHANGED, before.get(), after.get().revision(), writer);
            }
            before = order <= 0 ? restored.get() : before;
            after = order >= 0 ? live.get() : after;
        }
        return any;
    }

    /** Compares the values, the flags and the presence of a TTL. The remaining TTL is ignored. */
    private static boolean differ(KeyRecord restored, KeyRecord live) {
        return !Arrays.equals(restored.value(), live.value())
                || restored.flags() != live.flags()
                || restored.life().ttl().isPresent() != live.life().ttl().isPresent();
    }

    /**
     * Records a change.
     *
     * @param revision the key's current revision, or 0 if it does not exist
     */
    private void add(KeyDiffKind kind, KeyRecord record, long revision, BufferedWriter writer) throws IOException {
        KeyTtl keyTtl = kind == KeyDiffKind.CREATED ? KeyTtl.PERMANENT : record.life();
        if (keyTtl.ttl().isPresent()) {
            firstKeyWithTtl.putIfAbsent(kind, record.key());
        }
        long flags = kind == KeyDiffKind.CREATED ? 0 : record.flags();
        if (flags != 0) {
            kindsWithFlags.add(kind);
        }
        ObjectNode line = new KeyRecord(record.key(), record.value(), revision, keyTtl, flags).toJson();
        writer.write(line.put("kind", kind.name()).toString());
        writer.write('\n');
        changed.merge(
                kind,
                KeyListPreview.NONE.with(text(record.key())),
                (known, one) -> known.with(one.shown().get(0)));
    }

    static String text(byte[] key) {
        return LosslessUtf8.decode(key)
                .orElseGet(() -> "base64:" + Base64.getEncoder().encodeToString(key));
    }

    KeyListPreview changed(KeyDiffKind kind) {
        return changed.getOrDefault(kind, KeyListPreview.NONE);
    }

    /** Returns the keys that are attached to a session on either side. */
    KeyListPreview sessionKeys() {
        return sessionKeys;
    }

    /** Returns any key of the given kinds that would be restored with a TTL. */
    Optional<byte[]> anyKeyWithTtl(Predicate<KeyDiffKind> filter) {
        return firstKeyWithTtl.keySet().stream().filter(filter).findFirst().map(firstKeyWithTtl::get);
    }

    /** Returns whether any key of the given kinds would be restored with flags. */
    boolean anyKeyWithFlags(Predicate<KeyDiffKind> filter) {
        return kindsWithFlags.stream().anyMatch(filter);
    }

    /** Returns the requested keys and prefixes that exist on neither side. */
    List<AbsentKey> absent() {
        return List.copyOf(absent);
    }

    /**
     * Writes the changes of the given kinds. Resuming after an interruption requires a new comparison.
     *
     * @param beforeEach runs before each request, and throws to stop
     */
    KeyRestoreResult write(AgentClient cluster, Predicate<KeyDiffKind> filter, Runnable beforeEach) throws IOException {
        ChangeWriter changeWriter = new ChangeWriter(cluster, beforeEach);
        List<Change> batch = new ArrayList<>();
        long bytes = 0;
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode json = Json.mapper().readTree(line);
                Change change = new Change(KeyDiffKind.valueOf(json.path("kind").asText()), KeyRecord.parse(json));
                if (!filter.test(change.kind())) {
                    continue;
                }
                if (batch.size() == BATCH_MAX || bytes + line.length() > BATCH_BYTES_MAX) {
                    changeWriter.write(batch);
                    batch.clear();
                    bytes = 0;
                }
                batch.add(change);
                bytes += line.length();
            }
        }
        changeWriter.write(batch);
        return new KeyRestoreResult(changeWriter.count, changeWriter.skipped);
    }

    /**
     * One conditional write.
     *
     * @param record the key with its value, flags and remaining TTL at the restore point, and its current revision
     */
    private record Change(KeyDiffKind kind, KeyRecord record) {
        WriteCondition condition() {
            return record.revision() == 0 ? WriteCondition.IF_ABSENT : WriteCondition.ifRevision(record.revision());
        }

        void add(ArrayNode operations, ArrayNode conditions) {
            ObjectNode condition = record.toJson().retain("key", "key_encoding", "value", "encoding", "revision");
            ObjectNode operation = condition.deepCopy();
            operation.remove("revision");
            if (kind == KeyDiffKind.CREATED) {
                operation.remove(List.of("value", "encoding"));
            }
            record.life().ttl().ifPresent(ttl -> operation.put("ttl", KeyTtl.format(ttl)));
            if (record.flags() != 0) {
                operation.put(KeyFlags.NAME, KeyFlags.format(record.flags()));
            }
            operations.add(operation.put("op", kind == KeyDiffKind.CREATED ? "delete" : "put"));
            condition.remove(List.of("value", "encoding"));
            conditions.add(condition);
        }
    }

    private static final class ChangeWriter {
        private final AgentClient cluster;
        private final Runnable beforeEach;
        private long count;
        private KeyListPreview skipped = KeyListPreview.NONE;

        ChangeWriter(AgentClient cluster, Runnable beforeEach) {
            this.cluster = cluster;
            this.beforeEach = beforeEach;
        }

        /** Writes the changes as one batch, or individually if any key has changed in the meantime. */
        void write(List<Change> changes) throws IOException {
            if (changes.size() > 1) {
                ObjectNode body = Json.mapper().createObjectNode();
                ArrayNode operations = body.putArray("operations");
                ArrayNode conditions = body.putArray("conditions");
                changes.forEach(change -> change.add(operations, conditions));
                if (succeeds(() -> cluster.batch(Json.mapper().writeValueAsBytes(body)))) {
                    count += changes.size();
                    return;
                }
            }
            for (Change change : changes) {
                KeyRecord record = change.record();
                boolean written = succeeds(() -> {
                    if (change.kind() == KeyDiffKind.CREATED) {
                        cluster.delete(record.key(), change.condition());
                    } else {
                        cluster.put(
                                record.key(),
                                record.value(),
                                change.condition(),
                                record.life().ttl(),
                                record.flags());
                    }
                });
                if (written) {
                    count++;
                } else {
                    skipped = skipped.with(text(record.key()));
                }
            }
        }

        private interface Request {
            void send() throws IOException;
        }

        private boolean succeeds(Request request) throws IOException {
            beforeEach.run();
            try {
                request.send();
                return true;
            } catch (AgentException e) {
                if (e.errorCode() == ErrorCode.CONDITION_FAILED) {
                    return false;
                }
                throw e;
            }
        }
    }
}
