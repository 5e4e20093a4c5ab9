package io.raftkv.ctl.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import io.raftkv.check.Check;
import io.raftkv.ctl.output.Palette.DisplayWidth;
import io.raftkv.ctl.output.Palette.Style;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * The result of one command, before anybody decided how to print it.
 *
 * <p>{@code data} is what programs read: any value that {@link io.raftkv.api.Json} can map to an object. The text is
 * what people read: lines and tables in order. The names are for {@code -o name}, one per line.
 */
public final class Report {
    /** Longer lines are hard to read, however wide the terminal is. */
    private static final int PAGE_COLUMNS = 120;

    private final String kind;
    private final Object data;
    private final List<Part> parts = new ArrayList<>();
    private final List<String> names = new ArrayList<>();

    private Report(String kind, Object data) {
        this.kind = Objects.requireNonNull(kind, "kind");
        this.data = Objects.requireNonNull(data, "data");
    }

    /** @param kind of the result, e.g. {@code ClusterStatus}; with {@code data} the stable interface for programs */
    public static Report of(String kind, Object data) {
        return new Report(kind, data);
    }

    /** One line of text for people; pieces are joined as they are. */
    public Report line(Object... pieces) {
        parts.add(new Line(cells(pieces)));
        return this;
    }

    private static List<Cell> cells(Object... pieces) {
        return Arrays.stream(pieces)
                .map(piece -> piece instanceof Cell made ? made : Cell.of(piece))
                .toList();
    }

    /**
     * As {@link #line}, of words: a terminal gets it in lines that fit. Elsewhere it stays whole, so that a search finds
     * it.
     *
     * @param indent of all lines but the first
     */
    public Report sentence(int indent, Object... pieces) {
        parts.add(new Prose(indent, Integer.MAX_VALUE, cells(pieces)));
        return this;
    }

    /** Part of a page that is to be read, wherever it is printed. */
    public Report paragraph(int indent, String text) {
        parts.add(new Prose(indent, PAGE_COLUMNS, cells(text)));
        return this;
    }

    /** @param level 1 for the title, 2 for a section; it matters in Markdown only */
    public Report heading(int level, String text) {
        parts.add(new Heading(level, Cell.of(text, Style.STRONG)));
        return this;
    }

    /** One item of a list. */
    public Report item(Object... pieces) {
        parts.add(new Item(cells(pieces)));
        return this;
    }

    public Report table(Table table) {
        parts.add(new Rows(table, ""));
        return this;
    }

    /**
     * @param ofNothing replaces the headings if there are no rows, so that a script that skips the first line skips it,
     *     too
     */
    public Report table(Table table, String ofNothing) {
        parts.add(new Rows(table, ofNothing));
        return this;
    }

    public Report name(String name) {
        names.add(name);
        return this;
    }

    public Report names(List<String> more) {
        names.addAll(more);
        return this;
    }

    String kind() {
        return kind;
    }

    Object data() {
        return data;
    }

    List<String> names() {
        return names;
    }

    /** @param columns of the terminal, asked at most once */
    List<String> text(boolean wide, Palette palette, IntSupplier columns) {
        boolean breaks = parts.stream()
                .anyMatch(part -> part instanceof Prose
                        || part instanceof Item
                        || part instanceof Rows rows && !rows.table().spare.isEmpty());
        Page page = new Page(wide, palette, breaks ? columns.getAsInt() : Integer.MAX_VALUE);
        List<String> lines = new ArrayList<>();
        for (Part part : parts) {
            part.addTo(lines, page);
        }
        return lines;
    }

    /** Each part is a block of its own, except that items form one list. */
    List<String> markdown() {
        List<String> lines = new ArrayList<>();
        Part previous = null;
        for (Part part : parts) {
            List<String> block = part.markdown();
            if (!block.equals(List.of(""))) {
                if (previous != null && !(previous instanceof Item && part instanceof Item)) {
                    lines.add("");
                }
                lines.addAll(block);
                previous = part;
            }
        }
        return lines;
    }

    private static String escaped(List<Cell> pieces) {
        return Markdown.escape(pieces.stream().map(Cell::text).collect(Collectors.joining()));
    }

    private record Page(boolean wide, Palette palette, int columns) {}

    private sealed interface Part {
        void addTo(List<String> lines, Page page);

        List<String> markdown();
    }

    private record Heading(int level, Cell text) implements Part {
        @Override
        public void addTo(List<String> lines, Page page) {
            new Line(List.of(text)).addTo(lines, page);
        }

        @Override
        public List<String> markdown() {
            return List.of("#".repeat(level) + " " + Markdown.escape(text.text()));
        }
    }

