package io.grape.benchmarks.convert;

import io.grape.ingest.gvec.VectorEncoding;
import io.grape.ingest.gvec.VectorFile;
import io.grape.model.Vector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes a {@link VectorFile} row by row and measures the encoding error.
 *
 * <p>Data goes to {@code <name>.part}, which {@link #finish} renames atomically. {@link #close} deletes an unfinished
 * file. Not thread-safe.
 */
public final class VectorFileWriter implements AutoCloseable {
    private static final int BUFFER_LENGTH = 1 << 20;

    private final Path target;
    private final Path tempFile;
    private final FileChannel channel;
    private final VectorEncoding encoding;
    private final byte[] labels;
    private final int count;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final MemorySegment bufferSegment = MemorySegment.ofBuffer(buffer);
    private final float[] decodedRow;
    private final CRC32C crc = new CRC32C();
    private int rowsWritten;
    private double maxError;
    private double squaredErrors;

    /** Size of a finished file, and the maximum and root-mean-square encoding error per vector element. */
    public record Summary(int count, int dimension, long fileLengthBytes, double maxError, double rmsError) {}

    private VectorFileWriter(
            Path target, FileChannel channel, VectorEncoding encoding, byte[] labels, int count, int dimension) {
        this.target = target;
        this.tempFile = tempFileFor(target);
        this.channel = channel;
        this.encoding = encoding;
        this.labels = labels;
        this.count = count;
        this.decodedRow = new float[dimension];
    }

    /**
     * Creates a writer that expects one row per label.
     *
     * @throws IOException if the file cannot be created
     * @throws IllegalArgumentException if there are no labels, a label is too long, or the dimension is out of range
     */
    public static VectorFileWriter create(Path target, VectorEncoding encoding, List<String> labels, int dimension)
            throws IOException {
        if (labels.isEmpty() || dimension < 1 || dimension > Vector.MAX_DIMENSION) {
            throw new IllegalArgumentException("expected at least one label and a dimension of 1 to "
                    + Vector.MAX_DIMENSION + ", got " + labels.size() + " labels and dimension " + dimension);
        }
        byte[] labelBytes = encode(labels);
        FileChannel channel = FileChannel.open(
                tempFileFor(target),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
        VectorFileWriter writer = new VectorFileWriter(target, channel, encoding, labelBytes, labels.size(), dimension);
        writer.putHeader();
        return writer;
    }

    /** Appends the next row, in the order of the labels. */
    public void add(float[] row) throws IOException {
        if (rowsWritten == count || row.length != decodedRow.length) {
            throw new IllegalArgumentException("cannot add row " + rowsWritten + " with " + row.length
                    + " dimensions; expected " + count + " rows of dimension " + decodedRow.length);
        }
        int rowLength = encoding.rowLengthBytes(row.length);
        if (buffer.remaining() < rowLength) {
            flush();
        }
        int offset = buffer.position();
        switch (encoding) {
            case FLOAT32 -> putFloats(row);
            case INT16_SCALED -> putScaledShorts(row);
            case UINT8 -> putBytes(row);
        }
        encoding.decode(bufferSegment, offset, decodedRow);
        for (int i = 0; i < row.length; i++) {
            double error = Math.abs((double) row[i] - decodedRow[i]);
            maxError = Math.max(maxError, error);
            squaredErrors += error * error;
        }
        rowsWritten++;
    }

    /** Writes the labels and checksum, syncs the file and renames it to its final name. */
    public Summary finish() throws IOException {
        if (rowsWritten != count) {
            throw new IllegalStateException("expected " + count + " rows, got " + rowsWritten);
        }
        flush();
        writeWithChecksum(ByteBuffer.wrap(labels));
        buffer.putInt((int) crc.getValue());
        flush();
        channel.force(true);
        long length = channel.size();
        channel.close();
        Files.move(tempFile, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        double components = (double) count * decodedRow.length;
        return new Summary(count, decodedRow.length, length, maxError, Math.sqrt(squaredErrors / components));
    }

    /** Closes the writer and deletes the temporary file if it was not finished. */
    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(tempFile);
    }

    private void putFloats(float[] row) {
        for (float component : row) {
            buffer.putFloat(component);
        }
    }

    private void putScaledShorts(float[] row) {
        float maxMagnitude = 0;
        for (float component : row) {
            maxMagnitude = Math.max(maxMagnitude, Math.abs(component));
        }
        float scale = maxMagnitude / Short.MAX_VALUE;
        buffer.putFloat(scale);
        for (float component : row) {
            long step = scale == 0 ? 0 : Math.round((double) component / scale);
            buffer.putShort((short) Math.clamp(step, -Short.MAX_VALUE, Short.MAX_VALUE));
        }
    }

    private void putBytes(float[] row) {
        for (float component : row) {
            int value = (int) component;
            if (value != component || value < 0 || value > 255) {
                throw new IllegalArgumentException("UINT8 requires integers from 0 to 255, got " + component);
            }
            buffer.put((byte) value);
        }
    }

    private void putHeader() {
        long labelsOffset = VectorFile.HEADER_LENGTH + (long) count * encoding.rowLengthBytes(decodedRow.length);
        buffer.putLong(VectorFile.MAGIC)
                .putInt(VectorFile.FORMAT_VERSION)
                .putInt(encoding.code())
                .putInt(count)
                .putInt(decodedRow.length)
                .putLong(labelsOffset)
                .putLong(labelsOffset + labels.length + VectorFile.CRC_LENGTH)
                .put(new byte[VectorFile.HEADER_LENGTH - buffer.position()]);
    }

    private void flush() throws IOException {
        writeWithChecksum(buffer.flip());
        buffer.clear();
    }

    private void writeWithChecksum(ByteBuffer bytes) throws IOException {
        crc.update(bytes.duplicate());
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private static Path tempFileFor(Path target) {
        return target.resolveSibling(target.getFileName() + ".part");
    }

    private static byte[] encode(List<String> labels) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String label : labels) {
            byte[] text = label.getBytes(StandardCharsets.UTF_8);
            if (text.length > VectorFile.MAX_LABEL_LENGTH) {
                throw new IllegalArgumentException(
                        "label is " + text.length + " bytes long; the maximum is " + VectorFile.MAX_LABEL_LENGTH);
            }
            bytes.write(text.length);
            bytes.write(text, 0, text.length);
        }
        return bytes.toByteArray();
    }
}
