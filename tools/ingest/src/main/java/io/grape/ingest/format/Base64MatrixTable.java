package io.grape.ingest.format;

import io.grape.model.Vector;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Streams the JSON files of nano-vectordb, in which LightRAG keeps its vectors. The array {@code data} holds the rows,
 * and {@code matrix} holds {@code embedding_dim} little-endian float32 components for each, as one Base64 string.
 */
final class Base64MatrixTable implements Table {
    /** Rows can have a member "vector" of their own. */
    private static final String COLUMN = "matrix_vector";

    private final JsonParser rows;
    private final InputStream matrix;
    private final long rowCount;
    private final int rowBytes;
    private final List<String> unread;
    private long row;

    private Base64MatrixTable(JsonParser rows, InputStream matrix, long rowCount, int rowBytes, List<String> unread) {
        this.rows = rows;
        this.matrix = matrix;
        this.rowCount = rowCount;
        this.rowBytes = rowBytes;
        this.unread = unread;
    }

    /** Returns null if the file, which starts with an object, has another layout. */
    static @Nullable Table tryOpen(OpenFile file) throws IOException {
        JsonParser probe = file.jsonAt(0);
        List<String> unread = new ArrayList<>();
        long dimension = 0;
        long rowCount = 0;
        long rowsOffset = 0;
        long matrixOffset = 0;
        for (JsonToken token = probe.nextValue(); !token.isStructEnd(); token = probe.nextValue()) {
            String name = probe.currentName();
            if (name.equals("embedding_dim") && token == JsonToken.VALUE_NUMBER_INT) {
                dimension = probe.getLongValue();
            } else if (name.equals("matrix") && token == JsonToken.VALUE_STRING) {
                matrixOffset = probe.currentTokenLocation().getByteOffset();
            } else if (name.equals("data") && token == JsonToken.START_ARRAY) {
                rowsOffset = probe.currentTokenLocation().getByteOffset();
                for (; probe.nextToken() != JsonToken.END_ARRAY; rowCount++) {
                    probe.skipChildren();
                }
            } else if (token.isScalarValue() || dimension > 0 || name.equals("additional_data")) {
                unread.add(name);
                probe.skipChildren();
            } else {
                return null;
            }
        }
        if (dimension < 1 || rowsOffset == 0 || matrixOffset == 0 || probe.nextToken() != null) {
            return null;
        }
        // Jackson counts modulo 2^32.
        int bytes = file.jsonAt(matrixOffset).readBinaryValue(OutputStream.nullOutputStream());
        if (dimension > Vector.MAX_DIMENSION || bytes != (int) (rowCount * dimension * Float.BYTES)) {
            throw file.corrupt("'matrix' does not hold " + dimension + " float32 components for each of the " + rowCount
                    + " rows of 'data'");
        }
        InputStream matrix = Base64.getMimeDecoder().wrap(new StringContent(file.textAt(matrixOffset + 1)));
        return new Base64MatrixTable(file.jsonAt(rowsOffset), matrix, rowCount, (int) dimension * Float.BYTES, unread);
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        if (row == rowCount) {
            return null;
        }
        row++;
        // The vector is read first, so that a malformed row does not shift those that follow.
        Object vector = ElementType.FLOAT32.readList(matrix.readNBytes(rowBytes));
        rows.nextToken();
        Map<String, @Nullable Object> values = JsonValues.row(JsonValues.read(rows));
        values.put(COLUMN, vector);
        return values;
    }

    @Override
    public long rowCount() {
        return rowCount;
    }

    @Override
    public List<String> unread() {
        return unread;
    }

    /** The characters of a JSON string that holds valid Base64. Jackson cannot return a string in parts on demand. */
    @SuppressWarnings("InputStreamSlowMultibyteRead") // The JDK's decoder reads single bytes.
    private static final class StringContent extends InputStream {
        private final InputStream in;

        StringContent(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            if (next != '\\') {
                return next == '"' ? -1 : next;
            }
            return switch (in.read()) {
                case '/' -> '/';
                case 'u' -> HexFormat.fromHexDigits(new String(in.readNBytes(4), StandardCharsets.US_ASCII));
                default -> '\n';
            };
        }
    }
}
