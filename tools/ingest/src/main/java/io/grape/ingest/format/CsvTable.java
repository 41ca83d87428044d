package io.grape.ingest.format;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import io.grape.mapping.MappingException;
import io.grape.mapping.MappingOptions;
import io.grape.mapping.SchemaInference;
import io.grape.mapping.Values;
import io.grape.model.Vector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads CSV and TSV with FastCSV, and finds the header. A cell is a text, or null if it is empty; {@link ColumnTypes} converts it. */
final class CsvTable implements Table {
    private static final int MAX_FIELD_LENGTH = 8 << 20;
    private static final int MAX_TITLE_ROWS = 20;

    /** A line appended to the input. FastCSV accepts a quote that is never closed, which then absorbs this line. */
    private static final String END_MARKER = "end";

    private final OpenFile file;
    private final CsvDialect dialect;
    private final List<String> inferredHeader;
    private final Iterator<CsvRecord> records;
    private final ArrayDeque<CsvRecord> sample = new ArrayDeque<>();
    private final List<String> names;
    private final boolean hasHeader;

    /** Columns beyond these have no name, and are left out where they are empty. */
    private final int namedColumns;

    /** Whether the file has spaces around its separators. */
    private final boolean isPadded;

    private int titleRows;
    private long line;

    CsvTable(OpenFile file, char usualSeparator, ReadOptions options) throws IOException {
        this.file = file;
        this.dialect = CsvDialect.detect(file, usualSeparator);
        this.records = open(file, dialect);
        long bytes = 0;
        CsvRecord record;
        while (sample.size() <= SourceFile.SAMPLE_ROWS
                && bytes < SourceFile.SAMPLE_BYTES
                && (record = read()) != null) {
            sample.add(record);
            bytes += SourceFile.heapBytes(record.getFields());
        }
        if (!Boolean.FALSE.equals(options.header())) {
            skipTitle(options.columns());
        }
        List<String> first = sample.isEmpty() ? List.of() : sample.getFirst().getFields();
        List<String> stripped = first.stream().map(String::strip).toList();
        hasHeader = options.header() != null ? options.header() : isHeader(stripped);
        inferredHeader = hasHeader && options.header() == null ? first : List.of();
        isPadded = hasHeader
                ? !stripped.equals(first)
                : first.size() > 1 && first.stream().skip(1).allMatch(cell -> cell.startsWith(" "));
        if (hasHeader) {
            sample.poll();
            sample.removeIf(row -> width(row.getFields()) == 0);
        } else {
            requireNoSplitList(first);
        }
        names = names(new ArrayList<>(stripped));
        namedColumns = hasHeader ? width(stripped) + names.size() - first.size() : names.size();
    }

    private static Iterator<CsvRecord> open(OpenFile file, CsvDialect dialect) throws IOException {
        var end = new ByteArrayInputStream(("\n" + END_MARKER).getBytes(StandardCharsets.UTF_8));
        return CsvReader.builder()
                .fieldSeparator(dialect.separator())
                .quoteCharacter(dialect.quote())
                .trimWhitespacesAroundQuotes(hasPaddedQuotes(file, dialect))
                .allowExtraFields(true)
                .allowMissingFields(true)
                .maxBufferSize(2 * MAX_FIELD_LENGTH)
                .build(
                        CsvRecordHandler.of(limits -> limits.maxFields(Vector.MAX_DIMENSION * 2)
                                .maxFieldSize(MAX_FIELD_LENGTH)
                                .maxRecordSize(2 * MAX_FIELD_LENGTH)),
                        new InputStreamReader(
                                new SequenceInputStream(file.text(), end), StandardCharsets.UTF_8.newDecoder()))
                .iterator();
    }

    /** The parser that accepts them is slower. */
    private static boolean hasPaddedQuotes(OpenFile file, CsvDialect dialect) throws IOException {
        return new String(file.text().readNBytes(1 << 16), StandardCharsets.ISO_8859_1)
                .replaceAll("(?m)(^|[" + dialect.separator() + "])\"[^\"]*+(\"\"[^\"]*+)*+\"?", "$1")
                .contains(dialect.separator() + " " + dialect.quote());
    }

