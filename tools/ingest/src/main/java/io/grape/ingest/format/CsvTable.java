package io.grape.ingest.format;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import io.grape.mapping.MappingException;
import io.grape.mapping.SchemaInference;
import io.grape.mapping.Values;
import io.grape.model.Vector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.SequenceInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberInput;

/**
 * Reads CSV and TSV with FastCSV. A column holds numbers, booleans or JSON if all its sampled cells do, and otherwise
 * text. An empty cell is null.
 */
final class CsvTable implements Table {
    private static final int MAX_FIELD_LENGTH = 8 << 20;
    /** Numbers with a plus sign or leading zeros are codes, such as telephone numbers, and remain text. */
    private static final Pattern NUMBER = Pattern.compile("-?(?:0|[1-9]\\d*+)((?:\\.\\d++)?(?:[eE][-+]?\\d{1,3})?)");

    /** A line appended to the input. FastCSV accepts a quote that is never closed, which then absorbs this line. */
    private static final String END_MARKER = "end";

    private final OpenFile file;
    private final List<String> inferredHeader;
    private final Iterator<CsvRecord> records;
    private final ArrayDeque<CsvRecord> sample = new ArrayDeque<>();
    private final List<String> names;
    private final BitSet textColumns = new BitSet();
    private final Matcher number = NUMBER.matcher("");
    private long line;

    CsvTable(OpenFile file, char usualSeparator, ReadOptions options) throws IOException {
        this.file = file;
        char separator = separator(file, usualSeparator);
        var end = new ByteArrayInputStream(("\n" + END_MARKER).getBytes(StandardCharsets.UTF_8));
        records = CsvReader.builder()
                .fieldSeparator(separator)
                .quoteCharacter(separator == '\t' && hasLiteralQuotes(file) ? '\0' : '"')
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
        long bytes = 0;
        CsvRecord record;
        while (sample.size() <= SourceFile.SAMPLE_ROWS
                && bytes < SourceFile.SAMPLE_BYTES
                && (record = read()) != null) {
            sample.add(record);
            bytes += SourceFile.heapBytes(record.getFields());
        }
        List<String> first =
                new ArrayList<>(sample.isEmpty() ? List.of() : sample.getFirst().getFields());
        boolean hasHeader = options.header() != null ? options.header() : isHeader(first);
        inferredHeader = hasHeader && options.header() == null ? List.copyOf(first) : List.of();
        if (hasHeader) {
            sample.poll();
        } else {
            requireNoSplitList(first);
        }
        if (hasHeader && !sample.isEmpty()) {
            // NumPy writes the header as a comment, and R omits the name of the row labels.
            first.set(0, first.getFirst().replaceFirst("^# ", ""));
            if (sample.stream().allMatch(row -> row.getFieldCount() == first.size() + 1)) {
                first.add(cells(first.size(), 0).findAny().isPresent() ? 0 : first.size(), "");
            }
        }
        Set<String> unique = new LinkedHashSet<>();
        for (int column = 0; column < first.size(); column++) {
            String name = hasHeader ? first.get(column).strip() : SchemaInference.POSITIONAL_PREFIX + (column + 1);
            String candidate = name;
            for (int copy = 1; !unique.add(candidate); copy++) {
                candidate = name + "." + copy;
            }
            textColumns.set(column, isText(column, name, options));
        }
        names = List.copyOf(unique);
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

    /** Identifiers such as 2101.00010 only look like numbers. */
    private boolean isText(int column, String name, ReadOptions options) {
        String keyColumn = options.columns().shardKeyColumn();
        if (name.equals(keyColumn) || Integer.toString(column + 1).equals(keyColumn)) {
            // The type of a shard key must not depend on the other rows of its file.
            return true;
        }
        String textColumn = options.columns().textColumn();
        if (name.equals(textColumn) || Integer.toString(column + 1).equals(textColumn)) {
            return true;
        }
        boolean isId =
                SchemaInference.isIdName(name) || name.equals(options.columns().idColumn());
        boolean isLabel = name.matches("(?i)|.*[_ ]id");
        return cells(column, 0)
                .anyMatch(cell -> (isId && !cell.matches("\\d+(\\.0)?"))
                        || (isLabel && cell.matches("\\d+\\.\\d+0"))
                        || parse(cell) instanceof String);
    }

    private static char separator(OpenFile file, char usual) throws IOException {
        String first = new String(file.text().readNBytes(4096), StandardCharsets.ISO_8859_1)
                .lines()
                .findFirst()
                .orElse("")
                // Separators within a quoted field or a list do not count.
                .replaceAll("\"[^\"]*\"?|\\[[^\\]]*]?", "");
        return (char) IntStream.of(usual, '\t', ';', '|')
                .filter(c -> first.indexOf(c) >= 0)
                .findFirst()
                .orElse(usual);
    }

    /** TSV is often written without quoting. Every line is then a row, and a quote need not be closed. */
    private static boolean hasLiteralQuotes(OpenFile file) throws IOException {
        LineReader lines = new LineReader(file.text());
        Set<Integer> widths = new HashSet<>();
        boolean isLiteral = false;
        for (long bytes = 0; bytes < SourceFile.SAMPLE_BYTES && lines.nextNonBlank(); bytes += lines.length()) {
            String[] cells = new String(lines.bytes(), 0, lines.length(), StandardCharsets.ISO_8859_1).split("\t", -1);
            widths.add(cells.length);
            isLiteral |= Arrays.stream(cells)
                    .anyMatch(cell -> cell.startsWith("\"") && !cell.matches("\"(?:[^\"]++|\"\")*+\"\r?"));
        }
        return isLiteral && widths.size() == 1 && !widths.contains(1);
    }

    private Stream<String> cells(int column, int skippedRows) {
        return sample.stream()
                .skip(skippedRows)
                .filter(row -> column < row.getFieldCount())
                .map(row -> row.getField(column))
                .filter(cell -> !cell.isEmpty());
    }

    private boolean isHeader(List<String> first) {
        if (first.stream().allMatch(cell -> cell.isEmpty() || Values.isNonFinite(cell))) {
            return false;
        }
        int[] numeric = IntStream.range(0, first.size())
                .filter(i -> Values.isNumeric(first.get(i)))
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
                || Arrays.stream(numeric).allMatch(i -> cells(i, 1).anyMatch(cell -> cell.contains(".")))) {
            return true;
        }
        throw file.needsOption("the first row counts up from " + base
                + " and could be a header or a vector; add --header or --no-header");
    }

