package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.kv.syntax.ExpiryFormat;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.keys.KeySelection;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl kv history}, which shows past changes to keys. */
@Command(
        name = "history",
        description = {
            "Show when keys were written and deleted, oldest change first.",
            "The output ends with the commands that undo the largest and the last burst of changes.",
            "Named keys are read from the revision history if it covers the period. Without --since, it suffices"
                    + " that it has one of their changes.",
            "Otherwise, the history is read from the repository's backups and the nodes' WALs. Periods that neither"
                    + " source covers are shown as gaps. This machine needs raftkv-agent and enough disk space for"
                    + " all of the cluster's data.",
            "Deletions caused by an expired TTL or the end of a session are marked. The history does not"
                    + " record who made a change; 'raftkvctl timeline' shows who changed many keys.",
            "Exits with code 3 if a backup could not be read, no node was reachable, or the default"
                    + " --limit hides changes."
        },
        footer = {
            "raftkvctl kv history config/color --values",
            "raftkvctl kv history --prefix config/ --since 7d --repo /var/backups/raftkv"
        })
public final class KvHistoryCommand extends CtlCommand {
    private static final int LIMIT_MAX = 1_000_000;
    /** The number of characters of a value that the table shows. */
    private static final int PREVIEW_LENGTH = 40;

    private static final int PREVIEW_BYTES = 4 * PREVIEW_LENGTH;

