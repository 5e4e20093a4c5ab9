package io.raftkv.ctl.feature.kv.history;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.Patch;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/** Computes the unified diff of two text values with bounded time and memory. */
final class ValueDiff {
    private static final int VALUE_BYTES_MAX = 256 << 10;
    /** The cost of Myers' algorithm is quadratic in the number of added and removed lines. */
    private static final int EDITS_MAX = 2_000;

    private static final int CONTEXT_LINES = 3;
    private static final int FILE_HEADER_LINES = 2;

    private ValueDiff() {}

    /** Returns the lines of the hunks, or empty if a value is binary or the values or their diff are too large. */
    static Optional<List<String>> unified(byte[] before, byte[] after) {
        try {
            return text(before).flatMap(earlier -> text(after).map(later -> hunks(earlier, later)));
        } catch (CancellationException tooManyEdits) {
            return Optional.empty();
        }
    }

    private static Optional<String> text(byte[] value) {
        return value.length > VALUE_BYTES_MAX
                ? Optional.empty()
                : LosslessUtf8.decode(value).filter(text -> text.indexOf('\0') < 0);
    }

    private static List<String> hunks(String before, String after) {
        // Most values have no final newline, so its absence is marked only if the other value has one.
        boolean markNewline = before.endsWith("\n") || after.endsWith("\n");
        List<String> original = lines(before, markNewline);
        Patch<String> patch = DiffUtils.diff(original, lines(after, markNewline), new EditLimit());
        return UnifiedDiffUtils.generateUnifiedDiff("", "", original, patch, CONTEXT_LINES).stream()
                .skip(FILE_HEADER_LINES)
                .flatMap(line -> Stream.of(line.split("\n", -1)))
                .toList();
    }

    private static List<String> lines(String text, boolean markNewline) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        String unterminated = lines.remove(lines.size() - 1);
        if (!unterminated.isEmpty()) {
            lines.add(unterminated + (markNewline ? "\n\\ No newline at end of value" : ""));
        }
        return lines;
    }

    private static final class EditLimit implements DiffAlgorithmListener {
        @Override
        public void diffStart() {}

        @Override
        public void diffStep(int edits, int editsPossible) {
            if (edits > EDITS_MAX) {
                throw new CancellationException();
            }
        }

        @Override
        public void diffEnd() {}
    }
}
