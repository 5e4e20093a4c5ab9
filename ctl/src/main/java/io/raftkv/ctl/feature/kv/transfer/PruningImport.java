package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HeapLimit;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.kv.history.UndoRecorder;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyListPreview;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Runs {@code kv import --prune}. The source is held in memory, because its keys are not sorted.
 *
 * @param selection selects the keys that may be deleted, by the part after the prefix
 * @param source the records from {@link #load}
 */
record PruningImport(Invocation invocation, String prefix, Predicate<String> selection, Map<Bytes, KeyRecord> source) {
    /** The number of deletions that is allowed by default, even if it exceeds half of the selected keys. */
    private static final long DELETIONS_ALWAYS_ALLOWED = 10;

    /** The memory that a record needs in addition to its value, with a key of typical length. */
    private static final int RECORD_OVERHEAD_BYTES = 400;

    /**
     * Reads and checks a source. The last value of a duplicate key wins.
     *
     * @param withFlags false to ignore the source's flags, for a cluster that would reject them
     * @param mayExceedDefaults whether to accept records above the default size limits if the real limits are unknown
     */
    static Map<Bytes, KeyRecord> load(
            Invocation invocation, String prefix, RecordSource source, boolean withFlags, boolean mayExceedDefaults)
            throws IOException {
        if (source.totalBytes() + source.count() * RECORD_OVERHEAD_BYTES
                > Runtime.getRuntime().maxMemory() / 2) {
            throw CtlException.refused(
                    "the source does not fit in memory, which --prune requires",
                    "import smaller prefixes, or " + HeapLimit.REMEDY);
        }
        Map<Bytes, KeyRecord> wanted = new LinkedHashMap<>();
        SizeLimits limits = SizeLimits.of(invocation);
        Bytes scope = Bytes.utf8(prefix);
        for (TransferRecord next = source.next(); next != null; next = source.next()) {
            Bytes key = Bytes.wrap(next.key());
            if (!key.startsWith(scope)) {
                throw CtlException.usage(
                        next.origin() + ": the key " + KeyRecord.displayName(next.key()) + " is outside the prefix "
                                + prefix,
                        "with a file, --prefix is not added to the keys; correct the key or the prefix");
            }
            Optional<String> violation = limits.violation(next);
            if (violation.isPresent() && limits.confirmed()) {
                throw CtlException.usage(violation.get(), "raise the limit, or remove the key");
            }
            if (violation.isPresent() && !mayExceedDefaults) {
                throw Hazard.INCOMPLETE.refusal(violation.get(), "remove the key, or upgrade the agents");
            }
            wanted.put(key, next.toKeyRecord(withFlags));
        }
        return wanted;
    }

    /**
     * Compares the source with the live keys.
     *
     * @param deletionsMax replaces the default limit
     */
    KeyUpdate plan(boolean withDiff, Optional<Long> deletionsMax) throws IOException {
        AtomicLong selected = new AtomicLong();
        KeyUpdate update = new KeyUpdate(
                invocation,
                withDiff,
                planned -> compare((live, wanted) -> {
                    if (live.isPresent() && !KeyUpdate.isHeld(live)) {
                        selected.incrementAndGet();
                    }
                    planned.add(live, wanted);
                }));
        long limit = deletionsMax.orElse(Math.max(DELETIONS_ALWAYS_ALLOWED, selected.get() / 2));
        KeyListPreview deletions = update.deletions();
        if (deletions.count() > limit) {
            throw CtlException.refused(
                    "--prune would delete " + deletions.count() + " of " + selected + " keys, but the limit is " + limit
                            + ": " + deletions.names(),
                    "check that the source is complete\nor, to delete these keys, add --max-delete "
                            + deletions.count());
        }
        return update;
    }

    /** Visits the live and the wanted state of each selected key. */
    private void compare(BiConsumer<Optional<KeyRecord>, Optional<KeyRecord>> visitor) {
        Map<Bytes, KeyRecord> unmatched = new LinkedHashMap<>(source);
        KeyCursor keys = new AgentKeyState(invocation.client()).list(prefix);
        for (Optional<KeyRecord> live = keys.next(); live.isPresent(); live = keys.next()) {
            Bytes key = Bytes.wrap(live.get().key());
            Optional<KeyRecord> wanted = Optional.ofNullable(unmatched.remove(key));
            if (wanted.isPresent() || selection.test(key.toUtf8().substring(prefix.length()))) {
                visitor.accept(live, wanted);
            }
        }
        unmatched.values().forEach(wanted -> visitor.accept(Optional.empty(), Optional.of(wanted)));
    }

    /** Writes the changes between two reads of the log index, which {@code kv undo} needs. */
    ExitCode write(KeyUpdate update, boolean maySplit) throws IOException {
        return update.write(
                invocation.client().withHeader(AgentClient.OPERATION_HEADER, AuditSummary.SYNC_OPERATION),
                maySplit,
                update.count() == 0 ? Optional.empty() : Optional.of(new UndoRecorder(invocation, prefix)),
                this::differingKeys);
    }

    /** Lists the keys again, because no condition of a write can notice a key that another client has added. */
    private KeyListPreview differingKeys() {
        AtomicReference<KeyListPreview> differing = new AtomicReference<>(KeyListPreview.NONE);
        compare((live, wanted) -> {
            KeyPair pair = new KeyPair(live, wanted);
            boolean expired =
                    live.isEmpty() && wanted.orElseThrow().life().ttl().isPresent();
            if (pair.difference().isPresent() && !KeyUpdate.isHeld(live) && !expired) {
                differing.set(differing.get().with(pair.key()));
            }
        });
        return differing.get();
    }
}
