package io.raftkv.ctl.feature.kv.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.output.Console;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Verbosity;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.util.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class KeyDiffReportTest {
    private static final int LISTED_KEYS_MAX = 3;

    private final KeyDiffReport diff = new KeyDiffReport(LISTED_KEYS_MAX, true);

    @Test
    void shouldShowUnifiedDiffs() {
        add("a", "x\nold\ny", "x\nnew\ny");
        add("b", "v\n", "v");

        assertThat(print(OutputFormat.TABLE))
                .contains(
                        "--- a (", "@@ -1,3 +1,3 @@\n x\n-old\n+new\n y\n", "-v\n+v\n\\ No newline at end of value\n");
    }

    @Test
    void shouldShowHashesInsteadOfExpensiveDiffsAndCountUnlistedKeys() {
        add("binary", "a", "\0");
        add("large", "a", "x".repeat(1 << 20));
        add("rewritten", "a\n".repeat(100_000), "b\n".repeat(100_000));
        add("unlisted", "a", "b");

        assertThat(print(OutputFormat.TABLE))
                .contains("SHA-256 " + Sha256.of(new byte[1]), "1048576 bytes", "200000 bytes", "4 changed")
                .doesNotContain("@@", "unlisted");
        assertThat(diff.truncationWarning()).contains("only 3 of 4 keys are listed; raise --limit");
        assertThat(diff.isIncomplete(false)).isTrue();
        assertThat(diff.isIncomplete(true)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(OutputFormat.class)
    void shouldEscapeControlCharacters(OutputFormat format) {
        add("key\033[2J\r\n", "old\007\b", "new\033]0;title\u009b\177\r");

        assertThat(print(format)).isNotBlank().doesNotContainPattern("[\\p{Cc}&&[^\\n]]");
    }

    private void add(String key, String before, String after) {
        diff.add(new KeyPair(
                Optional.of(KeyRecord.of(key, "", before, "", "")), Optional.of(KeyRecord.of(key, "", after, "", ""))));
    }

    private String print(OutputFormat format) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Console terminal = new Console(InputStream.nullInputStream(), out, out, true, true, true);
        KeyPeriod period = new KeyPeriod(new KeyHistoryPosition(1, 1, 0), new KeyHistoryPosition(1, 9, 0), null, null);
        new Output(terminal, format, Verbosity.NORMAL, false).print(diff.report(period));
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