    private record Item(List<Cell> pieces) implements Part {
        @Override
        public void addTo(List<String> lines, Page page) {
            List<Cell> marked = new ArrayList<>(cells("- "));
            marked.addAll(pieces);
            new Prose(2, Integer.MAX_VALUE, marked).addTo(lines, page);
        }

        @Override
        public List<String> markdown() {
            return List.of("- " + escaped(pieces));
        }
    }

    private record Line(List<Cell> pieces) implements Part {
        @Override
        public void addTo(List<String> lines, Page page) {
            StringBuilder line = new StringBuilder();
            pieces.forEach(piece -> line.append(page.palette().paint(piece.text(), piece.style())));
            lines.add(line.toString());
        }

        @Override
        public List<String> markdown() {
            return List.of(escaped(pieces));
        }
    }

    private record Prose(int indent, int columnsMax, List<Cell> pieces) implements Part {
        @Override
        public void addTo(List<String> lines, Page page) {
            int columns = Math.min(columnsMax, page.columns());
            StringBuilder line = new StringBuilder();
            int used = 0;
            for (Cell piece : pieces) {
                StringBuilder fitting = new StringBuilder();
                for (String word : piece.text().split("(?<=\\S )(?=\\S)")) {
                    if (used > indent && used + DisplayWidth.of(word.stripTrailing()) > columns) {
                        String whole = fitting.toString().stripTrailing();
                        lines.add(line + page.palette().paint(whole, piece.style()));
                        line = new StringBuilder(" ".repeat(indent));
                        fitting = new StringBuilder();
                        used = indent;
                    }
                    fitting.append(word);
                    used += DisplayWidth.of(word);
                }
                line.append(page.palette().paint(fitting.toString(), piece.style()));
            }
            lines.add(line.toString());
        }

        @Override
        public List<String> markdown() {
            return List.of(escaped(pieces));
        }
    }

    private record Rows(Table table, String ofNothing) implements Part {
        @Override
        public void addTo(List<String> lines, Page page) {
            boolean nothing = table.isEmpty() && !ofNothing.isEmpty();
            lines.addAll(nothing ? List.of(ofNothing) : table.lines(page));
        }

        @Override
        public List<String> markdown() {
            return table.isEmpty() && !ofNothing.isEmpty() ? List.of(Markdown.escape(ofNothing)) : table.markdown();
        }
    }

    /** One field of a table, or a piece of a line. Whatever it is made of, its text can be seen and stays on its line. */
    public record Cell(String text, Style style) {
        public Cell {
            text = VisibleText.ofLine(Objects.requireNonNull(text, "text"));
            Objects.requireNonNull(style, "style");
        }

        public static Cell of(Object value) {
            return new Cell(value == null ? "-" : String.valueOf(value), Style.PLAIN);
        }

        public static Cell of(Object value, Style style) {
            return new Cell(value == null ? "-" : String.valueOf(value), style);
        }
    }

    /**
     * Rows under headings, two spaces between columns, no lines: easy to read, and to cut with awk. Some columns appear
     * in the wide form only.
     */
    public static final class Table {
        private static final String GAP = "  ";

        private final List<Column> columns;
        private final List<List<Cell>> rows = new ArrayList<>();

        private List<String> spare = List.of();

        private Table(List<Column> columns) {
            this.columns = List.copyOf(columns);
        }

        /** @param wideOnly left out unless the wide form is asked for */
        public record Column(String heading, boolean alignRight, boolean wideOnly) {
            public static Column left(String heading) {
                return new Column(heading, false, false);
            }

            public static Column right(String heading) {
                return new Column(heading, true, false);
            }

            public Column wide() {
                return new Column(heading, alignRight, true);
            }
        }

        public static Table of(Column... columns) {
            return new Table(List.of(columns));
        }

