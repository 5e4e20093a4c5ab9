package io.raftkv.ctl.feature.kv;

import io.raftkv.util.Check;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the rows of a CSV file (RFC 4180), skipping blank lines. The delimiter is the first comma, semicolon or tab in
 * the header, because spreadsheets use all three.
 */
final class CsvReader {
    /** Prevents an unclosed quotation mark from reading the rest of a large file into memory. */
    private static final int CELL_LENGTH_MAX = 20_000_000;

    private static final String DELIMITERS = ",;\t";
    private static final int END = -1;

    private final BufferedReader text;
    private int delimiter;
    private long line;
    private long rowLine;
    private long paddedLine;

    /** @param line the number of the first line */
    CsvReader(BufferedReader text, long line) {
        this.text = text;
        this.line = line;
    }

    /**
     * Returns the next row, or {@code null} at the end of the file.
     *
     * @throws IllegalArgumentException if the row is not valid CSV
     */
    List<String> next() throws IOException {
        List<String> row = row();
        while (row != null && row.size() == 1 && row.get(0).isBlank()) {
            row = row();
        }
        return row;
    }

    /** Returns the line on which the last row began. */
    long line() {
        return rowLine;
    }

    /** Returns the first line that has whitespace around an unquoted cell, or 0 if there is none. */
    long paddedLine() {
        return paddedLine;
    }

    /** Resets the padding detection after the header, where whitespace is insignificant. */
    void resetPadding() {
        paddedLine = 0;
    }

    private String finishCell(StringBuilder cell, boolean quoted) {
        String text = cell.toString();
        if (paddedLine == 0 && !quoted && !text.isBlank() && !text.equals(text.strip())) {
            paddedLine = rowLine;
        }
        return text;
    }

    private List<String> row() throws IOException {
        rowLine = line;
        int ch = read();
        if (ch == END) {
            return null;
        }
        List<String> cells = new ArrayList<>();
        StringBuilder cell = new StringBuilder();
        boolean closed = false;
        boolean blank = true;
        while (ch != END && ch != '\n' && ch != '\r') {
            if (isDelimiter(ch)) {
                cells.add(finishCell(cell, closed));
                cell.setLength(0);
                closed = false;
                blank = true;
            } else if (ch == '"' && blank && !closed) {
                cell.setLength(0); // some programs write a space after each delimiter
                readQuoted(cell);
                closed = true;
            } else if (!closed || !Character.isWhitespace(ch)) {
                Check.argument(
                        !closed,
                        "unexpected text after a closing quotation mark; write \"\" for a quotation mark inside"
                                + " a cell");
                append(cell, ch);
                blank &= Character.isWhitespace(ch);
            }
            ch = read();
        }
        if (ch == '\r' && peek() == '\n') {
            read();
        }
        line++;
        cells.add(finishCell(cell, closed));
        return cells;
    }

    private boolean isDelimiter(int ch) {
        if (delimiter == 0 && DELIMITERS.indexOf(ch) >= 0) {
            delimiter = ch;
        }
        return ch == delimiter;
    }

    /** Reads up to the closing quotation mark, preserving line breaks. */
    private void readQuoted(StringBuilder cell) throws IOException {
        for (int ch = read(); ch != END; ch = read()) {
            if (ch == '"') {
                if (peek() != '"') {
                    return;
                }
                read();
            } else if (ch == '\n' || (ch == '\r' && peek() != '\n')) {
                line++;
            }
            append(cell, ch);
        }
        throw new IllegalArgumentException("a quotation mark is not closed");
    }

    private static void append(StringBuilder cell, int ch) {
        Check.argument(
                cell.length() < CELL_LENGTH_MAX,
                "a cell is longer than %s characters; perhaps a quotation mark is not closed",
                CELL_LENGTH_MAX);
        cell.append((char) ch);
    }

    private int read() throws IOException {
        return text.read();
    }

    private int peek() throws IOException {
        text.mark(1);
        int next = text.read();
        text.reset();
        return next;
    }
}
