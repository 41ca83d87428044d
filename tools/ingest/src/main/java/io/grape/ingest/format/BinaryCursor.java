package io.grape.ingest.format;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/** Reads the rows of a row-major array with one to three dimensions from a stream. */
final class BinaryCursor implements ArrayTable.Cursor {
    private final OpenFile file;
    private final InputStream in;
    private final ElementType type;
    private final List<Long> shape;
    private final byte[] bytes;
    private final ByteBuffer buffer;

    BinaryCursor(OpenFile file, InputStream in, ElementType type, List<Long> shape, int rowBytes) {
        this.file = file;
        this.in = in;
        this.type = type;
        this.shape = shape;
        this.bytes = new byte[rowBytes];
        this.buffer = ByteBuffer.wrap(bytes).order(type.order());
    }

    @Override
    public Object read(long row) throws IOException {
        fill(row);
        int listBytes = shape.getLast().intValue() * type.bytes();
        return switch (shape.size()) {
            case 1 -> type.read(buffer);
            case 2 -> type.readList(buffer);
            default ->
                IntStream.range(0, bytes.length / listBytes)
                        .mapToObj(i -> type.readList(
                                buffer.slice(i * listBytes, listBytes).order(type.order())))
                        .toList();
        };
    }

    boolean isMatrix() {
        return shape.size() == 2 && type.isComponent();
    }

    void readVector(long row, float[] vector) throws IOException {
        fill(row);
        type.readFloats(buffer, vector);
    }

    private void fill(long row) throws IOException {
        if (in.readNBytes(bytes, 0, bytes.length) < bytes.length) {
            throw file.corrupt("header declares " + shape.getFirst() + " rows of " + bytes.length
                    + " bytes, but the file ends in row " + row);
        }
        buffer.clear();
    }
}
