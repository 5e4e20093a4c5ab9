package io.raftkv.ctl.service.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.CtlException;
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
import java.util.concurrent.atomic.AtomicLong;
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
    private static final String KIND = "kind";
    private static final String COUNTERPART = "counterpart";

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
                .ifPresent(kind -> add(
                        kind, pair.before().or(pair::after).orElseThrow().withRevision(revision), Optional.empty()));
    }

    /**
     * Plans a put, even if the live key is equal.
     *
     * @param movedSource a live key that is deleted only while the new key exists unchanged
     */
    public void put(Optional<KeyRecord> live, KeyRecord wanted, Optional<KeyRecord> movedSource) {
        KeyRecord record = wanted.withRevision(live.map(KeyRecord::revision).orElse(0L));
        add(live.isPresent() ? KeyDiffKind.CHANGED : KeyDiffKind.DELETED, record, movedSource);
        movedSource.ifPresent(source -> markChanged(KeyDiffKind.CREATED, source));
    }

    /** Plans a delete that takes effect only while the source's live copy exists unchanged. */
    public void deleteMoved(KeyRecord source, KeyRecord copy) {
        add(KeyDiffKind.CREATED, source, Optional.of(copy));
    }

    /** Spools the arguments of a {@link KeyWrite}. */
    private void add(KeyDiffKind kind, KeyRecord record, Optional<KeyRecord> counterpart) {
        if (kind != KeyDiffKind.CREATED && record.life().ttl().isPresent()) {
            firstKeyWithTtl.putIfAbsent(kind, record.key());
        }
        if (kind != KeyDiffKind.CREATED && record.flags() != 0) {
            kindsWithFlags.add(kind);
        }
        ObjectNode line = record.toJson().put(KIND, kind.name());
        counterpart.ifPresent(
                other -> line.set(COUNTERPART, other.withoutValue().toJson()));
        try {
            String text = line.toString();
            spooledChars += text.length();
            writer.write(text);
            writer.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        markChanged(kind, record);
    }

    private void markChanged(KeyDiffKind kind, KeyRecord record) {
        changed.put(kind, changed(kind).with(record.key()));
    }

    private static KeyDiffKind kindOf(JsonNode line) {
        return KeyDiffKind.valueOf(line.path(KIND).asText());
    }

    private static KeyWrite parse(JsonNode line) {
        return new KeyWrite(
                kindOf(line) == KeyDiffKind.CREATED,
                KeyRecord.parse(line),
                Optional.ofNullable(line.get(COUNTERPART)).map(KeyRecord::parse));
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

    /** Refuses writes of the given kinds whose flags the cluster would reject, so that a command does not stop halfway. */
    public void requireStorableFlags(AgentClient cluster, Predicate<KeyDiffKind> filter) {
        if (kindsWithFlags.stream().anyMatch(filter)
                && !cluster.consulSettings().enabled()) {
            throw CtlException.refused(
                    "the keys have flags, which this cluster cannot store because the Consul API is not enabled;"
                            + " nothing was written",
                    "run 'raftkvctl consul enable', then repeat the command");
        }
    }

    /**
     * Writes the changes of the given kinds. Resuming after an interruption requires a new comparison.
     *
     * @param beforeEach receives the number of written keys before each request, and throws to stop
     */
    public KeyWriteResult write(AgentClient cluster, Predicate<KeyDiffKind> filter, LongConsumer beforeEach)
            throws IOException {
        ChangeWriter changeWriter = new ChangeWriter(cluster, beforeEach);
        List<KeyWrite> batch = new ArrayList<>();
        long bytes = 0;
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode change = Json.mapper().readTree(line);
                if (!filter.test(kindOf(change))) {
                    continue;
                }
                if (batch.size() == KeyWrite.BATCH_MAX || bytes + line.length() > KeyWrite.BATCH_BYTES_MAX) {
                    changeWriter.write(batch);
                    batch.clear();
                    bytes = 0;
                }
                batch.add(parse(change));
                bytes += line.length();
            }
        }
        changeWriter.write(batch);
        return new KeyWriteResult(changeWriter.count, changeWriter.skipped);
    }

    public boolean fitsOneBatch() {
        return count(kind -> true) <= KeyWrite.BATCH_MAX && spooledChars <= KeyWrite.BATCH_BYTES_MAX;
    }

    /**
     * Writes all changes in one batch, or none of them if any key has changed.
     *
     * @throws AgentException with {@code TOO_LARGE} if the agent does not accept the changes as one batch
     */
    public KeyWriteResult writeAtomically(AgentClient cluster) throws IOException {
        List<KeyWrite> changes = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            changes.add(parse(Json.mapper().readTree(line)));
        }
        if (new ConditionalRequest(cluster, changes, () -> KeyWrite.sendBatch(cluster, changes)).send()) {
            return new KeyWriteResult(count(kind -> true), KeyListPreview.NONE);
        }
        KeyListPreview outdated = KeyListPreview.NONE;
        // The agent reports only the first conflict.
        for (KeyRecord planned : changes.stream().flatMap(KeyWrite::keys).toList()) {
            Optional<KeyRecord> live = new AgentKeyState(cluster).get(planned.key());
            if (live.map(KeyRecord::revision).orElse(0L) != planned.revision()) {
                outdated = outdated.with(planned.key());
            }
        }
        return new KeyWriteResult(0, outdated);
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
        void write(List<KeyWrite> changes) {
            if (changes.size() > 1 && batchSucceeds(changes)) {
                count += changes.stream().mapToInt(KeyWrite::changedKeys).sum();
            } else {
                changes.forEach(this::writeAlone);
            }
        }

        private void writeAlone(KeyWrite change) {
            AtomicLong revision = new AtomicLong();
            Runnable request = change.deletes()
                    ? () -> KeyWrite.sendBatch(cluster, List.of(change))
                    : () -> revision.set(change.sendPut(cluster));
            if (!succeeds(List.of(change), request)) {
                skipped = skipped.with(change.record().key());
                return;
            }
            count++;
            if (!change.deletes()) {
                KeyRecord copy = change.record().withRevision(revision.get());
                change.counterpart().ifPresent(source -> writeAlone(new KeyWrite(true, source, Optional.of(copy))));
            }
        }

        private boolean batchSucceeds(List<KeyWrite> changes) {
            try {
                return succeeds(changes, () -> KeyWrite.sendBatch(cluster, changes));
            } catch (AgentException e) {
                if (e.errorCode() == ErrorCode.TOO_LARGE) {
                    return false;
                }
                throw e;
            }
        }

        private boolean succeeds(List<KeyWrite> changes, Runnable request) {
            beforeEach.accept(count);
            return new ConditionalRequest(cluster, changes, request).send();
        }
    }
}
