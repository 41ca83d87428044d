package io.grape.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.model.Vector;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code .fvecs}, {@code .bvecs} and {@code .ivecs} formats of the TEXMEX corpus
 * (http://corpus-texmex.irisa.fr).
 *
 * <pre>
 * Row layout, little-endian
 * offset        size  field      meaning
 *      0           4  dimension  n, 1 to 65,536; identical in every row
 *      4  n * 4 or n  elements   float32, int32 or uint8
 * </pre>
 */
final class VecsTable implements Table {
    private final OpenFile file;
    private final InputStream in;
    private final ElementType type;
    private final int dimension;
    private final byte[] bytes;
    private final ByteBuffer buffer;
    private final long rowCount;
    private long row;

    VecsTable(OpenFile file, ElementType type) throws IOException {
        this.file = file;
        this.type = type;
        byte[] first = file.stream().readNBytes(Integer.BYTES);
        if (first.length < Integer.BYTES) {
            throw file.corrupt("file is empty or truncated");
        }
        dimension = ByteBuffer.wrap(first).order(type.order()).getInt();
        if (dimension < 1 || dimension > Vector.MAX_DIMENSION) {
            throw file.corrupt(
                    "invalid dimension " + dimension + " in the first row; expected 1 to " + Vector.MAX_DIMENSION);
        }
        bytes = new byte[Integer.BYTES + dimension * type.bytes()];
        if (file.length() % bytes.length > 0) {
            throw truncated(file.length());
        }
        in = file.stream();
        buffer = ByteBuffer.wrap(bytes).order(type.order());
        rowCount = Math.floorDiv(file.length(), bytes.length);
    }

    private GrapeException truncated(long length) {
        return file.corrupt("file ends " + length % bytes.length + " bytes into row " + length / bytes.length
                + " (row size " + bytes.length + " bytes); it is truncated or in a different format");
    }

    @Override
    public @Nullable Map<String, @Nullable Object> next() throws IOException {
        float[] vector = new float[dimension];
        return read(vector) ? Table.row(VECTOR, vector) : null;
    }

    @Override
    public VectorReader vectorReader() {
        return this::read;
    }

    @Override
    public long rowCount() {
        return rowCount;
    }

    private boolean read(float[] vector) throws IOException {
        int length = in.readNBytes(bytes, 0, bytes.length);
        if (length == 0) {
            return false;
        }
        if (length < bytes.length) {
            throw truncated(row * bytes.length + length);
        }
        int rowDimension = buffer.clear().getInt();
        if (rowDimension != dimension) {
            throw file.corrupt("row " + row + " at byte " + row * bytes.length + " has dimension " + rowDimension
                    + ", but the first row has " + dimension);
        }
        row++;
        type.readFloats(buffer, vector);
        return true;
    }
}