    /**
     * Drops the rows above a header that names an id, a vector or a text. Above any other header, they must be clearly narrower than the table,
     * because R's header lacks one name.
     */
    private void skipTitle(MappingOptions columns) {
        List<CsvRecord> rows = List.copyOf(sample);
        int[] widths = rows.stream().mapToInt(row -> width(row.getFields())).toArray();
        int[] sorted = Arrays.stream(widths).filter(width -> width > 0).sorted().toArray();
        int usual = sorted.length == 0 ? 0 : sorted[sorted.length * 3 / 4];
        int narrow = usual > 2 ? usual - 2 : usual - 1;
        int count = IntStream.range(0, Math.min(rows.size(), MAX_TITLE_ROWS + 1))
                .filter(i -> widths[i] > narrow && namesARole(rows.get(i).getFields(), columns))
                .findFirst()
                .orElse((int) Arrays.stream(widths)
                        .takeWhile(width -> width <= narrow)
                        .count());
        if (count == 0 || count > MAX_TITLE_ROWS || count >= rows.size() - 1) {
            return;
        }
        IntStream.range(0, count).forEach(_ -> sample.remove());
        if (isHeader(sample.getFirst().getFields().stream().map(String::strip).toList())) {
            titleRows = count;
        } else {
            rows.subList(0, count).reversed().forEach(sample::addFirst);
        }
    }

    private static boolean namesARole(List<String> cells, MappingOptions columns) {
        return cells.stream().map(String::strip).noneMatch(cell -> isNumeric(cell) || cell.startsWith("["))
                && cells.stream()
                        .map(String::strip)
                        .anyMatch(cell -> SchemaInference.isIdName(cell)
                                || SchemaInference.isVectorName(cell)
                                || cell.equals(columns.idColumn())
                                || cell.equals(columns.textColumn()));
    }

    /** Returns the number of cells up to the last one that is not blank. */
    private static int width(List<String> cells) {
        return cells.size()
                - (int) cells.reversed().stream().takeWhile(String::isBlank).count();
    }

    private List<String> names(List<String> first) {
        if (hasHeader && !sample.isEmpty()) {
            // NumPy writes the header as a comment, and R omits the name of the row labels.
            first.set(0, first.getFirst().replaceFirst("^# ", ""));
            if (sample.stream().allMatch(row -> row.getFieldCount() == first.size() + 1)) {
                first.add(cells(first.size(), 0).findAny().isPresent() ? 0 : first.size(), "");
            }
        }
        Set<String> unique = new LinkedHashSet<>();
        for (int column = 0; column < first.size(); column++) {
            String name = hasHeader ? first.get(column) : SchemaInference.POSITIONAL_PREFIX + (column + 1);
            String candidate = name;
            for (int copy = 1; !unique.add(candidate); copy++) {
                candidate = name + "." + copy;
            }
        }
        return List.copyOf(unique);
    }

    private @Nullable CsvRecord read() {
        CsvRecord record = records.hasNext() ? records.next() : null;
        if (record == null || records.hasNext()) {
            return record;
        }
        if (!record.getFields().equals(List.of(END_MARKER))) {
            throw file.corrupt("a quote in the row at line " + record.getStartingLineNumber()
                    + " is never closed; close it, or check whether the file is truncated");
        }
        return null;
    }

    /** The numbers between the two ends of an unquoted list would look like a shorter vector. */
    private void requireNoSplitList(List<String> row) {
        if (row.stream()
                .dropWhile(cell -> !cell.matches(".*[\\[({]\\s*-?\\d[-+.\\deE]*"))
                .anyMatch(cell -> cell.matches("\\s*-?\\d[-+.\\deE]*\\s*[\\])}].*"))) {
            throw file.unsupported("a list in the first row spans several fields; enclose each list in double quotes,"
                    + " or use --format jsonl if each line is one list");
        }
    }

