package io.raftkv.ctl.base.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.api.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * The result of a command, independent of the output format.
 *
 * <p>{@code data} is the machine-readable form and can be any value that {@link io.raftkv.api.Json} maps to an object.
 * The human-readable form is a sequence of lines and tables. The names are printed one per line for {@code -o name}.
 */
public final class CommandReport {
    /** The maximum paragraph width. Longer lines are hard to read even on a wide terminal. */
    private static final int PAGE_COLUMNS = 120;

    private final String kind;
    private Object data;
    private final List<Part> parts = new ArrayList<>();
    private final List<Name> names = new ArrayList<>();
    private boolean nameList;

    /** @param encoded whether the text is the encoding of a binary name, and may therefore equal another name */
    record Name(String text, boolean encoded) {}

    private CommandReport(String kind, Object data) {
        this.kind = Objects.requireNonNull(kind, "kind");
        this.data = Objects.requireNonNull(data, "data");
    }

    /**
     * @param kind the result type, such as {@code ClusterStatus}; together with {@code data}, it is a stable interface
     *     for scripts
     */
    public static CommandReport of(String kind, Object data) {
        return new CommandReport(kind, data);
    }

    /** Adds a line of text. The pieces are joined without separators. */
    public CommandReport line(Object... pieces) {
        parts.add(new Line(cells(pieces)));
        return this;
    }

    private static List<Cell> cells(Object... pieces) {
        return Arrays.stream(pieces)
                .map(piece -> piece instanceof Cell existing ? existing : Cell.of(piece))
                .toList();
    }

    /**
     * Adds a {@link #line} that is word-wrapped on a terminal. Elsewhere it stays on one line so that it can be
     * searched.
     *
     * @param indent the indentation of continuation lines
     */
    public CommandReport wrappedLine(int indent, Object... pieces) {
        parts.add(new Prose(indent, Integer.MAX_VALUE, cells(pieces)));
        return this;
    }

    /** Adds a paragraph that is word-wrapped whether or not the output is a terminal. */
    public CommandReport paragraph(int indent, String text) {
        parts.add(new Prose(indent, PAGE_COLUMNS, cells(text)));
        return this;
    }

    /** @param level 1 for the title or 2 for a section; used only in Markdown */
    public CommandReport heading(int level, String text) {
        parts.add(new Heading(level, Cell.of(text, TextStyle.STRONG)));
        return this;
    }

    /** Adds a list item. */
    public CommandReport item(Object... pieces) {
        parts.add(new Item(cells(pieces)));
        return this;
    }

    public CommandReport table(Table table) {
        parts.add(new Rows(table, ""));
        return this;
    }

    /**
     * @param ofNothing the message that replaces the header if there are no rows, so that scripts that skip the first
     *     line also skip the message
     */
    public CommandReport table(Table table, String ofNothing) {
        parts.add(new Rows(table, ofNothing));
        return this;
    }

    public CommandReport name(String name) {
        return name(name, false);
    }

    public CommandReport name(String text, boolean encoded) {
        names.add(new Name(text, encoded));
        return this;
    }

    /** Makes the names the default output, as with {@code -o name}. */
    public CommandReport asNameList() {
        nameList = true;
        return this;
    }

    boolean isNameList() {
        return nameList;
    }

    public CommandReport names(List<String> more) {
        more.forEach(this::name);
        return this;
    }

    /** Adds the field {@code changed} to the machine-readable form, unless the data has such a field. */
    public CommandReport withChanged(boolean changed) {
        ObjectNode fields = Json.mapper().valueToTree(data);
        data = Json.mapper().createObjectNode().put("changed", changed).setAll(fields);
        return this;
    }

    String kind() {
        return kind;
    }

    Object data() {
        return data;
    }

    List<Name> names() {
        return names;
    }

    /** @param columns supplies the terminal width; called at most once */
    List<String> text(boolean wide, Palette palette, IntSupplier columns) {
        boolean needsWidth = parts.stream()
                .anyMatch(part -> part instanceof Prose
                        || part instanceof Item
                        || part instanceof Rows rows
                                && !rows.table().optionalColumns.isEmpty());
        RenderOptions renderOptions =
                new RenderOptions(wide, palette, needsWidth ? columns.getAsInt() : Integer.MAX_VALUE);
        List<String> lines = new ArrayList<>();
        for (Part part : parts) {
            part.addTo(lines, renderOptions);
        }
        return lines;
    }

    /** Renders each part as a Markdown block. Consecutive items form one list. */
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
        return MarkdownEscaper.escape(pieces.stream().map(Cell::text).collect(Collectors.joining()));
    }

    private sealed interface Part {
        void addTo(List<String> lines, RenderOptions renderOptions);

        List<String> markdown();
    }

    private record Heading(int level, Cell text) implements Part {
        @Override
        public void addTo(List<String> lines, RenderOptions renderOptions) {
            new Line(List.of(text)).addTo(lines, renderOptions);
        }

        @Override
        public List<String> markdown() {
            return List.of("#".repeat(level) + " " + MarkdownEscaper.escape(text.text()));
        }
    }

    private record Item(List<Cell> pieces) implements Part {
        @Override
        public void addTo(List<String> lines, RenderOptions renderOptions) {
            List<Cell> marked = new ArrayList<>(cells("- "));
            marked.addAll(pieces);
            new Prose(2, Integer.MAX_VALUE, marked).addTo(lines, renderOptions);
        }

        @Override
        public List<String> markdown() {
            return List.of("- " + escaped(pieces));
        }
    }

    private record Line(List<Cell> pieces) implements Part {
        @Override
        public void addTo(List<String> lines, RenderOptions renderOptions) {
            StringBuilder line = new StringBuilder();
            pieces.forEach(piece -> line.append(renderOptions.palette().paint(piece.text(), piece.style())));
            lines.add(line.toString());
        }

        @Override
        public List<String> markdown() {
            return List.of(escaped(pieces));
        }
    }

    private record Prose(int indent, int columnsMax, List<Cell> pieces) implements Part {
        @Override
        public void addTo(List<String> lines, RenderOptions renderOptions) {
            int columns = Math.min(columnsMax, renderOptions.columns());
            StringBuilder line = new StringBuilder();
            int used = 0;
            for (Cell piece : pieces) {
                StringBuilder fitting = new StringBuilder();
                for (String word : piece.text().split("(?<=\\S )(?=\\S)")) {
                    if (used > indent && used + DisplayWidth.of(word.stripTrailing()) > columns) {
                        String whole = fitting.toString().stripTrailing();
                        lines.add(line + renderOptions.palette().paint(whole, piece.style()));
                        line = new StringBuilder(" ".repeat(indent));
                        fitting = new StringBuilder();
                        used = indent;
                    }
                    fitting.append(word);
                    used += DisplayWidth.of(word);
                }
                line.append(renderOptions.palette().paint(fitting.toString(), piece.style()));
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
        public void addTo(List<String> lines, RenderOptions renderOptions) {
            boolean nothing = table.isEmpty() && !ofNothing.isEmpty();
            lines.addAll(nothing ? List.of(ofNothing) : table.lines(renderOptions));
        }

        @Override
        public List<String> markdown() {
            return table.isEmpty() && !ofNothing.isEmpty()
                    ? List.of(MarkdownEscaper.escape(ofNothing))
                    : table.markdown();
        }
    }
}
