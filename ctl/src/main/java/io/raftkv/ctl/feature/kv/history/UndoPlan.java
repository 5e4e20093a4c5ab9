package io.raftkv.ctl.feature.kv.history;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyListPreview;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import io.raftkv.ctl.service.keys.KeyWritePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Decides for each key that a period changed whether the key is reverted, is already reverted, or is a conflict. */
final class UndoPlan {
    private final KeyCursor liveKeys;
    private final Predicate<Bytes> recreated;
    private Optional<KeyRecord> nextLive;
    private KeyWritePlan writes;
    private KeyListPreview conflicts = KeyListPreview.NONE;
    private KeyListPreview alreadyReverted = KeyListPreview.NONE;
    private long selectedKeys;

    private UndoPlan(KeyCursor liveKeys, Predicate<Bytes> recreated) {
        this.liveKeys = liveKeys;
        this.recreated = recreated;
        this.nextLive = liveKeys.next();
    }

    /**
     * @param recreated tests whether a key that the period deleted was written later
     * @param file a private file that receives the planned writes
     * @param progress receives the number of compared keys, and throws to stop
     */
    static UndoPlan of(
            KeyPeriod period,
            KeySelection selection,
            KeyState live,
            Predicate<Bytes> recreated,
            Path file,
            LongConsumer progress)
            throws IOException {
        UndoPlan plan = new UndoPlan(selection.scan(live), recreated);
        plan.writes = KeyWritePlan.build(
                file,
                planned ->
                        plan.selectedKeys = period.compare(selection, progress, change -> plan.add(change, planned)));
        return plan;
    }

    private void add(KeyPair change, KeyWritePlan planned) {
        Optional<KeyRecord> live = advanceTo(change.key());
        KeyPair remaining = new KeyPair(change.before(), live);
        boolean changedLater =
                !live.map(KeyRecord::revision).equals(change.after().map(KeyRecord::revision))
                        || new KeyPair(change.after(), live).difference().isPresent()
                        || recreated.test(Bytes.wrap(change.key()));
        if (remaining.difference().isEmpty()) {
            alreadyReverted = alreadyReverted.with(change.key());
        } else if (changedLater && !KeyWritePlan.isSessionKey(remaining)) {
            conflicts = conflicts.with(change.key());
        } else {
            planned.revert(remaining);
        }
    }

    private Optional<KeyRecord> advanceTo(byte[] key) {
        while (nextLive.isPresent() && Arrays.compareUnsigned(nextLive.get().key(), key) < 0) {
            nextLive = liveKeys.next();
        }
        return nextLive.filter(live -> Arrays.equals(live.key(), key));
    }

    KeyWritePlan writes() {
        return writes;
    }

    /** Returns the keys that are left alone because they changed after the period. */
    KeyListPreview conflicts() {
        return conflicts;
    }

    KeyListPreview alreadyReverted() {
        return alreadyReverted;
    }

    /** Returns the number of selected keys that existed before or after the period. */
    long selectedKeys() {
        return selectedKeys;
    }
}
