package io.raftkv.ctl.feature.kv;

import io.raftkv.command.Bytes;
import io.raftkv.ctl.service.keys.KeySelection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;

/**
 * The keys and range of a key history request.
 *
 * @param valueBytes the number of bytes to read of each value
 * @param afterIndex if present, the history must reach back to this index of the latest epoch instead of {@code since}
 * @param untilNow whether each log is replayed to its end
 */
record KeyHistoryQuery(
        KeySelection selection,
        int valueBytes,
        Instant since,
        OptionalLong afterIndex,
        Instant until,
        boolean untilNow) {
    /** Returns the options for {@code offline history}. Keys are encoded so that they cannot be mistaken for options. */
    List<String> arguments() {
        List<String> arguments = new ArrayList<>(List.of("--base64", "--values=" + valueBytes, "--since=" + since));
        selection.keys().forEach(key -> arguments.add("--key=" + encode(key)));
        selection.prefixes().forEach(prefix -> arguments.add("--prefix=" + encode(Bytes.utf8(prefix))));
        if (!untilNow) {
            arguments.add("--until=" + until);
        }
        return arguments;
    }

    private static String encode(Bytes key) {
        return Base64.getEncoder().encodeToString(key.unsafeArray());
    }
}
