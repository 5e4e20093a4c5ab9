package io.raftkv.ctl.feature.kv.transfer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.util.Check;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads CSV rows under a header that includes the columns {@code key} and {@code value}. */
final class CsvRecordReader implements ImportRecordReader {
    private static final Set<String> COLUMNS =
            Set.of("key", "value", "encoding", "key_encoding", "revision", KeyRecord.TTL);

    /** Spreadsheets separate cells with any of these characters, and some programs add a space. */
    private static final Pattern SEPARATOR = Pattern.compile("[,;\t] ?");

    /** The parser would keep the quotation marks of such a cell as data. */
    private static final Pattern SPACE_BEFORE_QUOTE = Pattern.compile(" +\"");

    private static final int FIRST_CELL_LENGTH_MAX = 64;

    private final String name;
    private final int linesBefore;
    private final BoundedRecordText text;
    private final CsvParser csv;
    private final List<String> header;
    /** The file and line of the last row. */
    private String origin;

    private Optional<String> firstPadded = Optional.empty();

    CsvRecordReader(String name, BoundedRecordText text, int linesBefore) throws IOException {
        this.name = name;
        this.linesBefore = linesBefore;
        this.text = text;
        String separator = firstSeparator(text);
        this.csv = CsvFactory.builder()
                .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                .configure(CsvParser.Feature.TRIM_SPACES, separator.endsWith(" "))
                .build()
                .createParser(text);
        csv.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator.charAt(0)));
        List<String> first = header(row());
        // Excel may declare the delimiter on a separate first line.
        this.header = first.equals(List.of("sep=")) ? header(row()) : first;
        Optional<String> unknown =
                header.stream().filter(cell -> !COLUMNS.contains(cell)).findFirst();
        if (unknown.isPresent() && header.containsAll(List.of("key", "value"))) {
            throw ImportRecordReader.invalidInput(
                    origin,
                    "unknown column '" + unknown.get() + "'; remove it (supported columns: "
                            + String.join(", ", new TreeSet<>(COLUMNS)) + ")",
                    null);
        }
        if (new HashSet<>(header).size() < header.size() || !header.containsAll(List.of("key", "value"))) {
            throw CtlException.usage(origin + ": expected a JSON object or a CSV header", EXPECTED_FORMAT);
        }
    }

    private static String firstSeparator(BufferedReader text) throws IOException {
        CharBuffer start = CharBuffer.allocate(FIRST_CELL_LENGTH_MAX);
        text.mark(FIRST_CELL_LENGTH_MAX + 1);
        while (start.hasRemaining() && text.read(start) >= 0) {
            // A pipe may deliver the text in parts.
        }
        text.reset();
        Matcher separator = SEPARATOR.matcher(start.flip());
        return separator.find() ? separator.group() : ",";
    }

    private static List<String> header(List<String> row) {
        return row == null
                ? List.of()
                : trimTrailingCells(row, 0).stream()
                        .map(cell -> cell.strip().toLowerCase(Locale.ROOT))
                        .toList();
    }

    @Override
    public TransferRecord next() throws IOException {
        List<String> row = row();
        if (row == null) {
            return null;
        }
        trimTrailingCells(row, header.size());
        if (firstPadded.isEmpty() && row.stream().anyMatch(CsvRecordReader::isPadded)) {
            firstPadded = Optional.of(origin);
        }
        try {
            Check.argument(
                    row.size() == header.size(),
                    "%s cells, but the header has %s; quote any cell that contains a separator",
                    row.size(),
                    header.size());
            Check.argument(
                    row.stream()
                            .noneMatch(cell -> SPACE_BEFORE_QUOTE.matcher(cell).lookingAt()),
                    "a space precedes a quotation mark; remove the space, or use JSON if both are data");
            KeyRecord item = KeyRecord.of(
                    cell(row, "key"),
                    cell(row, "key_encoding"),
                    cell(row, "value"),
                    cell(row, "encoding"),
                    cell(row, KeyRecord.TTL));
            return ImportRecordReader.toTransferRecord(item, origin);
        } catch (IllegalArgumentException e) {
            throw ImportRecordReader.invalidInput(origin, e.getMessage(), e);
        }
    }

    @Override
    public List<String> warnings() {
        return firstPadded.stream()
                .map(place -> "spaces around a key or value are imported as part of it (first at " + place + ")")
                .toList();
    }

    private static boolean isPadded(String cell) {
        return !cell.isBlank() && (cell.startsWith(" ") || cell.endsWith(" "));
    }

    /** Returns the next row that is not blank, or {@code null} at the end. Spreadsheets write cleared rows as blank cells. */
    private List<String> row() throws IOException {
        text.startRecord();
        try {
            while (csv.nextToken() == JsonToken.START_ARRAY) {
                List<String> row = new ArrayList<>();
                while (csv.nextToken() == JsonToken.VALUE_STRING) {
                    origin = row.isEmpty() ? cellOrigin() : origin;
                    row.add(csv.getText());
                    BoundedRecordText.require(row.size() <= BoundedRecordText.FIELDS_MAX);
                }
                if (!row.stream().allMatch(String::isBlank)) {
                    return row;
                }
            }
            return null;
        } catch (StreamConstraintsException e) {
            throw BoundedRecordText.tooLarge(cellOrigin(), e);
        } catch (JsonProcessingException e) {
            throw ImportRecordReader.invalidInput(cellOrigin(), "not CSV: " + e.getOriginalMessage(), e);
        }
    }

    private String cellOrigin() {
        return name + ":" + (linesBefore + csv.currentTokenLocation().getLineNr());
    }

    /** Removes trailing empty cells, which spreadsheets write for any column that was ever edited. */
    private static List<String> trimTrailingCells(List<String> row, int sizeMin) {
        while (row.size() > sizeMin && row.get(row.size() - 1).isEmpty()) {
            row.remove(row.size() - 1);
        }
        return row;
    }

    private String cell(List<String> row, String column) {
        int index = header.indexOf(column);
        return index < 0 ? "" : row.get(index);
    }
}
