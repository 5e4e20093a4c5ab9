package io.raftkv.ctl.feature.runbook;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.runbook.RunbookCommand.RunbookListCommand;
import io.raftkv.ctl.feature.runbook.RunbookCommand.RunbookShowCommand;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements the {@code raftkvctl runbook} command group. */
@Command(
        name = "runbook",
        description = "Read the built-in runbooks for procedures and alerts.",
        subcommands = {RunbookListCommand.class, RunbookShowCommand.class})
public final class RunbookCommand extends GroupCommand {
    /** Implements {@code raftkvctl runbook list}. */
    @Command(name = "list", description = "List the runbooks.", footer = "raftkvctl runbook list")
    static final class RunbookListCommand extends CtlCommand {
        private record PageList(List<RunbookPage> pages) {}

        @Override
        protected ExitCode run(Invocation invocation) {
            List<RunbookPage> pages = RunbookPages.all();
            Table table = Table.of(Column.left("PAGE"), Column.left("ABOUT"));
            CommandReport report =
                    CommandReport.of("RunbookList", new PageList(pages)).table(table);
            for (RunbookPage page : pages) {
                table.row(page.name(), page.about());
                report.name(page.name());
            }
            invocation.print(report);
            return ExitCode.OK;
        }
    }

    /** Implements {@code raftkvctl runbook show}. */
    @Command(
            name = "show",
            description = {"Print a runbook.", "Exits with code 4 if the runbook does not exist."},
            footer = {"raftkvctl runbook show quorum-loss", "raftkvctl runbook show RaftNoLeader"})
    static final class RunbookShowCommand extends CtlCommand {
        private static final Pattern LINK = Pattern.compile("\\[([^\\]]+)]\\(([^)]+)\\)");
        private static final Pattern ITEM = Pattern.compile("\\s*(- |\\d+\\. )");
        private static final Pattern CELL_BORDER = Pattern.compile(" *\\| *");
        private static final int TABLE_COLUMNS_MAX = 120;

        /** Matches emphasis asterisks, or a code span, in which asterisks are literal. */
        private static final Pattern EMPHASIS =
                Pattern.compile("(`[^`]*`)|\\*\\*|(?<!\\*)\\*(?!\\*)(?=\\S)|(?<=\\S)\\*(?!\\*)");

        @Parameters(
                paramLabel = "PAGE",
                completionCandidates = PageNames.class,
                description = "Name of a runbook or an alert, as shown by 'raftkvctl runbook list'.")
        private String name;

        private record ShownPage(String name, String text) {}

        @Override
        protected ExitCode run(Invocation invocation) {
            RunbookPage page = RunbookPages.find(name);
            CommandReport report = CommandReport.of("RunbookPage", new ShownPage(page.name(), page.text()))
                    .name(page.name());
            boolean code = false;
            List<String> paragraph = new ArrayList<>();
            List<String> rows = new ArrayList<>();
            for (String line : page.text().lines().toList()) {
                boolean fence = line.strip().startsWith("```");
                if (!line.startsWith("|")) {
                    flushTable(rows, report);
                }
                if (code || fence || !continuesParagraph(line)) {
                    flush(paragraph, report);
                }
                if (fence) {
                    code = !code;
                } else if (code) {
                    report.line(Cell.of("    " + line, TextStyle.STRONG));
                } else if (line.startsWith("#")) {
                    report.line(Cell.of(line.replaceFirst("^#+ ", ""), TextStyle.STRONG));
                } else if (line.isBlank()) {
                    report.line();
                } else if (!line.startsWith("|")) {
                    paragraph.add(line);
                } else if (!line.startsWith("|--")) {
                    rows.add(line);
                }
            }
            flushTable(rows, report);
            flush(paragraph, report);
            invocation.print(report);
            return ExitCode.OK;
        }

        /**
         * Returns whether a line continues the previous paragraph instead of starting a list item, table row or
         * heading.
         */
        private static boolean continuesParagraph(String line) {
            return !line.isBlank() && !line.matches("(#|\\||\\s*(- |\\d+\\. )).*");
        }

        private static void flush(List<String> paragraph, CommandReport report) {
            if (paragraph.isEmpty()) {
                return;
            }
            String first = paragraph.get(0);
            String text = first
                    + paragraph.stream().skip(1).map(line -> " " + line.strip()).collect(Collectors.joining());
            Matcher item = ITEM.matcher(first);
            report.paragraph(item.lookingAt() ? item.end() : 0, plain(text));
            paragraph.clear();
        }

        /** Prints the rows as a table if it fits the page width, and otherwise as one paragraph per row. */
        private static void flushTable(List<String> rows, CommandReport report) {
            List<String[]> cells = rows.stream()
                    .map(row -> CELL_BORDER.split(plain(row).replace("`", "").replaceAll("^\\| *| *\\|$", ""), -1))
                    .toList();
            if (!cells.isEmpty() && fits(cells)) {
                Table table = Table.withHeadings(cells.get(0));
                cells.stream().skip(1).forEach(row -> table.row((Object[]) row));
                report.table(table);
            } else {
                rows.forEach(row -> report.paragraph("| ".length(), plain(row)));
            }
            rows.clear();
        }

        private static boolean fits(List<String[]> cells) {
            int columns = cells.get(0).length;
            return cells.stream().allMatch(row -> row.length == columns)
                    && IntStream.range(0, columns)
                                    .map(column -> cells.stream()
                                            .mapToInt(row -> row[column].length() + "  ".length())
                                            .max()
                                            .orElseThrow())
                                    .sum()
                            <= TABLE_COLUMNS_MAX;
        }

        private static String plain(String text) {
            return EMPHASIS.matcher(LINK.matcher(text).replaceAll(link -> Matcher.quoteReplacement(linkText(link))))
                    .replaceAll("$1");
        }

        /** A terminal cannot follow a link, so the target's file name is added to the link text. */
        private static String linkText(MatchResult link) {
            String text = link.group(1);
            String file = link.group(2).replaceFirst("#.*", "").replaceFirst("^(\\.\\./)+", "");
            return file.isEmpty() || file.endsWith(text) || file.endsWith(text + ".md")
                    ? text
                    : text + " (" + file + ")";
        }
    }

    /** Lists the runbook names for shell completion. */
    static final class PageNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return RunbookPages.all().stream().map(RunbookPage::name).iterator();
        }
    }
}
