package io.grape.cli.ingest.format;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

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
 *
 * <p>Integers above 2^24 lose precision when converted to float32.
 */
final class VecsSource implements RowSource {
    private final FileWindow file;
    private final Path path;
    private final InputFormat format;
    private final long firstId;
    private final int dimension;
    private final int rowLength;
    private final long rowCount;
    private long row;

    VecsSource(Path path, InputFormat format, ReadOptions options) throws IOException {
        this.path = path;
        this.format = format;
        this.firstId = options.firstId();
        this.file = new FileWindow(path);
        try {
            dimension = readDimension();
            rowLength = Integer.BYTES + dimension * (format == InputFormat.BVECS ? 1 : Integer.BYTES);
            rowCount = file.fileLength() / rowLength;
            long trailingBytes = file.fileLength() % rowLength;
            if (trailingBytes != 0) {
                throw corrupt("file ends " + trailingBytes + " bytes into row " + rowCount + " (row size " + rowLength
                        + " bytes); it is truncated or in a different format");
            }
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    private int readDimension() throws IOException {
        if (file.fileLength() == 0) {
            throw corrupt("file is empty");
        }
        int rowDimension = file.read(0, Integer.BYTES).getInt();
        if (rowDimension < 1 || rowDimension > InputRow.MAX_DIMENSION) {
            throw corrupt(
                    "invalid dimension " + rowDimension + " in the first row; expected 1 to " + InputRow.MAX_DIMENSION);
        }
        return rowDimension;
    }

    @Override
    public boolean next(InputRow target) throws IOException {
        if (row == rowCount) {
            return false;
        }
        long offset = row * rowLength;
        ByteBuffer bytes = file.read(offset, rowLength);
        int rowDimension = bytes.getInt();
        if (rowDimension != dimension) {
            throw corrupt("row " + row + " at byte " + offset + " has dimension " + rowDimension
                    + ", but the first row has " + dimension);
        }
        target.reset(row, 0, firstId);
        switch (format) {
            case BVECS -> {
                for (int i = 0; i < dimension; i++) {
                    target.add(bytes.get() & 0xFF);
                }
            }
            case IVECS -> {
                for (int i = 0; i < dimension; i++) {
                    target.add(bytes.getInt());
                }
            }
            default -> {
                for (int i = 0; i < dimension; i++) {
                    target.add(bytes.getFloat());
                }
            }
        }
        row++;
        return true;
    }

    @Override
    public void skip(long count) {
        row = Math.min(rowCount, row + count);
    }

    @Override
    public double progress() {
        return row / (double) rowCount;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private GrapeException corrupt(String text) {
        return new GrapeException(ErrorCode.DATA_CORRUPT, path + ": " + text);
    }
}
