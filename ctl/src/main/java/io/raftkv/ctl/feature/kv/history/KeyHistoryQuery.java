package io.raftkv.ctl.feature.kv.history;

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
    /** Returns the key options for {@code offline history}. Encoded keys cannot be mistaken for options. */
    List<String> keyArguments() {
        List<String> arguments = new ArrayList<>(List.of("--base64", "--values=" + valueBytes));
        selection.keys().forEach(key -> arguments.add("--key=" + encode(key)));
        selection.prefixes().forEach(prefix -> arguments.add("--prefix=" + encode(Bytes.utf8(prefix))));
        return arguments;
    }

    List<String> timeArguments() {
        return untilNow ? List.of("--since=" + since) : List.of("--since=" + since, "--until=" + until);
    }

    private static String encode(Bytes key) {
        return Base64.getEncoder().encodeToString(key.unsafeArray());
    }
}
