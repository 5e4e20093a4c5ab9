package io.raftkv.ctl.base.output;

import io.raftkv.util.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A borderless text table with two spaces between columns, which is easy to read and to process with awk. Some columns
 * appear only in wide output.
 */
public final class Table {
    private static final String GAP = "  ";

    private final List<Column> columns;
    private final List<List<Cell>> rows = new ArrayList<>();

    List<String> optionalColumns = List.of();

    private Table(List<Column> columns) {
        this.columns = List.copyOf(columns);
    }

    public static Table of(Column... columns) {
        return new Table(List.of(columns));
    }

    /** Creates a table whose columns are all left-aligned and always shown. */
    public static Table withHeadings(String... headings) {
        List<Column> columns = new ArrayList<>();
        for (String heading : headings) {
            columns.add(Column.left(heading));
        }
        return new Table(columns);
    }

    /** Adds a row; a cell is a {@link Cell} or anything printable, {@code null} prints as a dash. */
    public Table row(Object... cells) {
        Check.argument(cells.length == columns.size(), "%s cells for %s columns", cells.length, columns.size());
        List<Cell> row = new ArrayList<>(cells.length);
        for (Object cell : cells) {
            row.add(cell instanceof Cell existing ? existing : Cell.of(cell));
        }
        rows.add(row);
        return this;
    }

    /** Adds a line that spans all columns, for a note between two rows. */
    public Table spanningRow(Object text) {
        rows.add(List.of(text instanceof Cell existing ? existing : Cell.of(text)));
        return this;
    }

    /** Sets the columns to drop, in order, until the table fits the terminal. Wide output always includes them. */
    public Table withOptionalColumns(String... headings) {
        optionalColumns = List.of(headings);
        return this;
    }

    private boolean isSpanningRow(List<Cell> row) {
        return row.size() < columns.size();
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Renders the table without trailing spaces. An empty table has only its header. */
    List<String> lines(RenderOptions renderOptions) {
        Palette palette = renderOptions.palette();
        int[] widths = new int[columns.size()];
        for (int i = 0; i < widths.length; i++) {
            widths[i] = DisplayWidth.of(columns.get(i).heading());
            for (List<Cell> row : rows) {
                if (!isSpanningRow(row)) {
                    widths[i] = Math.max(widths[i], DisplayWidth.of(row.get(i).text()));
                }
            }
        }
        List<Integer> visibleColumns = visibleColumns(widths, renderOptions);
        List<String> lines = new ArrayList<>(rows.size() + 1);
        List<Cell> headings = columns.stream()
                .map(column -> new Cell(column.heading(), TextStyle.STRONG))
                .toList();
        lines.add(line(headings, widths, visibleColumns, palette));
        for (List<Cell> row : rows) {
            lines.add(
                    isSpanningRow(row)
                            ? palette.paint(row.get(0).text(), row.get(0).style())
                            : line(row, widths, visibleColumns, palette));
        }
        return lines;
    }

    /** Renders the table as Markdown. A spanning row fills only the first cell. */
    List<String> markdown() {
        List<Integer> visibleColumns =
                visibleColumns(new int[columns.size()], new RenderOptions(false, Palette.NONE, Integer.MAX_VALUE));
        List<String> lines = new ArrayList<>();
        lines.add(MarkdownEscaper.row(
                visibleColumns.stream().map(i -> columns.get(i).heading()).toList()));
        lines.add(MarkdownEscaper.row(visibleColumns.stream()
                .map(i -> columns.get(i).alignRight() ? "--:" : "---")
                .toList()));
        for (List<Cell> row : rows) {
            List<Cell> cells = isSpanningRow(row)
                    ? row
                    : visibleColumns.stream().map(row::get).toList();
            lines.add(MarkdownEscaper.row(cells.stream().map(Cell::text).toList()));
        }
        return lines;
    }

    private List<Integer> visibleColumns(int[] widths, RenderOptions renderOptions) {
        List<Integer> visibleColumns = IntStream.range(0, widths.length)
                .filter(i -> renderOptions.wide() || !columns.get(i).wideOnly())
                .boxed()
                .collect(Collectors.toCollection(ArrayList::new));
        for (String heading : renderOptions.wide() ? List.<String>of() : optionalColumns) {
            if (visibleColumns.stream().mapToInt(i -> widths[i] + GAP.length()).sum() - GAP.length()
                    > renderOptions.columns()) {
                visibleColumns.removeIf(i -> columns.get(i).heading().equals(heading));
            }
        }
        return visibleColumns;
    }

    private String line(List<Cell> cells, int[] widths, List<Integer> visibleColumns, Palette palette) {
        StringBuilder line = new StringBuilder();
        int pending = 0; // blanks are written only when something follows them
        boolean first = true;
        for (int i : visibleColumns) {
            if (!first) {
                pending += GAP.length();
            }
            first = false;
            Cell cell = cells.get(i);
            int padding = widths[i] - DisplayWidth.of(cell.text());
            boolean right = columns.get(i).alignRight();
            if (right) {
                pending += padding;
            }
            if (!cell.text().isEmpty()) {
                line.append(" ".repeat(pending)).append(palette.paint(cell.text(), cell.style()));
                pending = 0;
            }
            if (!right) {
                pending += padding;
            }
        }
        return line.toString();
    }
}