    private Stream<String> cells(int column, int skippedRows) {
        return sample.stream()
                .skip(skippedRows)
                .filter(row -> column < row.getFieldCount())
                .map(row -> row.getField(column).strip())
                .filter(cell -> !ColumnTypes.isMissing(cell));
    }

    private boolean isHeader(List<String> first) {
        if (first.stream().allMatch(cell -> cell.isEmpty() || Values.isNonFinite(cell))) {
            return false;
        }
        int[] numeric = IntStream.range(0, first.size())
                .filter(i -> isNumeric(first.get(i)))
                .toArray();
        if (numeric.length == 0) {
            return first.stream().noneMatch(cell -> cell.matches("(?s)\\s*[\\[{].*|[-+.\\deE]+[ ,;][-+.\\deE ,;]+"));
        }
        long named = IntStream.range(0, first.size())
                .filter(i -> isNameOfNumbers(first.get(i), i))
                .count();
        if (named >= numeric.length) {
            return true;
        }
        // pandas numbers unnamed columns from 0, and R from 1.
        int base = first.get(numeric[0]).equals("0") ? 0 : 1;
        if (numeric.length < 2 + base
                || !IntStream.range(0, numeric.length)
                        .allMatch(i -> first.get(numeric[i]).equals(Integer.toString(base + i)))) {
            return SchemaInference.isIdName(first.getFirst());
        }
        if (first.getFirst().isEmpty()
                || SchemaInference.isIdName(first.getFirst())
                || Arrays.stream(numeric).allMatch(i -> cells(i, 1).anyMatch(cell -> cell.matches(".*[.,].*")))) {
            return true;
        }
        throw file.needsOption("the first row counts up from " + base
                + " and could be a header or a vector; add --header or --no-header");
    }

    /** Returns whether a cell of the first row differs in kind from the numbers or lists below it. */
    private boolean isNameOfNumbers(String cell, int column) {
        return cells(column, 1).findAny().isPresent()
                && ((!isNumeric(cell)
                                && !ColumnTypes.isMissing(cell)
                                && ColumnTypes.literal(cell) == null
                                && cells(column, 1).allMatch(CsvTable::isNumeric))
                        || (!cell.isEmpty()
                                && !cell.startsWith("[")
                                && cells(column, 1).allMatch(below -> below.startsWith("["))));
    }

    private static boolean isNumeric(String cell) {
        return Values.isNumeric(cell) || ColumnTypes.isNumber(cell);
    }

    /** Spreadsheets save empty rows. In a bare matrix, one is a missing vector, whose number the next row must not take. */
    private @Nullable CsvRecord nextRecord() {
        CsvRecord record = sample.isEmpty() ? read() : sample.remove();
        while (record != null && hasHeader && width(record.getFields()) == 0) {
            record = read();
        }
        return record;
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() {
        CsvRecord record = nextRecord();
        if (record == null) {
            return null;
        }
        line = record.getStartingLineNumber();
        if (record.getFields().equals(inferredHeader)) {
            throw new MappingException("row repeats the header; remove it, or add --header if it is data");
        }
        if (record.getFieldCount() != names.size()) {
            throw new MappingException(
                    "row has " + record.getFieldCount() + " fields, but the first row has " + names.size());
        }
        Map<String, @Nullable Object> row = LinkedHashMap.newLinkedHashMap(names.size());
        for (int column = 0; column < names.size(); column++) {
            String cell = isPadded ? record.getField(column).strip() : record.getField(column);
            if (column < namedColumns || !cell.isEmpty()) {
                row.put(names.get(column), cell.isEmpty() ? null : cell);
            }
        }
        return row;
    }

    @Override
    public boolean skip() {
        return nextRecord() != null;
    }

    @Override
    public List<String> notes() {
        return titleRows == 0
                ? List.of()
                : List.of(
                        "title    " + titleRows + (titleRows == 1 ? " row" : " rows") + " above the header, not read");
    }

    @Override
    public boolean suggestsDecimalComma() {
        return dialect.separator() == ';';
    }

    @Override
    public long line() {
        return line;
    }
}