    @Mixin
    private KeyHistoryOptions options;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "1d",
            description = "Show changes since this time: an age such as 12h or 30d, or '2026-01-02 03:04' (default:"
                    + " 1d). A longer period requires reading more backups.")
    private String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Show changes up to and including this second, minute or day (default: now).")
    private String until;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Show only the N most recent changes (default: 1000).")
    private int limit;

    @Option(
            names = "--values",
            description = "Also show the beginning of each value. JSON and YAML output includes the whole value.")
    private boolean values;

    private record History(String since, String until, List<KeyEvent> changes, List<GapView> gaps, long leftOut) {}

    /** @param reason {@code null} if no backup of that period was taken */
    private record GapView(String from, String to, String reason) {
        static GapView of(KeyHistoryGap gap) {
            return new GapView(gap.from().toString(), gap.to().toString(), gap.reason());
        }
    }

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        KeySelection selection = options.selection(invocation);
        if (limit < 1 || limit > LIMIT_MAX) {
            throw CtlException.usage("--limit must be between 1 and " + LIMIT_MAX);
        }
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        Instant from = PeriodOptions.time("--since", since, now);
        Instant to = PeriodOptions.inclusiveEnd(until, now);
        if (from.isAfter(to)) {
            throw CtlException.usage("--since is after --until");
        }
        KeyHistoryQuery query = new KeyHistoryQuery(
                selection, valueBytes(invocation.output().format()), from, OptionalLong.empty(), to, to.equals(now));
        if (selection.prefixes().isEmpty() && !options.namesRepository()) {
            Optional<KeyHistoryBuffer> recent =
                    new RevisionKeyHistoryReader(invocation.client(), query, limit).tryRead(!isGiven("--since"));
            if (recent.isPresent()) {
                SuggestedCommands commands = new SuggestedCommands(
                        selection, options.arguments(invocation, Optional.empty(), this::isGiven));
                return show(
                        invocation,
                        query,
                        recent.get(),
                        UndoHints.withoutGap(commands, from, RevisionKeyHistoryReader.EPOCH));
            }
        }
        return replay(invocation, query);
    }

    private ExitCode replay(Invocation invocation, KeyHistoryQuery query) throws IOException {
        KeyHistorySources sources = options.sources(invocation);
        KeyHistoryBuffer buffer = new KeyHistoryBuffer(limit);
        boolean complete;
        try (TemporaryRestoreDirectory workspace = options.createWorkspace(invocation)) {
            complete = KeyHistoryReader.run(invocation, sources, query, workspace, buffer);
        }
        UndoHints hints = new UndoHints(
                new SuggestedCommands(
                        query.selection(), options.arguments(invocation, sources.archives(), this::isGiven)),
                query.since(),
                sources.latestEpoch(),
                point -> sources.archives()
                        .flatMap(archives -> point.options(
                                archives.present(),
                                sources.liveSource().map(live -> live.log().epoch()))),
                notCovered(sources));
        ExitCode shown = show(invocation, query, buffer, hints);
        return complete ? shown : ExitCode.PARTIAL;
    }

    private ExitCode show(Invocation invocation, KeyHistoryQuery query, KeyHistoryBuffer buffer, UndoHints hints) {
        invocation.print(report(query, buffer, buffer.items()));
        if (buffer.omitted() > 0) {
            invocation.warn(buffer.omitted()
                    + " older changes are not shown; raise --limit, or set --until to an earlier time");
        }
        hints.of(buffer.burstTracker()).forEach(invocation::info);
        return buffer.omitted() > 0 && !isGiven("--limit") ? ExitCode.PARTIAL : ExitCode.OK;
    }

    private int valueBytes(OutputFormat format) {
        if (!values) {
            return 0;
        }
        return format == OutputFormat.JSON || format == OutputFormat.YAML ? Integer.MAX_VALUE : PREVIEW_BYTES;
    }

    private CommandReport report(KeyHistoryQuery query, KeyHistoryBuffer buffer, List<KeyHistoryItem> items) {
        List<KeyEvent> changes = new ArrayList<>();
        List<Column> columns = new ArrayList<>(List.of(
                Column.left("TIME"),
                Column.right("INDEX").wide(),
                Column.right("REVISION"),
                Column.left("CHANGE"),
                Column.right("SIZE"),
                Column.left("KEY")));
        if (values) {
            columns.add(Column.left("VALUE"));
        }
        Table table = Table.of(columns.toArray(Column[]::new));
        for (KeyHistoryItem item : items) {
            if (item instanceof KeyEvent event) {
                changes.add(event);
                table.row(cells(event));
            } else if (item instanceof KeyHistoryGap gap) {
                table.spanningRow(Cell.of(
                        "gap: no history from " + formatInstant(gap.from()) + " to " + formatInstant(gap.to()),
                        TextStyle.WARNING));
                if (gap.reason() != null) {
                    table.spanningRow(Cell.of("  " + gap.reason(), TextStyle.WARNING));
                }
            }
        }
        History history = new History(
                query.since().toString(),
                query.until().toString(),
                changes,
                buffer.gaps().stream().map(GapView::of).toList(),
                buffer.omitted());
        CommandReport report = CommandReport.of("KeyHistory", history);
        if (!table.isEmpty()) {
            report.table(table);
        }
        if (changes.stream().allMatch(KeyEvent::isEarlier)) {
            report.line("no change since " + formatInstant(query.since())
                    + (buffer.gaps().isEmpty() ? "" : " in the available history")
                    + "; use --since to search further back");
        }
        changes.stream()
                .map(event -> Map.entry(event.key(), !event.isText()))
                .distinct()
                .forEach(name -> report.name(name.getKey(), name.getValue()));
        return report;
    }

    private Object[] cells(KeyEvent event) {
        List<Object> cells = new ArrayList<>();
        cells.add(event.isEarlier() ? "earlier" : event.time() == null ? "in between" : event.time());
        cells.add(event.index());
        cells.add(event.revision());
        cells.add(event.change()
                + (event.cause() == null ? "" : " " + ExpiryFormat.ofCause(event.cause()))
                + (event.flags() == null ? "" : " (flags " + event.flags() + ")")
                + (event.holder() == null ? "" : " (held by session " + event.holder() + ")"));
        cells.add(event.sizeBytes() == null ? null : HumanSize.format(event.sizeBytes()));
        cells.add(event.isText() ? event.key() : "base64:" + event.key());
        if (values) {
            cells.add(preview(event));
        }
        return cells.toArray();
    }

    private static String preview(KeyEvent event) {
        if (event.value() == null) {
            return null;
        }
        String text = (event.encoding().equals("utf8") ? "" : "base64:") + event.value();
        int[] points = text.codePoints().limit(PREVIEW_LENGTH).toArray();
        String head = new String(points, 0, points.length);
        boolean complete = head.length() == text.length() && event.sizeBytes() <= PREVIEW_BYTES;
        return complete ? text : head + "…";
    }

    private static String formatInstant(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns the reason to give for a change that cannot be undone. */
    private static String notCovered(KeyHistorySources sources) {
        return sources.archives().isPresent()
                ? "no backup covers that time"
                : sources.unreachable().map(CtlException::getMessage).orElse("no repository is configured");
    }
}
