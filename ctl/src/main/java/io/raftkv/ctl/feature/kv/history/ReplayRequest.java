package io.raftkv.ctl.feature.kv.history;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The results that a {@link KeyHistoryVisitor} needs from one log. A single replay produces all of them.
 *
 * @param exports the files that receive the selected keys as of each index
 * @param changes whether the individual changes are needed
 * @param afterIndex if present, only the changes after this index are needed, regardless of the query's times
 */
record ReplayRequest(Map<Long, Path> exports, boolean changes, OptionalLong afterIndex) {
    static final ReplayRequest CHANGES = new ReplayRequest(Map.of(), true, OptionalLong.empty());

    static ReplayRequest ofExports(Map<Long, Path> exports) {
        return new ReplayRequest(exports, false, OptionalLong.empty());
    }

    ReplayRequest withChangesAfter(long index) {
        return new ReplayRequest(exports, true, OptionalLong.of(index));
    }

    boolean isEmpty() {
        return !changes && exports.isEmpty();
    }

    /** Returns the options for {@code offline history}. */
    List<String> arguments(KeyHistoryQuery query) {
        List<String> arguments = new ArrayList<>(List.of("--progress"));
        exports.forEach((index, file) -> arguments.add("--export=" + index + "=" + file));
        if (!changes) {
            long last = Collections.max(exports.keySet());
            arguments.addAll(List.of("--since-index=" + (last + 1), "--until-index=" + last));
        } else if (afterIndex.isPresent()) {
            arguments.add("--since-index=" + (afterIndex.getAsLong() + 1));
        } else {
            arguments.addAll(query.timeArguments());
        }
        return arguments;
    }
}