    /** Returns whether a cell of the first row differs in kind from the numbers or lists below it. */
    private boolean isNameOfNumbers(String cell, int column) {
        return cells(column, 1).findAny().isPresent()
                && ((!Values.isNumeric(cell)
                                && parse(cell) instanceof String
                                && cells(column, 1).allMatch(Values::isNumeric))
                        || (!cell.isEmpty()
                                && !cell.startsWith("[")
                                && cells(column, 1).allMatch(below -> below.startsWith("["))));
    }

    private Object parse(String cell) {
        String text = cell.strip();
        if (number.reset(text).matches()) {
            if (number.start(1) < text.length()) {
                return NumberInput.parseDouble(text, true);
            }
            if (text.length() > 20) {
                return cell;
            }
            return text.length() < 19 ? Long.valueOf(text) : new BigInteger(text);
        }
        return switch (text) {
            case "true", "True", "TRUE" -> true;
            case "false", "False", "FALSE" -> false;
            case "NaN", "nan" -> Double.NaN;
            default -> JsonValues.containerOrText(cell);
        };
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() {
        CsvRecord record = sample.isEmpty() ? read() : sample.remove();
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
            String cell = record.getField(column);
            row.put(names.get(column), cell.isEmpty() ? null : textColumns.get(column) ? cell : parse(cell));
        }
        return row;
    }

    @Override
    public boolean skip() {
        return sample.poll() != null || read() != null;
    }

    @Override
    public long line() {
        return line;
    }
}
