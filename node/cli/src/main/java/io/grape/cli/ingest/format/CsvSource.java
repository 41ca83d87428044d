package io.grape.cli.ingest.format;

import de.siegmar.fastcsv.reader.CloseableIterator;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads UTF-8 CSV and TSV files (RFC 4180) with FastCSV.
 *
 * <p>By default, each column other than the id and payload is one vector element. Alternatively, a single column
 * contains the vector as numbers separated by commas, semicolons or whitespace, optionally in brackets. The first row
 * is treated as a header if none of its fields is numeric.
 */
final class CsvSource implements RowSource {
    private static final int MAX_FIELD_LENGTH = 1 << 20;

    private final Path path;
    private final CountingInput input;
    private final CloseableIterator<CsvRecord> records;
    private final long firstId;
    private final int idColumn;
    private final int vectorColumn;
    private final int payloadColumn;
    private @Nullable CsvRecord lookahead;
    private long row;

    CsvSource(Path path, char separator, ReadOptions options) throws IOException {
        this.path = path;
        this.firstId = options.firstId();
        this.input = new CountingInput(path);
        try {
            this.records = CsvReader.builder()
                    .fieldSeparator(separator)
                    .allowExtraFields(true)
                    .allowMissingFields(true)
                    .allowExtraCharsAfterClosingQuote(true)
                    .detectBomHeader(true)
                    .maxBufferSize(2 * MAX_FIELD_LENGTH)
                    .build(
                            CsvRecordHandler.of(limits -> limits.maxFields(InputRow.MAX_DIMENSION * 2)
                                    .maxFieldSize(MAX_FIELD_LENGTH)
                                    .maxRecordSize(4 * MAX_FIELD_LENGTH)),
                            input,
                            StandardCharsets.UTF_8)
                    .iterator();
            CsvRecord first = read();
            boolean isHeader = first != null && isHeader(first);
            idColumn = resolveColumn(first, isHeader, options.idColumn(), "id");
            vectorColumn = resolveColumn(first, isHeader, options.vectorColumn(), null);
            payloadColumn = resolveColumn(first, isHeader, options.payloadColumn(), null);
            lookahead = isHeader ? null : first;
        } catch (IOException | RuntimeException failure) {
            input.close();
            throw failure;
        }
    }

    private static boolean isHeader(CsvRecord first) {
        for (String field : first.getFields()) {
            if (isNumber(field)) {
                return false;
            }
        }
        // A data row with a bracketed vector may also have no numeric field.
        return first.getFields().stream().noneMatch(field -> field.strip().startsWith("["));
    }

    private static boolean isNumber(String field) {
        try {
            Float.parseFloat(field);
            return true;
        } catch (NumberFormatException ex) {
            return false;
        }
    }

    /** Returns the zero-based index of a column, or -1 if none was requested and the default is absent. */
    private int resolveColumn(
            @Nullable CsvRecord first, boolean isHeader, @Nullable String requestedName, @Nullable String defaultName) {
        String name = requestedName == null ? defaultName : requestedName;
        if (name == null || first == null) {
            return -1;
        }
        if (isHeader) {
            for (int i = 0; i < first.getFieldCount(); i++) {
                if (first.getField(i).strip().equalsIgnoreCase(name)) {
                    return i;
                }
            }
        }
        if (requestedName == null) {
            return -1;
        }
        if (requestedName.matches("[1-9]\\d{0,3}")) {
            return Integer.parseInt(requestedName) - 1;
        }
        throw new GrapeException(
                ErrorCode.INVALID_CONFIGURATION,
                path + ": no column '" + requestedName + "'"
                        + (isHeader
                                ? "; available columns: " + first.getFields()
                                : "; the file has no header, so use a 1-based column number"));
    }

    private @Nullable CsvRecord read() throws IOException {
        try {
            return records.hasNext() ? records.next() : null;
        } catch (CsvParseException ex) {
            throw new GrapeException(
                    ErrorCode.DATA_CORRUPT, path + ": parse error after row " + row + ": " + ex.getMessage(), ex);
        } catch (UncheckedIOException ex) {
            throw ex.getCause();
        }
    }

    private @Nullable CsvRecord nextRecord() throws IOException {
        CsvRecord first = lookahead;
        if (first == null) {
            return read();
        }
        lookahead = null;
        return first;
    }

    @Override
    public boolean next(InputRow target) throws IOException {
        CsvRecord record = nextRecord();
        if (record == null) {
            return false;
        }
        target.reset(row++, record.getStartingLineNumber(), firstId);
        if (idColumn >= 0) {
            target.expectId();
        }
        for (int i = 0; i < record.getFieldCount(); i++) {
            String field = record.getField(i);
            if (i == idColumn) {
                PointIds.parse(field, target);
            } else if (i == payloadColumn) {
                target.payload(field.isEmpty() ? null : field.getBytes(StandardCharsets.UTF_8));
            } else if (vectorColumn < 0) {
                parseElement(field, i, target);
            } else if (i == vectorColumn) {
                parseVector(field, i, target);
            }
        }
        if (idColumn >= record.getFieldCount()) {
            target.reject(ErrorCode.MALFORMED_MESSAGE, "missing id column " + (idColumn + 1));
        }
        return true;
    }

    private static void parseVector(String field, int column, InputRow target) {
        String inner = field.strip();
        if (inner.startsWith("[") && inner.endsWith("]")) {
            inner = inner.substring(1, inner.length() - 1).strip();
        }
        if (!inner.isEmpty()) {
            for (String element : inner.split("\\s*[,;]\\s*|\\s+", -1)) {
                parseElement(element, column, target);
            }
        }
    }

    private static void parseElement(String text, int column, InputRow target) {
        try {
            target.add(Float.parseFloat(text));
        } catch (NumberFormatException ex) {
            target.reject(
                    ErrorCode.MALFORMED_MESSAGE,
                    "'" + PointIds.abbreviate(text) + "' in column " + (column + 1) + " is not a number"
                            + (text.startsWith("[") ? "; use --vector-column if this column contains the vector" : ""));
        }
    }

    @Override
    public void skip(long count) throws IOException {
        for (long i = 0; i < count && nextRecord() != null; i++) {
            row++;
        }
    }

    @Override
    public double progress() {
        return input.fraction();
    }

    @Override
    public void close() throws IOException {
        records.close();
        input.close();
    }
}
