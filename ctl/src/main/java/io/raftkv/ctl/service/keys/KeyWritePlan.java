package io.raftkv.ctl.service.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.KeyFlags;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.client.WriteCondition;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * The writes needed to return live keys to an earlier state. The writes are spooled to a file, so only the displayed
 * keys are held in memory. Each write is a compare-and-set on the key's revision at comparison time, and is skipped if
 * the key has changed since.
 *
 * <p>Keys attached to a session on either side are excluded. Restoring such a key would represent an owner that may be
 * gone, and overwriting or deleting it could give a lock two holders. A key that outlives its session is excluded
 * only while it is held. Otherwise, it is restored without its former holder.
 */
public final class KeyWritePlan {
    private static final int BATCH_MAX = 200;
    /** Well below the agent's {@code limits.max_request_size} of 1 MiB. */
    private static final int BATCH_BYTES_MAX = 400 << 10;

    private final Path file;
    private final Map<KeyDiffKind, KeyListPreview> changed = new EnumMap<>(KeyDiffKind.class);
    private final BufferedWriter writer;
    private long spooledChars;
    private KeyListPreview sessionKeys = KeyListPreview.NONE;
    private final Map<KeyDiffKind, byte[]> firstKeyWithTtl = new EnumMap<>(KeyDiffKind.class);
    private final Set<KeyDiffKind> kindsWithFlags = EnumSet.noneOf(KeyDiffKind.class);

    private KeyWritePlan(Path file, BufferedWriter writer) {
        this.file = file;
        this.writer = writer;
    }

    /**
     * Builds a plan.
     *
     * @param file a private file that receives the writes, one per line
     * @param comparison calls {@link #revert} for each key
     */
    public static KeyWritePlan build(Path file, Consumer<KeyWritePlan> comparison) throws IOException {
        try (BufferedWriter writer = Files.newBufferedWriter(file)) {
            KeyWritePlan plan = new KeyWritePlan(file, writer);
            comparison.accept(plan);
            return plan;
        }
    }

    /** Returns whether a key is excluded because of a session. The pair's later side is the live key. */
    public static boolean isSessionKey(KeyPair pair) {
        return pair.before().filter(KeyRecord::isOfSession).isPresent()
                || pair.after()
                        .filter(live -> live.isOfSession() || live.life() instanceof KeyTtl.Held)
                        .isPresent();
    }

    /** Plans the write, if any, that returns the live key on the pair's later side to its earlier side. */
    public void revert(KeyPair pair) {
        if (isSessionKey(pair)) {
            sessionKeys = sessionKeys.with(pair.key());
            return;
        }
        long revision = pair.after().map(KeyRecord::revision).orElse(0L);
        pair.difference()
                .ifPresent(kind -> add(kind, pair.before().or(pair::after).orElseThrow(), revision));
    }