        /** All columns left aligned and always shown. */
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
                row.add(cell instanceof Cell made ? made : Cell.of(cell));
            }
            rows.add(row);
            return this;
        }

        /** Adds a line that belongs to no column, for what is between two rows. */
        public Table remark(Object text) {
            rows.add(List.of(text instanceof Cell made ? made : Cell.of(text)));
            return this;
        }

        /** Columns that are left out, in this order, until the table fits into a terminal. The wide form has them. */
        public Table sparing(String... headings) {
            spare = List.of(headings);
            return this;
        }

        private boolean isRemark(List<Cell> row) {
            return row.size() < columns.size();
        }

        public boolean isEmpty() {
            return rows.isEmpty();
        }

        /** The lines without trailing blanks; only the headings when there are no rows. */
        public List<String> lines(boolean wide, Palette palette) {
            return lines(new Page(wide, palette, Integer.MAX_VALUE));
        }

        private List<String> lines(Page page) {
            Palette palette = page.palette();
            int[] widths = new int[columns.size()];
            for (int i = 0; i < widths.length; i++) {
                widths[i] = DisplayWidth.of(columns.get(i).heading());
                for (List<Cell> row : rows) {
                    if (!isRemark(row)) {
                        widths[i] =
                                Math.max(widths[i], DisplayWidth.of(row.get(i).text()));
                    }
                }
            }
            List<Integer> shown = shown(widths, page);
            List<String> lines = new ArrayList<>(rows.size() + 1);
            List<Cell> headings = columns.stream()
                    .map(column -> new Cell(column.heading(), Style.STRONG))
                    .toList();
            lines.add(line(headings, widths, shown, palette));
            for (List<Cell> row : rows) {
                lines.add(
                        isRemark(row)
                                ? palette.paint(row.get(0).text(), row.get(0).style())
                                : line(row, widths, shown, palette));
            }
            return lines;
        }

        /** A remark is a row with one cell; Markdown leaves the others empty. */
        private List<String> markdown() {
            List<Integer> shown = shown(new int[columns.size()], new Page(false, Palette.NONE, Integer.MAX_VALUE));
            List<String> lines = new ArrayList<>();
            lines.add(Markdown.row(shown.stream().map(i -> columns.get(i).heading()).toList()));
            lines.add(Markdown.row(shown.stream().map(i -> columns.get(i).alignRight() ? "--:" : "---").toList()));
            for (List<Cell> row : rows) {
                List<Cell> cells = isRemark(row) ? row : shown.stream().map(row::get).toList();
                lines.add(Markdown.row(cells.stream().map(Cell::text).toList()));
            }
            return lines;
        }

        private List<Integer> shown(int[] widths, Page page) {
            List<Integer> shown = IntStream.range(0, widths.length)
                    .filter(i -> page.wide() || !columns.get(i).wideOnly())
                    .boxed()
                    .collect(Collectors.toCollection(ArrayList::new));
            for (String heading : page.wide() ? List.<String>of() : spare) {
                if (shown.stream().mapToInt(i -> widths[i] + GAP.length()).sum() - GAP.length() > page.columns()) {
                    shown.removeIf(i -> columns.get(i).heading().equals(heading));
                }
            }
            return shown;
        }

        private String line(List<Cell> cells, int[] widths, List<Integer> shown, Palette palette) {
            StringBuilder line = new StringBuilder();
            int pending = 0; // blanks are written only when something follows them
            boolean first = true;
            for (int i : shown) {
                if (!first) {
                    pending += GAP.length();
                }
                first = false;
                Cell cell = cells.get(i);
                int blanks = widths[i] - DisplayWidth.of(cell.text());
                boolean right = columns.get(i).alignRight();
                if (right) {
                    pending += blanks;
                }
                if (!cell.text().isEmpty()) {
                    line.append(" ".repeat(pending)).append(palette.paint(cell.text(), cell.style()));
                    pending = 0;
                }
                if (!right) {
                    pending += blanks;
                }
            }
            return line.toString();
        }
    }

    /** A result as a document for programs: {@code apiVersion} and {@code kind} first, then its fields. */
    static final class Documents {
        static final String API_VERSION = "raftkvctl/v1";

        private Documents() {}

        static String json(String kind, Object data, boolean onOneLine) {
            ObjectNode document = document(kind, data);
            try {
                String text = onOneLine
                        ? Json.mapper().writeValueAsString(document)
                        : Json.mapper().writerWithDefaultPrettyPrinter().writeValueAsString(document);
                return VisibleText.ofMessage(text); // Jackson escapes only those of ASCII
            } catch (JsonProcessingException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static final Pattern VALUE = Pattern.compile("=");

        static String yaml(String kind, Object data) {
            DumperOptions options = new DumperOptions();
            options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
            options.setSplitLines(false);
            Resolver resolver = new Resolver();
            resolver.addImplicitResolver(
                    new Tag("tag:yaml.org,2002:value"), VALUE, "="); // for YAML 1.1 no text, unless it is in quotes
            return new Yaml(new SafeConstructor(new LoaderOptions()), new Representer(options), options, resolver)
                    .dump(Json.mapper().convertValue(document(kind, data), Object.class));
        }

        private static ObjectNode document(String kind, Object data) {
            ObjectNode document = Json.mapper().createObjectNode();
            document.put("apiVersion", API_VERSION);
            document.put("kind", kind);
            JsonNode fields = Json.mapper().valueToTree(data);
            if (fields.isObject()) {
                document.setAll((ObjectNode) fields);
            } else {
                document.set("items", fields);
            }
            return document;
        }
    }
}
