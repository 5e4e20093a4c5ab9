package io.raftkv.ctl.feature.restore.keys;

import io.raftkv.ctl.service.keys.KeyCursor;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyState;
import io.raftkv.ctl.service.keys.KeyWritePlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The differences between the keys at a restore point and the live keys.
 *
 * @param absent the requested keys and prefixes that exist on neither side
 */
record KeyRestoreDiff(KeyWritePlan writes, List<AbsentKey> absent) {
    /** @param file a private file that receives the planned writes */
    static KeyRestoreDiff compare(KeyState restored, KeyState live, List<String> prefixes, List<String> keys, Path file)
            throws IOException {
        List<AbsentKey> absent = new ArrayList<>();
        KeyWritePlan writes = KeyWritePlan.build(file, plan -> {
            for (String prefix : prefixes) {
                if (KeyPair.join(restored.list(prefix), live.list(prefix), plan::revert) == 0) {
                    absent.add(AbsentKey.of(
                            prefix, each -> restored.list(each).next().isPresent()));
                }
            }
            for (String key : keys) {
                if (KeyPair.join(single(restored, key), single(live, key), plan::revert) == 0) {
                    absent.add(AbsentKey.of(
                            key, each -> single(restored, each).next().isPresent()));
                }
            }
        });
        return new KeyRestoreDiff(writes, List.copyOf(absent));
    }

    private static KeyCursor single(KeyState state, String key) {
        return KeyCursor.of(state.get(key.getBytes(StandardCharsets.UTF_8)));
    }
}
