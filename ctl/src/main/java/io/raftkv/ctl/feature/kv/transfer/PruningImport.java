package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HeapLimit;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.kv.history.UndoRecorder;
import io.raftkv.ctl.feature.kv.syntax.KeyGlob;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyRecord;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Runs {@code kv import --prune}. The source is held in memory, because its keys are not sorted.
 *
 * @param include selects the keys that may be deleted, by the part after the prefix
 * @param withFlags false to ignore the source's flags, for a cluster that would reject them
 */
record PruningImport(Invocation invocation, String prefix, Optional<KeyGlob> include, boolean withFlags) {
    /** The memory that a record needs in addition to its value, with a key of typical length. */
    private static final int RECORD_OVERHEAD_BYTES = 400;

    /** Compares the source with the live keys. The last value of a duplicate key wins. */
    KeyUpdate plan(RecordSource source, long count, boolean withDiff) throws IOException {
        if (source.totalBytes() + count * RECORD_OVERHEAD_BYTES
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
            violation.ifPresent(invocation::warn);
            wanted.put(key, next.toKeyRecord(withFlags));
        }
        return new KeyUpdate(invocation, withDiff, update -> compare(wanted, update));
    }

    private void compare(Map<Bytes, KeyRecord> unmatched, KeyUpdate update) {
        KeyCursor keys = new AgentKeyState(invocation.client()).list(prefix);
        for (Optional<KeyRecord> live = keys.next(); live.isPresent(); live = keys.next()) {
            Bytes key = Bytes.wrap(live.get().key());
            Optional<KeyRecord> wanted = Optional.ofNullable(unmatched.remove(key));
            if (wanted.isPresent()
                    || include.isEmpty()
                    || include.get().matches(key.toUtf8().substring(prefix.length()))) {
                update.add(live, wanted);
            }
        }
        unmatched.values().forEach(wanted -> update.add(Optional.empty(), Optional.of(wanted)));
    }

    /** Writes the changes between two reads of the log index, which {@code kv undo} needs. */
    ExitCode write(KeyUpdate update, boolean maySplit) throws IOException {
        return update.write(
                maySplit, update.count() == 0 ? Optional::empty : new UndoRecorder(invocation, prefix)::undoCommand);
    }
}