    /**
     * Records a change.
     *
     * @param revision the key's current revision, or 0 if it does not exist
     */
    private void add(KeyDiffKind kind, KeyRecord record, long revision) {
        KeyTtl keyTtl = kind == KeyDiffKind.CREATED ? KeyTtl.PERMANENT : record.life();
        if (keyTtl.ttl().isPresent()) {
            firstKeyWithTtl.putIfAbsent(kind, record.key());
        }
        long flags = kind == KeyDiffKind.CREATED ? 0 : record.flags();
        if (flags != 0) {
            kindsWithFlags.add(kind);
        }
        ObjectNode line = new KeyRecord(record.key(), record.value(), revision, keyTtl, flags).toJson();
        try {
            String text = line.put("kind", kind.name()).toString();
            spooledChars += text.length();
            writer.write(text);
            writer.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        changed.put(kind, changed(kind).with(record.key()));
    }

    /** Returns the number of writes of the given kinds. */
    public long count(Predicate<KeyDiffKind> filter) {
        return changed.keySet().stream()
                .filter(filter)
                .mapToLong(kind -> changed(kind).count())
                .sum();
    }

    public KeyListPreview changed(KeyDiffKind kind) {
        return changed.getOrDefault(kind, KeyListPreview.NONE);
    }

    /** Returns the keys that are attached to a session on either side. */
    public KeyListPreview sessionKeys() {
        return sessionKeys;
    }

    /** Returns any key of the given kinds that would be restored with a TTL. */
    public Optional<byte[]> anyKeyWithTtl(Predicate<KeyDiffKind> filter) {
        return firstKeyWithTtl.keySet().stream().filter(filter).findFirst().map(firstKeyWithTtl::get);
    }

    /** Returns whether any key of the given kinds would be restored with flags. */
    public boolean anyKeyWithFlags(Predicate<KeyDiffKind> filter) {
        return kindsWithFlags.stream().anyMatch(filter);
    }

    /**
     * Writes the changes of the given kinds. Resuming after an interruption requires a new comparison.
     *
     * @param beforeEach receives the number of written keys before each request, and throws to stop
     */
    public KeyWriteResult write(AgentClient cluster, Predicate<KeyDiffKind> filter, LongConsumer beforeEach)
            throws IOException {
        ChangeWriter changeWriter = new ChangeWriter(cluster, beforeEach);
        List<Change> batch = new ArrayList<>();
        long bytes = 0;
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Change change = Change.parse(line);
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
        return new KeyWriteResult(changeWriter.count, changeWriter.skipped);
    }

    public boolean fitsOneBatch() {
        return count(kind -> true) <= BATCH_MAX && spooledChars <= BATCH_BYTES_MAX;
    }

    /**
     * Writes all changes in one batch, or none of them if any key has changed.
     *
     * @throws AgentException with {@code TOO_LARGE} if the agent does not accept the changes as one batch
     */
    public KeyWriteResult writeAtomically(AgentClient cluster) throws IOException {
        List<Change> changes = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            changes.add(Change.parse(line));
        }
        if (new ChangeWriter(cluster, written -> {}).succeeds(() -> cluster.batch(batchOf(changes)))) {
            return new KeyWriteResult(changes.size(), KeyListPreview.NONE);
        }
        KeyListPreview outdated = KeyListPreview.NONE;
        for (Change change : changes) { // the agent reports only the first conflict
            Optional<KeyRecord> live =
                    new AgentKeyState(cluster).get(change.record().key());
            if (live.map(KeyRecord::revision).orElse(0L) != change.record().revision()) {
                outdated = outdated.with(change.record().key());
            }
        }
        return new KeyWriteResult(0, outdated);
    }

    private static byte[] batchOf(List<Change> changes) {
        ObjectNode body = Json.mapper().createObjectNode();
        ArrayNode operations = body.putArray("operations");
        ArrayNode conditions = body.putArray("conditions");
        changes.forEach(change -> change.add(operations, conditions));
        return Json.bytes(body);
    }

    /**
     * One conditional write.
     *
     * @param record the key with its value, flags and remaining TTL in the earlier state, and its current revision
     */
    private record Change(KeyDiffKind kind, KeyRecord record) {
        static Change parse(String line) throws IOException {
            JsonNode json = Json.mapper().readTree(line);
            return new Change(KeyDiffKind.valueOf(json.path("kind").asText()), KeyRecord.parse(json));
        }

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
        private final LongConsumer beforeEach;
        private long count;
        private KeyListPreview skipped = KeyListPreview.NONE;

        ChangeWriter(AgentClient cluster, LongConsumer beforeEach) {
            this.cluster = cluster;
            this.beforeEach = beforeEach;
        }

        /** Writes the changes as one batch, or individually if any key has changed in the meantime or the batch is too large. */
        void write(List<Change> changes) throws IOException {
            if (changes.size() > 1 && batchSucceeds(changes)) {
                count += changes.size();
                return;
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
                    skipped = skipped.with(record.key());
                }
            }
        }

        private boolean batchSucceeds(List<Change> changes) throws IOException {
            try {
                return succeeds(() -> cluster.batch(batchOf(changes)));
            } catch (AgentException e) {
                if (e.errorCode() == ErrorCode.TOO_LARGE) {
                    return false;
                }
                throw e;
            }
        }

        private interface Request {
            void send() throws IOException;
        }

        private boolean succeeds(Request request) throws IOException {
            beforeEach.accept(count);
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
