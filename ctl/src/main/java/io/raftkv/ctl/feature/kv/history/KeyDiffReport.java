package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.kv.KeyFlags;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HeapLimit;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.service.keys.KeyDiffKind;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.LosslessUtf8;
import io.raftkv.util.Sha256;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects and formats the output of {@code kv diff}. All keys are counted, but the listed keys are bounded. */
public final class KeyDiffReport {
    private static final long BYTES_MAX = Math.min(64L << 20, HeapLimit.BUFFER_BYTES_MAX);
    private static final long KEY_OVERHEAD_BYTES = 400;
    private static final long LINE_OVERHEAD_BYTES = 100;

    private final int limit;
    private final boolean values;
    private final List<Difference> listed = new ArrayList<>();
    private final Map<KeyDiffKind, Long> totals = new EnumMap<>(KeyDiffKind.class);
    private long bytes;
    private long omitted;
    private Optional<byte[]> keyWithTtl = Optional.empty();

    private record KeyDiff(
            long sinceEpoch,
            long sinceIndex,
            long untilEpoch,
            long untilIndex,
            long created,
            long changed,
            long deleted,
            List<Difference> keys,
            long leftOut) {}

    /**
     * @param before {@code null} if the key did not exist, as is {@code after}
     * @param diff the hunks of a unified diff, or {@code null} if not requested or not available
     */
    private record Difference(
            String change, String key, String keyEncoding, Version before, Version after, String diff) {
        String name() {
            return keyEncoding == null ? key : "base64:" + key;
        }
    }

    private record Version(long revision, int sizeBytes, String sha256, String flags, Long ttlMs) {}

    public KeyDiffReport(int limit, boolean values) {
        this.limit = limit;
        this.values = values;
    }

    public void add(KeyPair pair) {
        KeyDiffKind kind = pair.difference().orElseThrow();
        totals.merge(kind, 1L, Long::sum);
        if (listed.size() == limit || bytes > BYTES_MAX) {
            omitted++;
            return;
        }
        if (Stream.of(pair.before(), pair.after())
                .flatMap(Optional::stream)
                .anyMatch(key -> key.life().ttl().isPresent())) {
            keyWithTtl = Optional.of(pair.key());
        }
        Optional<List<String>> diff =
                values ? ValueDiff.unified(value(pair.before()), value(pair.after())) : Optional.empty();
        Optional<String> text = LosslessUtf8.decode(pair.key());
        listed.add(new Difference(
                kind.name().toLowerCase(Locale.ROOT),
                text.orElseGet(() -> Base64.getEncoder().encodeToString(pair.key())),
                text.isPresent() ? null : "base64",
                pair.before().map(this::version).orElse(null),
                pair.after().map(this::version).orElse(null),
                diff.map(lines -> String.join("\n", lines)).orElse(null)));
        bytes += KEY_OVERHEAD_BYTES + pair.key().length;
        diff.orElse(List.of()).forEach(line -> bytes += LINE_OVERHEAD_BYTES + line.length());
    }

    private static byte[] value(Optional<KeyRecord> key) {
        return key.map(KeyRecord::value).orElse(new byte[0]);
    }

    private Version version(KeyRecord key) {
        return new Version(
                key.revision(),
                key.value().length,
                values ? Sha256.of(key.value()) : null,
                KeyFlags.format(key.flags()),
                key.life().ttl().map(Duration::toMillis).orElse(null));
    }

    /** Returns any key that is listed with a TTL. */
    Optional<byte[]> anyKeyWithTtl() {
        return keyWithTtl;
    }

    public Optional<String> truncationWarning() {
        return omitted == 0
                ? Optional.empty()
                : Optional.of("only " + listed.size() + " of " + (listed.size() + omitted) + " keys are listed; "
                        + (listed.size() == limit ? "raise --limit" : "the output is too large, so select fewer keys"));
    }

    /** Returns whether keys are missing for another reason than a limit that the user chose. */
    boolean isIncomplete(boolean limitChosen) {
        return omitted > 0 && !(limitChosen && listed.size() == limit);
    }

    /** Returns the listed keys for structured output. */
    public List<?> differences() {
        return listed;
    }

    public void addDiffs(CommandReport report) {
        listed.forEach(key -> addDiff(report, key));
    }

    CommandReport report(KeyPeriod period) {
        KeyDiff data = new KeyDiff(
                period.start().epoch(),
                period.firstIndex(),
                period.end().epoch(),
                period.end().index(),
                totals.getOrDefault(KeyDiffKind.CREATED, 0L),
                totals.getOrDefault(KeyDiffKind.CHANGED, 0L),
                totals.getOrDefault(KeyDiffKind.DELETED, 0L),
                listed,
                omitted);
        CommandReport report = CommandReport.of("KeyDiff", data);
        listed.forEach(key -> report.name(key.name(), key.keyEncoding() != null));
        if (values) {
            addDiffs(report);
        } else if (!listed.isEmpty()) {
            Table table =
                    Table.of(Column.left("CHANGE"), Column.left("BEFORE"), Column.left("AFTER"), Column.left("KEY"));
            listed.forEach(key -> table.row(key.change(), describe(key.before()), describe(key.after()), key.name()));
            report.table(table);
        }
        return report.line(data.created() + " created, " + data.changed() + " changed, " + data.deleted() + " deleted "
                + period.describe());
    }

    private static void addDiff(CommandReport report, Difference key) {
        report.line(Cell.of("--- " + key.name() + " (" + describe(key.before()) + ")", TextStyle.STRONG));
        report.line(Cell.of("+++ " + key.name() + " (" + describe(key.after()) + ")", TextStyle.STRONG));
        if (key.diff() == null) {
            report.line("the value is binary or too large for a diff");
            addHash(report, "before: ", key.before());
            addHash(report, "after:  ", key.after());
        } else if (!key.diff().isEmpty()) {
            for (String line : key.diff().split("\n", -1)) {
                report.line(Cell.of(
                        line,
                        line.startsWith("+")
                                ? TextStyle.GOOD
                                : line.startsWith("-") ? TextStyle.BAD : TextStyle.PLAIN));
            }
        }
    }

    private static void addHash(CommandReport report, String label, Version version) {
        if (version != null) {
            report.line("  " + label + version.sizeBytes() + " bytes, SHA-256 " + version.sha256());
        }
    }

    private static String describe(Version version) {
        if (version == null) {
            return "absent";
        }
        return HumanSize.format(version.sizeBytes())
                + (version.flags() == null ? "" : ", flags " + version.flags())
                + (version.ttlMs() == null ? "" : ", TTL " + HumanDuration.format(Duration.ofMillis(version.ttlMs())));
    }
}
